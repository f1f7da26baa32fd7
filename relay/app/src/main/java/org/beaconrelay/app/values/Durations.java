package org.beaconrelay.app.values;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.base.text.Enums;

/// Durations as people write them: `500ms`, `10s`, `5m`, `1h`, `7d`.
public final class Durations {
  /// Longer ones are typing errors, and their nanoseconds could overflow a long.
  public static final Duration MAX = Duration.ofDays(3650);

  private static final Pattern SYNTAX = Pattern.compile("(?i)([0-9]{1,18})\\s*(ms|s|m|h|d)");
  private static final String EXAMPLES = "write 500ms, 10s, 5m, 1h or 7d";

  private enum Unit {
    D(86_400_000),
    H(3_600_000),
    M(60_000),
    S(1_000),
    MS(1);

    private final long ms;

    Unit(long ms) {
      this.ms = ms;
    }
  }

  private Durations() {}

  public static Duration parse(String text, Duration min, Duration max) throws BadValueException {
    Matcher matcher = SYNTAX.matcher(text);
    if (!matcher.matches()) {
      throw new BadValueException(
          text.matches("[0-9]+") ? "a duration needs a unit: " + EXAMPLES : EXAMPLES);
    }
    if (matcher.group(2).equals("M")) {
      throw new BadValueException(
          "M can mean minutes or months: write %sm for minutes, or days as in 180d"
              .formatted(matcher.group(1)));
    }
    Unit unit = Unit.valueOf(matcher.group(2).toUpperCase(Locale.ROOT));
    // Duration.multipliedBy would load BigDecimal at a broker's start.
    long tooMany = max.toMillis() / unit.ms + 1; // so that the product cannot overflow
    long amount = Math.min(Long.parseLong(matcher.group(1)), tooMany);
    Duration duration = Duration.ofMillis(amount * unit.ms);
    if (duration.compareTo(min) < 0) {
      throw new BadValueException("too short: at least " + format(min));
    }
    if (duration.compareTo(max) > 0) {
      throw new BadValueException("too long: at most " + format(max));
    }
    return duration;
  }

  /// Writes a duration in the largest unit that it is a whole number of; zero is `off`.
  public static String format(Duration duration) {
    long ms = duration.toMillis();
    if (ms == 0) {
      return "off";
    }
    Unit largest =
        Stream.of(Unit.values()).filter(unit -> ms % unit.ms == 0).findFirst().orElse(Unit.MS);
    Unit unit = ms == Unit.M.ms ? Unit.S : largest; // 60s, not 1m
    return ms / unit.ms + Enums.word(unit);
  }
}
