package org.beaconrelay.app.endpoint;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.beaconrelay.app.endpoint.SkippedCas.Kind;
import org.beaconrelay.app.store.StoreConfig;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.endpoint.tls.HostAuthorities;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.jspecify.annotations.Nullable;

/// The watches of a bridge or broker that reload nothing. They warn of a skipped CA, and of a
/// mounted file that was replaced outside of the container.
public final class OtherFiles {
  private OtherFiles() {}

  /// @param store null if the endpoint has none
  /// @param otherSecrets the files that are read for each use, besides the store's login
  /// @param logged the warnings of the start
  public static List<FileWatch> watches(
      CheckedEndpoint endpoint,
      @Nullable StoreConfig store,
      List<Path> otherSecrets,
      List<String> logged,
      Consumer<String> warnings) {
    List<FileWatch> watches = new ArrayList<>();
    Path relayCa = endpoint.config().relayCa();
    if (relayCa != null) {
      watches.add(SkippedCas.watch(relayCa, Kind.RELAY_CA, logged, warnings));
    }
    Path storeCa = store == null ? null : store.ca();
    if (storeCa != null) {
      watches.add(SkippedCas.watch(storeCa, Kind.STORE_CA, logged, warnings));
    }
    if (endpoint.trust() instanceof RelayTrust.SystemAuthorities
        || (store != null && store.place().hasTls() && storeCa == null)) {
      HostAuthorities.file()
          .ifPresent(
              file -> watches.add(SkippedCas.watch(file, Kind.OF_HOST, List.of(), warnings)));
    }
    watches.add(FileWatch.ofReadForEachUse(readForEachUse(store, otherSecrets)));
    return watches;
  }

  static List<Path> readForEachUse(@Nullable StoreConfig store, List<Path> others) {
    List<Path> ofLogin = store == null ? List.of() : store.login().files();
    return Stream.concat(ofLogin.stream(), others.stream()).toList();
  }
}
