package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.log.Destination;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.values.BadValueException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Options that create what they name refuse what a template has left in place of a path.
final class NewPathsTest {
  private static final List<Option<?>> CREATING =
      List.of(
          RelayOptions.IDENTITY,
          RelayOptions.CONNECTION_LOG,
          EndpointOptions.KEPT_IDENTITY,
          BridgeOptions.ACCESS_LOG);

  private static List<String> problemsOf(Option<?> option, String text) {
    OptionReader values = OptionReader.load(new OptionSet(), Map.of(option, text), Map.of());
    Object _ = values.find(option);
    return values.problems().lines();
  }

  private static void assertRefused(String text, String advice) {
    for (Option<?> option : CREATING) {
      assertThat(problemsOf(option, text)).singleElement().asString().contains(advice);
    }
    Outcome outcome = Outcome.of("prove", "--out=" + text, "--transport=wrong");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.err()).contains("--out", advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "False",
        "true",
        "NO",
        "yes",
        "on",
        "0",
        "1",
        "None",
        "null",
        "nil",
        "undefined",
        "disabled",
        "<no value>",
        "None/state"
      })
  void refusesTheWordsForYesNoAndNothing(String word) {
    assertRefused(word, "means yes, no or nothing");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${DIR}",
        "$DIR/state",
        "/var/lib/$(NAME)",
        "{{ state }}",
        "<%= @state %>",
        "%APPDATA%",
        "%S/beacon",
        "~",
        "~/state"
      })
  void refusesAVariableThatWasNotExpanded(String text) {
    assertRefused(text, "variable that was not expanded");
  }

  @Test
  void refusesItInASocketThatIsCreated() {
    assertThat(problemsOf(BrokerOptions.LISTEN, "unix:/run/${NAME}.sock=db"))
        .singleElement()
        .asString()
        .contains("variable that was not expanded");
    assertThat(problemsOf(BrokerOptions.LISTEN, "unix:/./run/$db.sock,unix:/run/no")).isEmpty();
    assertThat(problemsOf(BridgeOptions.SERVICES, "unix:/run/$db.sock")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"./False", "./$DIR", "/./tmp/$DIR", "no.log", "notes", "host$", "50%", "a~"})
  void takesOtherNames(String name) {
    assertThat(CREATING).allSatisfy(option -> assertThat(problemsOf(option, name)).isEmpty());
  }

  @Test
  void offDisablesALogButNamesNoIdentity() throws BadValueException {
    assertThat(BridgeOptions.ACCESS_LOG.type().parse("OFF")).isEqualTo(new Destination.Off());
    assertThat(problemsOf(RelayOptions.IDENTITY, "off")).hasSize(1);
  }
}
