package org.beaconrelay.app.options;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.beaconrelay.app.terminal.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OptionSourcesTest {
  private final Problems problems = new Problems();

  @TempDir private Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("relay.properties"), text);
  }

  private Map<Option<?>, Setting> resolve(
      Map<Option<?>, String> flags, Map<String, String> environment) {
    return resolve(RelayOptions.ALL, flags, environment);
  }

  private Map<Option<?>, Setting> resolve(
      OptionSet options, Map<Option<?>, String> flags, Map<String, String> environment) {
    OptionValues values =
        ConfigText.addTo(OptionValues.of(options, flags, environment, problems), problems);
    return options.all().stream()
        .filter(values::isGiven)
        .collect(Collectors.toMap(each -> each, values::setting));
  }

  private Map<Option<?>, Setting> resolveFile(String text) throws IOException {
    return resolve(Map.of(OptionSet.CONFIG, file(text).toString()), Map.of());
  }

  @Test
  void prefersFlagToEnvironmentToFile() throws IOException {
    Path file = file("tls=file\nmax-wait=file\nidle-timeout=file");
    Map<Option<?>, Setting> settings =
        resolve(
            Map.of(RelayOptions.TLS, "flag"),
            Map.of(
                "BEACON_CONFIG", file.toString(), "BEACON_TLS", "env", "BEACON_MAX_WAIT", "env"));

    assertThat(problems.lines()).isEmpty();
    assertThat(settings)
        .containsEntry(RelayOptions.TLS, new Setting("flag", "flag", "flag --tls"))
        .containsEntry(RelayOptions.MAX_WAIT, new Setting("env", "env", "BEACON_MAX_WAIT"))
        .containsEntry(
            RelayOptions.IDLE_TIMEOUT,
            new Setting("file", "file", "file " + file + " line 3 key idle-timeout"))
        .doesNotContainKey(RelayOptions.LISTEN);
  }

  @Test
  void prefersTheFileOfTheFlag() throws IOException {
    Map<Option<?>, Setting> settings =
        resolve(
            Map.of(OptionSet.CONFIG, file("tls=off").toString()),
            Map.of("BEACON_CONFIG", "/nowhere"));

    assertThat(problems.lines()).isEmpty();
    assertThat(settings).containsKey(RelayOptions.TLS);
  }

  @Test
  void tellsWhereAValueIsFrom() throws IOException {
    Path file = file("tls=x");
    assertThat(resolve(Map.of(RelayOptions.TLS, "x"), Map.of()).get(RelayOptions.TLS))
        .extracting(setting -> new Setting.Label(RelayOptions.TLS, setting).toString())
        .isEqualTo("flag --tls \"x\"");
    assertThat(resolve(Map.of(), Map.of("BEACON_TLS", "x")).get(RelayOptions.TLS))
        .extracting(setting -> new Setting.Label(RelayOptions.TLS, setting).toString())
        .isEqualTo("BEACON_TLS \"x\"");
    assertThat(resolve(Map.of(), Map.of("BEACON_CONFIG", file.toString())).get(RelayOptions.TLS))
        .extracting(setting -> new Setting.Label(RelayOptions.TLS, setting).toString())
        .isEqualTo("file " + file + " line 1 key tls \"x\"");
  }

  static List<Option<?>> options() {
    return RelayOptions.ALL.all();
  }

  @ParameterizedTest
  @MethodSource("options")
  void everyOptionHasAVariable(Option<?> option) {
    String variable = option.variable();
    assertThat(variable).matches("BEACON(_[A-Z]+)+");
    if (!option.equals(OptionSet.CONFIG)) {
      assertThat(resolve(Map.of(), Map.of(variable, " v "))).containsOnlyKeys(option);
    }
    assertThat(problems.lines()).isEmpty();
  }

  @Test
  void readsPropertiesAsUtf8() throws IOException {
    Map<Option<?>, Setting> settings =
        resolveFile("# Länge der Pause\nmax-wait : 5m\n! ✓\nlisten = 127.0.0.1:1, \\\n  [::1]:2\n");

    assertThat(problems.lines()).isEmpty();
    assertThat(settings.get(RelayOptions.LISTEN))
        .extracting(Setting::text)
        .isEqualTo("127.0.0.1:1, [::1]:2");
    assertThat(settings.get(RelayOptions.MAX_WAIT)).extracting(Setting::text).isEqualTo("5m");
  }

  /// The name of an option as people write it.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "max-wait",
        "MAX-WAIT",
        "Max_Wait",
        "--max-wait",
        "BEACON_MAX_WAIT",
        "export BEACON_MAX_WAIT",
        "\uFEFFmax-wait",
        "\u00A0max-wait\u00A0"
      })
  void takesTheNamesOfFlagsAndVariables(String name) throws IOException {
    assertThat(resolveFile(name + "=5m")).containsKey(RelayOptions.MAX_WAIT);
    assertThat(problems.lines()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5m",
        "5m # short",
        "5m\t# short",
        "\"5m\" # short",
        "'5m'",
        "5m\u00A0",
        "\u00A05m",
        "5m\u200B\r"
      })
  void takesAValueWithoutWhatIsAroundIt(String value) throws IOException {
    assertThat(resolveFile("tls=off\nmax-wait = " + value + "\n").get(RelayOptions.MAX_WAIT))
        .extracting(Setting::text)
        .isEqualTo("5m");
    assertThat(problems.lines()).isEmpty();
    assertThat(problems.warnings()).isEmpty();
  }

  @Test
  void namesUtf16() throws IOException {
    Path file = folder.resolve("utf16");
    for (Charset charset : List.of(UTF_16, UTF_16LE, UTF_16BE)) {
      Files.writeString(file, "tls=off\r\n", charset);
      assertThat(resolve(Map.of(OptionSet.CONFIG, file.toString()), Map.of()))
          .doesNotContainKey(RelayOptions.TLS);
    }
    assertThat(problems.lines())
        .containsOnly(
            "file " + file + ": cannot be read: it is UTF-16 or binary. Save it as UTF-8");
  }

  @Test
  void refusesUnknownKeys() throws IOException {
    resolveFile("max-wiat=5m\nqqq=1\n\nLISEN=7\nconfig=other\n");

    String file = "file " + folder.resolve("relay.properties") + " line ";
    assertThat(problems.lines())
        .containsExactly(
            file + "1: there is no such option; did you mean max-wait?",
            file + "2: there is no such option; remove it",
            file + "4: there is no such option; did you mean listen?",
            file + "5 key config: a file cannot name another one: remove it");
    assertThat(problems.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
  }

  @Test
  void takesSeveralLinesOfARepeatableOption() throws IOException {
    assertThat(resolveFile("listen=127.0.0.1:1\nlisten=127.0.0.1:2 # second\n"))
        .extractingByKey(RelayOptions.LISTEN)
        .extracting(Setting::text)
        .isEqualTo("127.0.0.1:1,127.0.0.1:2");
    assertThat(problems.lines()).isEmpty();
  }

  @Test
  void refusesAnotherOptionThatIsThereTwice() throws IOException {
    resolveFile("max-links=1\n\nMAX_LINKS=2\n");
    assertThat(problems.lines())
        .containsExactly(
            "file %s line 3 key max-links: is already in line 1: remove one"
                .formatted(folder.resolve("relay.properties")));
  }

  @Test
  void warnsOfABackslashThatIsNotPartOfTheValue() throws IOException {
    resolveFile("log-level=info\nidentity=relay\\new\n");
    assertThat(problems.warnings())
        .containsExactly(
            "file %s line 2 key identity: a backslash there is not part of the value. Write \\\\ where it should be"
                .formatted(folder.resolve("relay.properties")));
  }

  @Test
  void refusesFilesThatCannotBeRead() throws IOException {
    Path latin1 = folder.resolve("latin1");
    Files.write(latin1, "tls=off\n# L\u00E4nge".getBytes(StandardCharsets.ISO_8859_1));
    for (String path : new String[] {"/no/such/file", folder.toString(), latin1.toString(), ""}) {
      resolve(Map.of(OptionSet.CONFIG, path), Map.of());
    }

    assertThat(problems.lines())
        .containsExactly(
            "file /no/such/file: cannot be read: no such file",
            "file " + folder + ": cannot be read: Is a directory",
            "file " + latin1 + " line 2: is not UTF-8 text: save the file as UTF-8",
            "flag --config \"\": is empty: give it a value, or leave it out");
  }

  /// docker compose writes them for variables that are not set.
  @ParameterizedTest
  @ValueSource(strings = {"", " ", "\"\""})
  void ignoresEmptyVariables(String value) {
    assertThat(resolve(Map.of(), Map.of("BEACON_LISTEN", value, "BEACON_CONFIG", value))).isEmpty();
    assertThat(problems.lines()).isEmpty();
  }

  @Test
  void refusesUnknownVariables() {
    resolve(Map.of(), Map.of("BEACON_LISEN", "x", "BEACON_QQQ", "x", "BEACONS", "x", "PATH", "x"));
    assertThat(problems.lines())
        .containsExactly(
            "BEACON_LISEN: there is no such option; did you mean BEACON_LISTEN?",
            "BEACON_QQQ: there is no such option; unset it");
  }

  @Test
  void refusesOptionsOfOtherCommandsInAFile() throws IOException {
    resolveFile("listen=127.0.0.1:0\nwait-timeout=1s");
    assertThat(problems.lines())
        .singleElement()
        .asString()
        .contains("line 2: there is no such option");
  }

  @Test
  void leavesVariablesOfOtherCommandsAlone() {
    assertThat(resolve(Map.of(), Map.of("BEACON_SERVICE", "x", "BEACON_WAIT_TIMEOUT", "x")))
        .isEmpty();
    assertThat(problems.lines()).isEmpty();
    assertThat(resolve(BridgeOptions.ALL, Map.of(), Map.of("BEACON_SERVICE", "x")))
        .containsOnlyKeys(BridgeOptions.SERVICES);
  }

  @ParameterizedTest
  @CsvSource({
    "BEACON_SERVICE_HOST, 10.0.0.1",
    "BEACON_SERVICE_PORT, 443",
    "BEACON_SERVICE_PORT_RELAY, 443",
    "BEACON_PORT, tcp://10.0.0.1:443",
    "BEACON_PORT_443_TCP, tcp://10.0.0.1:443",
    "BEACON_PORT_443_TCP_PROTO, tcp",
    "BEACON_PORT_443_TCP_PORT, 443",
    "BEACON_PORT_443_TCP_ADDR, 10.0.0.1",
    "BEACON_PORT_53_UDP, udp://10.0.0.1:53",
    "BEACON_ADMIN_SERVICE_HOST, 10.0.0.1",
    "BEACON_ADMIN_SERVICE_PORT_HTTP, 9443",
    "BEACON_ADMIN_PORT, tcp://10.0.0.1:9443",
    "BEACON_ADMIN_PORT_9443_TCP_ADDR, 10.0.0.1"
  })
  void ignoresWhatKubernetesInjects(String name, String value) {
    assertThat(resolve(Map.of(), Map.of(name, value))).isEmpty();
    assertThat(problems.lines()).isEmpty();
  }

  @Test
  void refusesAPortThatKubernetesDidNotInject() {
    resolve(Map.of(), Map.of("BEACON_PORT", "8443"));
    assertThat(problems.lines())
        .singleElement()
        .asString()
        .startsWith("BEACON_PORT: there is no such option");
  }
}
