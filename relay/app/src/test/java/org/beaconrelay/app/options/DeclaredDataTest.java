package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each option of a relay says whether it adds data to the disclosure, and its type has to agree.
final class DeclaredDataTest {
  static List<String> keys() {
    return RelayOptions.ALL.all().stream().map(Option::key).toList();
  }

  @ParameterizedTest
  @MethodSource("keys")
  void anOptionOfARelayDeclaresItsData(String key) {
    Option<?> option =
        RelayOptions.ALL.all().stream()
            .filter(each -> each.key().equals(key))
            .findAny()
            .orElseThrow();
    assertThat(option.data()).as("data() for %s", option.flag()).isEqualTo(dataOfType(option));
  }

  private static Option.Data dataOfType(Option<?> option) {
    if (option.type().isSecret()) {
      return Option.Data.ADDS_KEY;
    }
    // A label has capitals where users write a value of their own: TIME, FILE|off.
    boolean isChoice = option.type().label().chars().noneMatch(Character::isUpperCase);
    return isChoice ? Option.Data.NO_DATA : Option.Data.ADDS_DATA;
  }
}
