package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.terminal.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HelpTest {
  private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]+)  +[A-Z]");

  private static String help(String... arguments) {
    Outcome outcome = Outcome.of(arguments);
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
    return outcome.out();
  }

  @ParameterizedTest
  @CsvSource({
    "-h,            --help",
    "help,          --help",
    "relay -h,      relay --help",
    "relay help,    relay --help",
    "help relay,    relay --help",
    "--help relay,  relay --help",
    "help revoke,   revoke --help",
    "doctor help,   doctor --help",
    "--version,       version",
    "relay --version, version",
    "revoke --version, version",
    "--version relay, version"
  })
  void isAskedForAsInOtherPrograms(String typed, String usual) {
    assertThat(help(typed.split(" ", -1))).isEqualTo(help(usual.split(" ", -1)));
  }

  @Test
  void listsAllCommands() {
    assertThat(COMMAND.matcher(help("--help")).results().map(match -> match.group(1)))
        .containsExactly(
            "relay",
            "bridge",
            "broker",
            "check",
            "invite",
            "brokers",
            "change",
            "revoke",
            "ca",
            "store",
            "setup",
            "pki",
            "demo",
            "prove",
            "info-hash",
            "status",
            "top",
            "disclose",
            "retention",
            "report",
            "doctor",
            "completion",
            "version");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--help",
        "relay --help",
        "bridge --help",
        "broker --help",
        "check --help",
        "invite --help",
        "brokers --help",
        "revoke --help",
        "ca --help",
        "store --help",
        "pki --help",
        "demo --help",
        "prove --help",
        "info-hash --help",
        "status --help",
        "top --help",
        "disclose --help",
        "retention --help",
        "report --help",
        "doctor --help",
        "completion --help"
      })
  void fitsIntoATerminal(String arguments) {
    assertThat(help(arguments.split(" ", -1)).lines())
        .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80).doesNotEndWith(" "))
        .noneMatch(line -> line.contains("@|") || line.contains("`"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "relay",
        "bridge",
        "broker",
        "pki",
        "prove",
        "status",
        "top",
        "disclose",
        "retention",
        "report"
      })
  void explainsEveryOption(String command) {
    String help = help(command, "--help");
    assertThat(CommandLines.create(command).getSubcommands().values())
        .flatExtracting(created -> created.getCommandSpec().options())
        .filteredOn(option -> !option.hidden())
        .allSatisfy(
            option -> assertThat(help).containsPattern("(?m)^  " + option.longestName() + "( |$)"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"relay", "broker", "check"})
  void explainsExitCodes(String command) {
    assertThat(help(command, "--help").lines())
        .filteredOn(line -> line.matches("  [0-9]+ .*"))
        .extracting(line -> line.strip().split(" ", 2)[0])
        .containsExactly("0", "64", "69", "78", "1");
  }
}
