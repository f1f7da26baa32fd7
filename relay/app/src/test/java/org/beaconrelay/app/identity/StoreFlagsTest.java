package org.beaconrelay.app.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.beaconrelay.app.commands.CaCommand;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.terminal.Terminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// When a command takes the store from the configuration file of the packages.
final class StoreFlagsTest {
  private static final String STORE = "identity-store=https://bao.example.com:8200\n";

  @TempDir private Path folder;
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private OptionReader read(String packaged, Map<String, String> environment, String... arguments)
      throws IOException {
    Path file = Files.writeString(folder.resolve("bridge.conf"), packaged);
    PrintStream print = new PrintStream(err, true, StandardCharsets.UTF_8);
    Terminal terminal = new Terminal(environment, System.in, print, print, false);
    return StoreFlags.readOr(
        file, new CommandLine(new CaCommand().spec()).parseArgs(arguments), terminal);
  }

  @Test
  void usesItsStoreIfNoOptionNamesAnIdentity() throws IOException {
    assertThat(read(STORE, Map.of()).isGiven(StoreOptions.ADDRESS)).isTrue();
    assertThat(err.toString(StandardCharsets.UTF_8))
        .isEqualTo("beacon: using the store in " + folder.resolve("bridge.conf") + "\n");
    assertThat(read(STORE, Map.of("BEACON_STORE_TOKEN_FILE", "a")).isGiven(StoreOptions.ADDRESS))
        .isTrue();
  }

  @Test
  void anotherStoreGetsNoneOfItsOptions() throws IOException {
    OptionReader values = read(STORE, Map.of(), "--identity-store=https://other.example.com");

    assertThat(values.isGiven(OptionSet.CONFIG)).isFalse();
  }

  @Test
  void reportsAnErrorThatMayHideItsStore() throws IOException {
    OptionReader values = read(STORE.replace("store", "stroe"), Map.of());

    assertThat(values.isGiven(OptionSet.CONFIG)).isTrue();
    assertThat(values.problems().lines())
        .anyMatch(line -> line.contains("did you mean identity-store?"));
  }

  @Test
  void ignoresAFileWithoutAStoreAndItsErrors() throws IOException {
    OptionReader values = read("identity=/srv/other\ntpyo=1\n", Map.of());

    assertThat(values.isGiven(OptionSet.CONFIG)).isFalse();
    assertThat(values.problems().lines()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--identity=other", "--config=/dev/null"})
  void aFlagTakesPrecedence(String flag) throws IOException {
    assertThat(read(STORE, Map.of(), flag).isGiven(StoreOptions.ADDRESS)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"BEACON_IDENTITY", "BEACON_CONFIG"})
  void aVariableTakesPrecedence(String name) throws IOException {
    assertThat(read(STORE, Map.of(name, "other")).isGiven(StoreOptions.ADDRESS)).isFalse();
  }
}
