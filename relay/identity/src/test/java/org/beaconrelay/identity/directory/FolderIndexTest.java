package org.beaconrelay.identity.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.base.files.SecretFile;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.Revocations;
import org.beaconrelay.identity.list.Records;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A bridge's lookups of a broker between two scans of the directory.
final class FolderIndexTest {
  private static final int MANY = 10 * FolderIndex.SAMPLE_SIZE;

  private final InvitedBroker broker = Records.of("shop", Instant.parse("2026-01-01T00:00:00Z"));
  @TempDir private Path directory;
  private Path file;
  private FolderIndex index;
  private int reads;
  private boolean isUnreadable;

  @BeforeEach
  void scan() throws IOException {
    file = directory.resolve(broker.id());
    SecretFile.write(file, broker.toText());
    index = new FolderIndex(directory, this::read, new Revocations());
    assertThat(index.refresh().brokers()).containsExactly(broker);
  }

  private @Nullable InvitedBroker read(String id) throws IOException {
    reads++;
    if (isUnreadable) {
      throw new IOException("too many open files");
    }
    Path own = directory.resolve(id);
    return Files.exists(own) ? InvitedBroker.parse(id, Files.readString(own)) : null;
  }

  /// @return their ids, after the refreshes that follow a change of the directory
  private List<String> addMany() throws IOException {
    List<String> ids = IntStream.range(0, MANY).mapToObj("%032x"::formatted).toList();
    for (String id : ids) {
      Files.writeString(directory.resolve(id), broker.toText());
    }
    SecretFile.write(file, broker.toText());
    index.refresh();
    index.refresh();
    return ids;
  }

  private void revokeInPlace(String id) throws IOException {
    Files.writeString(directory.resolve(id), broker.withDenied(DenyReason.REVOKED).toText());
  }

  private long refreshAndCountRevoked() throws IOException {
    return index.refresh().brokers().stream().filter(each -> each.denied() != null).count();
  }

  @Test
  void findsTheFileOfAConnectedBrokerOverwrittenAtTheNextRefresh() throws IOException {
    List<String> connected = addMany().subList(0, 20);
    for (String id : connected) {
      index.find(id);
    }
    for (int i = 0; i < connected.size(); i++) {
      revokeInPlace(connected.get(i));
      assertThat(refreshAndCountRevoked()).isEqualTo(i + 1);
    }
  }

  /// Also those of brokers that were connected long ago.
  @Test
  void looksAtTheFilesOfAbsentBrokersInTurn() throws IOException {
    List<String> ids = addMany();
    for (String id : ids) {
      index.find(id);
    }
    for (int i = 0; i <= FolderIndex.REFRESHES_IN_USE; i++) {
      index.refresh();
    }
    List<Integer> refreshesNeeded = new ArrayList<>();
    for (String id : ids.subList(0, 20)) {
      revokeInPlace(id);
      int refreshes = 1;
      while (refreshAndCountRevoked() == refreshesNeeded.size()) {
        assertThat(refreshes++).isLessThanOrEqualTo(MANY / FolderIndex.SAMPLE_SIZE);
      }
      refreshesNeeded.add(refreshes);
    }
    assertThat(refreshesNeeded).anyMatch(refreshes -> refreshes > 1);
  }

  @Test
  void findsAnOldCopyInPlaceOfARevocationAtTheNextRefresh() throws IOException {
    List<String> revoked = addMany().subList(0, 20);
    for (String id : revoked) {
      SecretFile.write(directory.resolve(id), broker.withDenied(DenyReason.REVOKED).toText());
    }
    index.refresh();
    index.refresh();
    for (int i = 0; i < revoked.size(); i++) {
      Files.writeString(directory.resolve(revoked.get(i)), broker.toText());
      assertThat(refreshAndCountRevoked()).isEqualTo(revoked.size() - i - 1);
    }
  }

  @Test
  void findsARestoreInPlaceAtTheNextRefresh() throws IOException {
    for (String id : addMany()) {
      revokeInPlace(id);
    }
    assertThat(refreshAndCountRevoked()).isEqualTo(MANY);
  }

  @Test
  void readsAgainWhatItCouldNotRead() throws IOException {
    isUnreadable = true;
    addMany();
    isUnreadable = false;
    assertThat(index.refresh().brokers()).hasSize(MANY + 1);
  }

  @Test
  void readsAnUnchangedFileOnce() throws IOException {
    assertThat(index.find(broker.id())).isEqualTo(broker);
    assertThat(index.find(broker.id())).isEqualTo(broker);
    assertThat(reads).isOne();
  }

  @Test
  void findsARevocationAtOnce() throws IOException {
    InvitedBroker revoked = broker.withDenied(DenyReason.REVOKED);
    SecretFile.write(file, revoked.toText());
    assertThat(index.find(broker.id())).isEqualTo(revoked);
  }

  @Test
  void findsAFileThatWasOverwrittenInPlace() throws IOException {
    InvitedBroker revoked = broker.withDenied(DenyReason.REVOKED);
    Files.writeString(file, revoked.toText());
    assertThat(index.find(broker.id())).isEqualTo(revoked);
  }

  @Test
  void forgetsADeletedFileAtOnce() throws IOException {
    Files.delete(file);
    assertThat(index.find(broker.id())).isNull();
  }
}
