package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.reload.ConfigReload;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RulesReloadTest {
  /// With another option that is lost, and that needs a restart.
  @ParameterizedTest
  @ValueSource(strings = {"log-level=info", "log-level=info\nallow-from=0"})
  @SuppressWarnings("NullAway") // a refused file reaches neither relay nor terminal
  void keepsTheLastAllowFrom(String text, @TempDir Path folder) throws IOException {
    Path path = folder.resolve("relay.conf");
    Files.writeString(path, "log-level=info\nallow-from=10.0.0.0/8\ndrain-timeout=1s");
    OptionReader in = Flags.values(RelayOptions.ALL, "--config", path.toString());
    ConfigReload<RelayConfig> reload =
        new ConfigReload<>(
            "relay",
            ConfigFile.of(in.values()),
            RelayConfig.parse(in),
            new RulesReload(null, null),
            () -> {},
            null);

    Files.writeString(path, text);
    assertThatThrownBy(() -> reload.apply(_ -> true)).hasMessageEndingWith("write allow-from=off");
  }
}
