package org.beaconrelay.identity.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.beaconrelay.endpoint.pki.SecretFile;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.Revocations;
import org.beaconrelay.identity.list.Records;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a bridge finds of a broker between two scans of the directory.
final class FolderIndexTest {
  private final InvitedBroker broker = Records.of("shop", Instant.parse("2026-01-01T00:00:00Z"));
  @TempDir private Path directory;
  private Path file;
  private FolderIndex index;
  private int reads;

  @BeforeEach
  void scan() throws IOException {
    file = directory.resolve(broker.id());
    SecretFile.write(file, broker.toText());
    index = new FolderIndex(directory, this::read, new Revocations());
    assertThat(index.scan().brokers()).containsExactly(broker);
  }

  private @Nullable InvitedBroker read(String id) throws IOException {
    reads++;
    return Files.exists(file) ? InvitedBroker.parse(id, Files.readString(file)) : null;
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
