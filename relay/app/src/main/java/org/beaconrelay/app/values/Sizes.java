package org.beaconrelay.app.values;

import static java.util.Objects.requireNonNullElse;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sizes and byte rates as people write them: `4096`, `1.5GiB`, `512Mi`, `20MB/s` or `100 Mbps`. A
/// unit that can mean bytes or bits is refused, and the result is rounded down to whole bytes.
public final class Sizes {
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(?i)(?<number>(?=\\.?[0-9])(?<whole>[0-9]{0,30}+)(?:\\.(?<fraction>[0-9]{1,30}+))?)"
              + "(?:[\\s\\h]*+(?=[a-z])(?<prefix>[KMGT]i?)?(?<unit>bits?|bytes?|bps(?!/)|b)?)?"
              + "(?<perSecond>/s)?");

  /// Each is 1000 times as much as the one before, or 1024 times with an `i`.
  private static final String PREFIXES = "KMGT";

  private static final int BITS_PER_PREFIX = 10;

  /// GiB, which earlier releases read too.
  private static final int LARGEST_WRITTEN_PREFIX = 3;

  /// No message repeats a longer number: it could be a part of a secret or of an info_hash.
  private static final int MAX_SHOWN_LENGTH = 6;

  private Sizes() {}

  public static long parse(String text, long minBytes, long maxBytes) throws BadValueException {
    Matcher size = SYNTAX.matcher(text);
    // Without a unit, the point of 20.000 separates thousands.
    if (!size.matches() || (size.group("fraction") != null && !hasUnit(size))) {
      throw new BadValueException(
          "write a size or rate as 64KiB, 1.5GiB, 20MB, 100Mbit/s, or in plain bytes");
    }
    // A double would round 4.35MB wrongly, and BigDecimal would delay a broker's start.
    String fraction = part(size, "fraction");
    BigInteger bytes =
        new BigInteger(part(size, "whole") + fraction)
            .multiply(factor(part(size, "prefix")))
            .divide(BigInteger.TEN.pow(fraction.length()))
            .divide(BigInteger.valueOf(isInBits(size) ? Byte.SIZE : 1));
    if (bytes.bitLength() >= Long.SIZE
        || bytes.longValue() < minBytes
        || bytes.longValue() > maxBytes) {
      throw new BadValueException(
          "out of range: %s to %s".formatted(format(minBytes), format(maxBytes)));
    }
    return bytes.longValue();
  }

  private static String part(Matcher size, String group) {
    return requireNonNullElse(size.group(group), "");
  }

  private static boolean hasUnit(Matcher size) {
    return size.group("prefix") != null || size.group("unit") != null;
  }

  private static boolean isBinary(String prefix) {
    return prefix.length() > 1;
  }

  private static BigInteger factor(String prefix) {
    int power =
        prefix.isEmpty() ? 0 : 1 + PREFIXES.indexOf(Character.toUpperCase(prefix.charAt(0)));
    return BigInteger.valueOf(isBinary(prefix) ? 1024 : 1000).pow(power);
  }

  /// @throws BadValueException if people use this unit for both bytes and bits
  private static boolean isInBits(Matcher size) throws BadValueException {
    String prefix = part(size, "prefix");
    String unit = part(size, "unit");
    boolean isClear =
        switch (unit) {
          case "" -> prefix.isEmpty() || isBinary(prefix); // Mi, as in Kubernetes
          case "b" -> isBinary(prefix) && size.group("perSecond") == null; // nobody stores Mibit
          case "bps" -> !isBinary(prefix);
          default -> unit.equals("Bps") || !unit.equalsIgnoreCase("bps");
        };
    if (!isClear) {
      String number = part(size, "number");
      String start =
          (number.length() > MAX_SHOWN_LENGTH ? "20" : number)
              + prefix.toUpperCase(Locale.ROOT).replace('I', 'i');
      throw new BadValueException(
          "its unit has several meanings: write %sB for bytes, or %1$sbit for bits"
              .formatted(start));
    }
    return unit.equals("bps") || unit.toLowerCase(Locale.ROOT).startsWith("bit");
  }

  /// Writes a size in the largest unit that it is a whole number of.
  public static String format(long bytes) {
    int power =
        Math.min(LARGEST_WRITTEN_PREFIX, Long.numberOfTrailingZeros(bytes) / BITS_PER_PREFIX);
    return bytes == 0 || power == 0
        ? String.valueOf(bytes)
        : (bytes >> (BITS_PER_PREFIX * power)) + PREFIXES.substring(power - 1, power) + "iB";
  }
}
