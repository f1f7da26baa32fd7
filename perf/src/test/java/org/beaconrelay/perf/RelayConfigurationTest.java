package org.beaconrelay.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RelayConfigurationTest {
  @TempDir private Path folder;

  private RelayConfiguration read(String text) throws IOException {
    return RelayConfiguration.read(Files.writeString(folder.resolve("relay.conf"), text));
  }

  @Test
  void takesWhatChangesTheCostAndNoAddress() throws IOException {
    String text =
        String.join(
            "\r\n", "\uFEFFexport BEACON_EVENT_LOOPS='3' # of 4", "listen=0.0.0.0:443", "tls=off");
    assertThat(read(text).flags()).containsExactly("--tls=off", "--event-loops=3");
  }

  @Test
  void namesTheLineOfAMistake() {
    assertThatThrownBy(() -> read("tls=off\nevent-loops=many\n")).hasMessageContaining("line 2");
  }
}
