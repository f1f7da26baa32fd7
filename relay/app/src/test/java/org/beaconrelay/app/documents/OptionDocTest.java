package org.beaconrelay.app.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.app.commands.bridge.BridgeCommand;
import org.beaconrelay.app.commands.broker.BrokerCommand;
import org.beaconrelay.app.commands.relay.RelayCommand;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CheckOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionHelp.Entry;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.options.ServiceCommand;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Durations;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the option tables of docs/reference.md against the options.
final class OptionDocTest {
  private static final String PAGE = "docs/reference.md";
  private static final Pattern RANGE =
      Pattern.compile("(?:out of range:|at least|at most) (\\w+( to \\w+| or more)?)");

  static Stream<Arguments> services() {
    return Stream.of(
        Arguments.of("relay`", RelayOptions.ALL.all()),
        Arguments.of("bridge` and `beacon broker`", EndpointOptions.ALL.all()),
        Arguments.of("bridge`", ownOnly(BridgeOptions.ALL.own())),
        Arguments.of("broker`", ownOnly(BrokerOptions.ALL.own())));
  }

  static Stream<Arguments> servicesAndCheck() {
    return Stream.concat(services(), Stream.of(Arguments.of("check`", CheckOptions.OWN)));
  }

  private static List<Option<?>> ownOnly(List<Option<?>> options) {
    return options.stream().filter(option -> !EndpointOptions.ALL.own().contains(option)).toList();
  }

  @ParameterizedTest
  @MethodSource("services")
  void hasEveryOptionOfServices(String command, List<Option<?>> options) throws IOException {
    ServiceCommand<?> role =
        command.startsWith("relay")
            ? new RelayCommand()
            : command.startsWith("bridge") ? new BridgeCommand() : new BrokerCommand();
    check(
        command,
        options.stream().map(each -> Entry.of(each, role.reloadable().contains(each))).toList());
  }

  private static void check(String command, List<Entry> options) throws IOException {
    String heading = "## Options of `beacon " + command;
    List<String> expected =
        new ArrayList<>(List.of("| option | default | meaning |", "|---|---|---|"));
    options.stream().map(OptionDocTest::row).forEach(expected::add);
    assertThat(ProjectFiles.table(PAGE, heading))
        .as("%s in %s; it should be:%n%s", heading, PAGE, String.join("\n", expected))
        .containsExactlyElementsOf(expected);
  }

  private static String row(Entry option) {
    // A bar ends a cell of the table, even in code.
    return "| `%s` | %s | %s |"
        .formatted(option.name().replace("|", "\\|"), option.defaultText(), option.meaning());
  }

  /// Takes the limits from the messages for values that are too small and too large.
  @ParameterizedTest
  @MethodSource("servicesAndCheck")
  void hasTheRangeOfEveryNumber(String command, List<Option<?>> options) throws IOException {
    List<String> rows = ProjectFiles.table(PAGE, "### Ranges");
    for (Option<?> option : options) {
      for (String value : List.of("999999999999999999", "999999999d", "0ms")) {
        try {
          option.type().parse(value);
        } catch (BadValueException e) {
          Matcher range = RANGE.matcher(e.advice());
          if (range.find() && !range.group(1).equals(Durations.format(Durations.MAX))) {
            assertThat(rows)
                .as("%s of `beacon %s: %s", option.flag(), command, e.advice())
                .anyMatch(
                    row ->
                        row.contains("`" + option.flag() + "`")
                            && row.replace(",", "").contains(" " + range.group(1) + " "));
          }
        }
      }
    }
  }
}
