package org.beaconrelay.app.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationsTest {
  private static final ValueType<Duration> TIME = ValueType.time(Duration.ZERO, Durations.MAX);
  private static final ValueType<Duration> TIME_OR_OFF = TIME.orOff(Duration.ZERO);

  @ParameterizedTest
  @CsvSource({
    "500ms, PT0.5S",
    "10s, PT10S",
    "10S, PT10S",
    "10 s, PT10S",
    "10MS, PT0.01S",
    "5m, PT5M",
    "1h, PT1H",
    "7d, P7D",
    "0s, PT0S",
    "3650d, P3650D"
  })
  void parsesWhatPeopleWrite(String text, Duration duration) throws BadValueException {
    assertThat(TIME.parse(text)).isEqualTo(duration);
  }

  @ParameterizedTest
  @ValueSource(strings = {"s", "10", "-1s", "1.5s", "10sec", "1m30s", "off", "٣s"})
  void refusesTheRest(String text) {
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> TIME.parse(text))
        .withMessageContaining("write 500ms, 10s, 5m, 1h or 7d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3651d", "999999999999999999d", "999999999999999999ms"})
  void refusesWhatIsTooLong(String text) {
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> TIME.parse(text))
        .withMessage("too long: at most 3650d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"6M", "6 M"})
  void refusesWhatCanMeanMonths(String text) {
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> TIME.parse(text))
        .withMessage("M can mean minutes or months: write 6m for minutes, or days as in 180d");
  }

  @Test
  void tellsThatAUnitIsMissing() {
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> TIME.parse("10"))
        .withMessageContaining("needs a unit");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "off", "OFF", "0s", "0ms"})
  void switchesOff(String text) throws BadValueException {
    assertThat(TIME_OR_OFF.parse(text)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "00", "5"})
  void tellsHowToSwitchOff(String text) {
    assertThatExceptionOfType(BadValueException.class)
        .isThrownBy(() -> TIME_OR_OFF.parse(text))
        .withMessageContaining("0 or off disables it");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1ms", "1500ms", "60s", "90s", "2m", "5m", "1h", "36h", "7d", "off"})
  void writesWhatItParses(String text) throws BadValueException {
    assertThat(Durations.format(TIME_OR_OFF.parse(text))).isEqualTo(text);
  }
}
