package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// No output repeats the value of an option that is declared secret, or a line of its file.
final class SecretOptionsTest {
  private static final long SEED = 1;
  private static final int VALUES_PER_OPTION = 6;
  private static final int PART_LENGTH = 8;

  private static final Map<String, OptionSet> SERVICES =
      Map.of("relay", RelayOptions.ALL, "bridge", BridgeOptions.ALL, "broker", BrokerOptions.ALL);

  @TempDir private Path folder;

  private static Stream<Option<?>> secretsOf(OptionSet options) {
    return options.all().stream().filter(option -> option.type().isSecret());
  }

  static Stream<Arguments> declared() {
    return Stream.of("relay", "bridge", "broker", "check", "brokers")
        .flatMap(
            command ->
                secretsOf(SERVICES.getOrDefault(command, CheckOptions.ALL))
                    .filter(
                        option -> !command.equals("brokers") || option.group() == OptionGroup.STORE)
                    .map(option -> Arguments.of(command, option.key())));
  }

  @Test
  void theManualNamesExactlyTheseOptions() throws IOException {
    String section =
        Files.readString(Path.of("../../docs/trust-model.md"))
            .replaceFirst("(?s).*These options are secret:(.*?)\\.\\s.*", "$1");
    assertThat(section.split("`", -1))
        .filteredOn(word -> word.startsWith("--"))
        .hasSameElementsAs(
            SERVICES.values().stream()
                .flatMap(SecretOptionsTest::secretsOf)
                .map(Option::flag)
                .toList());
  }

  @ParameterizedTest
  @MethodSource("declared")
  void randomBase64IsNeverRepeated(String command, String key) throws IOException {
    Random random = new Random(SEED + (command + key).hashCode());
    String variable = "BEACON_" + key.replace('-', '_').toUpperCase(Locale.ROOT);
    for (int i = 0; i < VALUES_PER_OPTION; i++) {
      byte[] bytes = new byte[6 + random.nextInt(i % 3 == 0 ? 300 : 30)];
      random.nextBytes(bytes);
      String secret =
          (i % 2 == 0 ? Base64.getEncoder() : Base64.getUrlEncoder()).encodeToString(bytes);
      String file = Files.writeString(folder.resolve("file"), secret).toString();
      Path config = Files.writeString(folder.resolve("config"), key + "=" + secret);

      for (Outcome outcome :
          List.of(
              run(command, key, Map.of(), "--%s=%s".formatted(key, secret)),
              run(command, key, Map.of(), "--" + key, "first", secret),
              run(command, key, Map.of(), "--" + key, file),
              run(command, key, Map.of(variable, secret)),
              run(command, key, Map.of("BEACON_CONFIG", config.toString())),
              run(command, key, Map.of("BEACON_CONFIG", file)))) {
        assertThat(outcome.exitCode()).isNotZero();
        assertThat(outcome.out() + outcome.err()).doesNotContain(partsOf(secret));
      }
    }
  }

  private static String[] partsOf(String secret) {
    String[] parts = new String[secret.length() - PART_LENGTH + 1];
    Arrays.setAll(parts, start -> secret.substring(start, start + PART_LENGTH));
    return parts;
  }

  /// Adds what makes the command read the option. It fails before it connects anywhere.
  private Outcome run(String command, String key, Map<String, String> variables, String... more) {
    List<String> arguments = new ArrayList<>(List.of(command));
    if (!command.equals("brokers")) {
      arguments.add("--check-config");
    }
    if (command.equals("check") && BrokerOptions.ALL.find(Option::key, key) == null) {
      arguments.add("--as=bridge");
    }
    if (command.equals("relay")) {
      arguments.add("--cluster-listen=127.0.0.1:1");
    } else if (key.contains("store") || command.equals("brokers")) {
      arguments.add("--store-ca=" + folder.resolve("missing"));
      if (!key.equals("identity-store")) {
        arguments.add("--identity-store=https://127.0.0.1:1");
      }
    } else if (key.equals("key")) {
      arguments.addAll(List.of("--ca=missing", "--cert=missing"));
    }
    arguments.addAll(List.of(more));
    return Outcome.of(variables, new byte[0], arguments.toArray(String[]::new));
  }

  @Test
  void theNameOfAFileThatExistsIsShown() throws IOException {
    Path file = Files.writeString(folder.resolve("relay.key"), "no key");
    assertThat(Outcome.of("relay", "--tls-key=" + file).err())
        .contains("--tls-key \"%s\": is not PEM".formatted(file));
  }

  @Test
  void anotherValueIsShownHoweverRandomItLooks() {
    String name = "/etc/Qm7xTf2LpW9cVr4KdZ8nYb3H";
    assertThat(Outcome.of("relay", "--tls-cert=" + name).err()).contains(name);
  }
}
