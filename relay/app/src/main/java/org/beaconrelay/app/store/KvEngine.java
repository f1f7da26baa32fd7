package org.beaconrelay.app.store;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.enrol.Logins;
import org.beaconrelay.endpoint.enrol.VersionedEntries;
import org.jspecify.annotations.Nullable;

/// A folder in a KV engine of version 2, of OpenBao or Vault.
///
/// **Thread:** any; blocks.
public final class KvEngine implements VersionedEntries {
  private final StoreLogin store;
  private final String mount;
  private final String folder;

  KvEngine(StoreLogin store, String mount, String folder) {
    this.store = store;
    this.mount = mount;
    this.folder = folder;
  }

  /// Call it before a key is written: version 1 would keep it, and ignore check-and-set. Any token
  /// with a right in the mount may ask this, as `bao kv` does.
  public void requireVersion2() throws IOException {
    StoreAnswer answer = store.send("sys/internal/ui/mounts/" + mount, null);
    if (answer.status == StoreAnswer.FORBIDDEN) {
      throw new IOException(
          "there is no such mount, or the token may not use it. To create it: bao secrets enable -path=%s kv-v2"
              .formatted(mount));
    }
    if (!answer.requireOk(store.refusalAdvice()).text("/data/options/version").equals("2")
        || !answer.text("/data/type").equals("kv")) {
      throw new IOException("the mount is not a KV engine of version 2");
    }
  }

  @Override
  public @Nullable Entry read(String name) throws IOException {
    StoreAnswer answer = store.send(pathOf(name), null);
    if (answer.status == StoreAnswer.NOT_FOUND) {
      return null;
    }
    long version = answer.requireOk(store.refusalAdvice()).number("/data/metadata/version");
    requireLasting(name, version, answer.text("/data/metadata/deletion_time"));
    return new Entry(answer.fields("/data/data"), version);
  }

  @Override
  public @Nullable Entry read(String name, long version) throws IOException {
    StoreAnswer answer = store.send(pathOf(name) + "?version=" + version, null);
    return answer.status == StoreAnswer.NOT_FOUND
        ? null
        : new Entry(answer.requireOk(store.refusalAdvice()).fields("/data/data"), version);
  }

  @Override
  public boolean write(String name, Map<String, String> fields, long version) throws IOException {
    StoreAnswer answer =
        store.send(pathOf(name), Map.of("data", fields, "options", Map.of("cas", version)));
    if (answer.isConflict()) {
      return false;
    }
    requireLasting(
        name,
        answer.requireOk(store.refusalAdvice()).number("/data/version"),
        answer.text("/data/deletion_time"));
    return true;
  }

  private void requireLasting(String name, long version, String deletionTime) throws IOException {
    if (!deletionTime.isEmpty()) {
      throw new IOException(
          "the store would delete the entry `%s` by itself. Set delete_version_after to 0, and run: bao kv undelete -mount=%s -versions=%d %s/%1$s"
              .formatted(name, mount, version, folder));
    }
  }

  /// For the tokens of brokers, at the same store and in the same namespace.
  public Logins newLogins() {
    return store.newLogins();
  }

  /// The least rights of a bridge in the second format, as lines of a policy.
  public List<String> bridgePolicy() {
    return Stream.of("key", "brokers", "bridges", "pages/*")
        .map(
            name ->
                "path \"%s\" { capabilities = [\"read\"%s] }"
                    .formatted(pathOf(name), name.equals("key") ? "" : ", \"update\""))
        .toList();
  }

  private String pathOf(String name) {
    return "%s/data/%s/%s".formatted(mount, folder, name);
  }

  /// What messages call it.
  @Override
  public String toString() {
    return "--identity-store, %s/%s".formatted(mount, folder);
  }
}
