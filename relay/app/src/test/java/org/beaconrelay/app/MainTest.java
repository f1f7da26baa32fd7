package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.terminal.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

final class MainTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "rely                      | unknown command \"rely\"; did you mean relay?",
        "brigde                    | unknown command \"brigde\"; did you mean bridge?",
        "doctor --verison          | unknown option \"--verison\"; did you mean --version?",
        "relay --LISTEN=x          | unknown option \"--LISTEN\"; did you mean --listen?",
        "relay \u2013listen x           | unknown option \"\u2013listen\"; did you mean --listen?",
        "bridge \u2014relay x           | unknown option \"\u2014relay\"; did you mean --relay?",
        "relay --lisen=x           | unknown option \"--lisen\"; did you mean --listen?",
        "relay --cluster off       | unknown option \"--cluster\"",
        "relay --listen            | --listen needs a value: --listen HOST:PORT",
        "relay --listen --tls off  | --listen needs a value: --listen HOST:PORT",
        "relay --tls off --tls off | --tls is given more than once",
        "relay off                 | unexpected argument at position 2. Write --option VALUE, and"
            + " put quotes around a value with blanks",
        "broker --ready 2          | unknown option \"--ready\"; did you mean --relay?",
        "bridge --key k --lisen x  | unknown option at position 4",
        "broker --key k --lisen x  | unknown option at position 4; did you mean --listen?",
        "broker --key k --lisen x --lisen y | unknown option at position 4; did you mean --listen?",
        "broker --key=k --a-piece  | unknown option at position 3",
        "broker --invite a --piece | unknown option at position 4",
        "broker --invite @f --tokn x | unknown option at position 4",
        "broker --tokn x --key k   | unknown option at position 2",
        "broker --key k --relay r --tokn=x | unknown option at position 6",
        "relay --config https://user:a --piece b@host | unknown option at position 4",
        "relay --tls off off --admin off | unexpected argument at position 4. Write --option VALUE,"
            + " and put quotes around a value with blanks",
        "pki --in x                | unknown option \"--in\"",
        "pki x                     | unexpected argument at position 2. Write --option VALUE, and"
            + " put quotes around a value with blanks",
        "relay --tls-key           | --tls-key needs a value: --tls-key FILE",
        "info-hash                 | missing: FILE",
        "info-hash a b             | unexpected argument at position 3. Write --option VALUE, and"
            + " put quotes around a value with blanks",
        "doctor now                | unexpected argument at position 2. Write --option VALUE, and"
            + " put quotes around a value with blanks",
        "version -v                | unknown option \"-v\""
      })
  void tellsWhatIsWrongWithTheCommandLine(String arguments, String problem) {
    Outcome outcome = Outcome.of(arguments.split(" ", -1));
    assertThat(outcome.err()).startsWith("beacon: " + problem + "\n").contains("\nSee 'beacon");
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void showsHelpWithoutACommand() {
    Outcome outcome = Outcome.of();
    assertThat(outcome.err()).contains("Usage: beacon COMMAND");
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void exitsWithTheCodeForConfigurationProblems() {
    Outcome outcome =
        Outcome.of(
            Map.of("BEACON_MAX_WAIT", "5", "BEACON_X", "1", "BEACON_PORT", "tcp://10.0.0.1:443"),
            new byte[0],
            "relay",
            "--tls=on");

    assertThat(outcome.err().lines())
        .hasSize(3)
        .allMatch(line -> line.startsWith("beacon: "))
        .anyMatch(line -> line.startsWith("beacon: BEACON_X: "))
        .anyMatch(line -> line.startsWith("beacon: BEACON_MAX_WAIT \"5\": "))
        .anyMatch(line -> line.startsWith("beacon: flag --tls \"on\": "));
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
  }

  @Test
  void checksAConfigurationWithoutStarting() {
    Outcome outcome =
        Outcome.of(
            Map.of("BEACON_TLS", "off", "BEACON_CHECK_CONFIG", "true"),
            new byte[0],
            "relay",
            "--listen=127.0.0.1:1",
            "--listen",
            "[::1]:2",
            "--proxy-protocol-from=0.0.0.0/0");

    assertThat(outcome.out())
        .startsWith("config listen=127.0.0.1:1,[")
        .contains("]:2(flag) tls=off(env) ")
        .hasLineCount(1);
    assertThat(outcome.err()).startsWith("beacon: warning: proxy-protocol-from ").hasLineCount(1);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
  }

  static Stream<Arguments> repeatable() {
    return Map.of(
            "relay", RelayOptions.ALL, "bridge", BridgeOptions.ALL, "broker", BrokerOptions.ALL)
        .entrySet()
        .stream()
        .flatMap(
            command ->
                command.getValue().all().stream()
                    .filter(option -> option.type().isList())
                    .map(option -> Arguments.of(command.getKey(), option.flag())));
  }

  @ParameterizedTest
  @MethodSource("repeatable")
  void takesARepeatableOptionOnceForEachValue(String command, String flag) {
    ParseResult parsed =
        CommandLines.create(command).parseArgs(command, flag, "a", flag + "=b", flag, "c,d");
    assertThat(parsed.subcommand().matchedOption(flag).stringValues())
        .containsExactly("a", "b", "c,d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--require-proof", "--require-proof=on", "--require-proof on"})
  void takesASwitchWithAndWithoutItsValue(String flag) {
    Outcome outcome = Outcome.of(("relay --check-config " + flag + " --tls off").split(" ", -1));
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.out()).contains(" require-proof=on(flag) ", " tls=off(flag) ");
  }

  @Test
  void doesNotTakeAnAtSignForAnArgumentFile() {
    assertThat(Outcome.of("info-hash", "@/etc/passwd").err())
        .isEqualTo("beacon: @/etc/passwd: no such file\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"version", "disclose --help", "relay --check-config --tls=off"})
  void reportsThatOutputCannotBeWritten(String arguments) throws IOException {
    Outcome outcome = Outcome.onFullDisk(arguments.split(" ", -1));
    assertThat(outcome.err()).isEqualTo("beacon: standard output: could not be written\n");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
  }

  @Test
  void tellsItsVersion() {
    Outcome outcome = Outcome.of("version");
    assertThat(outcome.out().lines().map(line -> line.split(" +", 2)[0]))
        .containsExactly("version", "commit", "build-sha256", "jdk", "netty", "transports");
    assertThat(outcome.out())
        .contains("jdk           " + Runtime.version())
        .containsPattern("build-sha256  (unpackaged|[0-9a-f]{64})")
        .containsPattern("version +[0-9]+\\.[0-9]+")
        .containsPattern("netty +4\\.2\\.");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
  }
}
