package org.beaconrelay.identity.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeSet;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.identity.RecordedMessages;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The identity of a bridge on a disk that is full or read-only.
@Needs(value = "mount", root = true)
final class FullDiskTest {
  private static final Map<String, String> RELAY = Map.of("relay", "relay:443");

  @TempDir private Path disk;
  private boolean mounted;

  @BeforeEach
  void mountSmallDisk() throws Exception {
    mounted = run("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", disk.toString());
    assertThat(mounted).as("a small disk is mounted").isTrue();
    open().setRelay(RELAY);
    open().invite("broker", new TreeSet<>(), false, Duration.ofHours(1));
  }

  @AfterEach
  void unmount() throws Exception {
    if (mounted) {
      assertThat(run("umount", disk.toString())).isTrue();
    }
  }

  private static boolean run(String... command) throws Exception {
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }

  private BridgeFolder open() throws Exception {
    return BridgeFolder.openOrCreate(disk, InstantSource.system());
  }

  private void fill() throws IOException {
    try (OutputStream file = Files.newOutputStream(disk.resolve("filler"))) {
      while (true) {
        file.write(new byte[4096]);
      }
    } catch (IOException e) {
      assertThat(e).hasMessage("No space left on device");
    }
  }

  private void makeReadOnly() throws Exception {
    assertThat(run("mount", "-o", "remount,ro", disk.toString())).isTrue();
  }

  @Test
  void revokesOnAFullDisk() throws Exception {
    fill();
    assertThat(open().revoke("broker")).isTrue();
    assertThat(open().all()).as("the record is deleted, which needs no space").isEmpty();
  }

  @Test
  void aBridgeRegistersAndConfirmsOnAFullDisk() throws Exception {
    fill();
    BridgeFolder bridge = open();
    bridge.register("host/1", () -> true);
    bridge.confirm();
    RecordedMessages said = new RecordedMessages();
    assertThat(awaitChange(bridge::confirm, said)).isTrue();
    assertThat(said.information).containsExactly("these bridges have confirmed it: host/1");
    bridge.unregister();
  }

  @Test
  void aBridgeConfirmsThroughAReadOnlyMount(@TempDir Path view) throws Exception {
    assertThat(run("mount", "-o", "bind,ro", disk.toString(), view.toString())).isTrue();
    try {
      BridgeFolder bridge = BridgeFolder.open(view, InstantSource.system());
      bridge.register("host/1", () -> true);
      bridge.confirm();
      RecordedMessages said = new RecordedMessages();
      assertThat(awaitChange(() -> {}, said)).isFalse();
      assertThat(said.problems.toString()).contains("one that cannot write to the directory");
      assertThat(awaitChange(bridge::confirm, said)).isTrue();
      bridge.unregister();
    } finally {
      assertThat(run("umount", "--lazy", view.toString())).isTrue();
    }
  }

  private boolean awaitChange(CommandClock.Step bridge, RecordedMessages said) throws Exception {
    return BridgeFolder.open(disk, new CommandClock(bridge)).awaitChange(Duration.ZERO, said);
  }

  @Test
  void aReadOnlyDiskIsEnoughForAStart() throws Exception {
    makeReadOnly();
    open().setRelay(RELAY);
    assertThatThrownBy(() -> open().setRelay(Map.of("relay", "other:443")))
        .hasMessageContaining("Read-only file system");
  }

  @Test
  void saysThatItCannotRevokeOnAReadOnlyDisk() throws Exception {
    makeReadOnly();
    assertThatThrownBy(() -> open().revoke("broker")).hasMessageContaining("Read-only file system");
    assertThat(open().all()).singleElement().extracting(InvitedBroker::denied).isNull();
  }
}
