package org.beaconrelay.app.options;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.text.TextEncoding;
import org.jspecify.annotations.Nullable;

/// The fields behind an info_hash in `--allow-hash-file`: `name=shop byte-rate=20MiB
/// max-links=2000`. A field that is not given is null, and a limit that is `off` is 0.
///
/// No message repeats a value, because a missing line end can put an info_hash there.
public record TeamFields(
    @Nullable String name, @Nullable Long bytesPerSecond, @Nullable Integer maxLinks) {

  public static final TeamFields NONE = new TeamFields(null, null, null);
  public static final int MAX_NAME_LENGTH = 40;

  /// Any number of blanks, also the invisible ones that come with pasted text.
  public static final String BLANKS = "[\\s\\h\\p{Cf}]*+";

  private static final String WORD_END = "(?![^\\s\\h\\p{Cf}])";

  /// The text behind the key of a field. The value is in the group `quoted` or `word`.
  public static final String VALUE =
      "%s=%1$s(?:(?<quote>[\"'])(?<quoted>.*?)\\k<quote>%s|(?<word>(?!#)[^\\s\\h\\p{Cf}]*+|))"
          .formatted(BLANKS, WORD_END);

  private static final Pattern FIELD =
      Pattern.compile(BLANKS + "(?<key>[^\\s\\h\\p{Cf}=#]++)" + VALUE, Pattern.DOTALL);
  private static final Pattern END = Pattern.compile(BLANKS + "(?=#|\\z)");

  /// A number, blanks, and a word that is not the key of the next field.
  private static final Pattern NUMBER_AND_UNIT =
      Pattern.compile(
          "(?<number>[0-9.,]++)%s(?<unit>[A-Za-z][^\\s\\h\\p{Cf}=]*+)%s(?!%1$s=)"
              .formatted(BLANKS, WORD_END));

  /// With any sign, fraction and unit.
  private static final Pattern ZERO = Pattern.compile("[-+]?[.,]?0[0.,]*+\\D*+");

  /// A key that cannot be a part of an info_hash.
  private static final Pattern SHOWN_KEY = Pattern.compile("(?![a-f]+$|.*[a-f]{5})[a-z_-]{1,24}");

  private static final Pattern HEX_DIGITS = Pattern.compile("(?:\\p{XDigit}[: ]?){16}");

  /// The name in status and metrics for all bridge CAs without a name.
  private static final Pattern RESERVED = Pattern.compile("other|ca-[0-9a-f]{10}");

  /// The traces of a wrong quote or separator.
  private static final Pattern MISTYPED =
      Pattern.compile("[\"=]|^[\\h'#\\p{Pi}\\p{Pf}„‚]|[\\h,;]$");

  /// @param comment the rest of the text from its `#` on, or empty
  public record Parsed(TeamFields fields, String comment) {}

  /// Reads fields up to a comment.
  public static Parsed parse(String text) throws BadValueException {
    TeamFields fields = NONE;
    Matcher field = FIELD.matcher(text);
    Matcher amount = NUMBER_AND_UNIT.matcher(text);
    Matcher end = END.matcher(text);
    for (int number = 1, at = 0; !end.region(at, text.length()).lookingAt(); number++) {
      if (!field.region(at, text.length()).lookingAt()) {
        throw new BadValueException(
            "field %d is not KEY=VALUE: put a value with blanks in quotes, and # before a comment"
                .formatted(number));
      }
      String key = field.group("key").toLowerCase(Locale.ROOT);
      String value = valueOf(field);
      at = field.end();
      if (!key.equals("name")
          && field.group("word") != null
          && amount.region(field.start("word"), text.length()).lookingAt()) {
        value = amount.group("number") + amount.group("unit");
        at = amount.end();
      }
      fields = fields.and(of(key, value, number));
    }
    return new Parsed(fields, text.substring(end.end()));
  }

  /// The value in a match of [#VALUE].
  public static String valueOf(Matcher match) {
    return match.group(match.group("quote") == null ? "word" : "quoted");
  }

  private static TeamFields of(String key, String value, int number) throws BadValueException {
    if (key.equals("name")) {
      return named(value);
    }
    try {
      if (key.equals(RelayOptions.BYTE_RATE.key())) {
        return new TeamFields(null, limit(ValueType.BYTE_RATE, value).orElse(0L), null);
      }
      if (key.equals(RelayOptions.MAX_LINKS.key())) {
        return new TeamFields(null, null, limit(RelayOptions.MAX_LINKS.type(), value).orElse(0));
      }
    } catch (BadValueException e) {
      throw new BadValueException(key + ": " + e.advice());
    }
    throw new BadValueException(
        "field %s is unknown: write name, byte-rate or max-links"
            .formatted(SHOWN_KEY.matcher(key).matches() ? key : number));
  }

  /// Only `off` lifts a limit, because people write 0 to allow nothing.
  ///
  /// @return empty for `off`
  private static <T> Optional<T> limit(ValueType<T> type, String value) throws BadValueException {
    if (ZERO.matcher(value).matches()) {
      throw new BadValueException(
          "0 is not allowed. To suspend the team, put # in front of its lines. To lift the limit,"
              + " write off");
    }
    return type.optional().parse(value);
  }

  /// Only a name.
  public static TeamFields named(String typed) throws BadValueException {
    String name = Normalizer.normalize(typed, Normalizer.Form.NFC);
    if (looksLikeHash(name)) {
      throw new BadValueException(
          "name has 16 hex digits in a row, like an info_hash: add the missing line end, or choose"
              + " another name");
    }
    if (name.isEmpty() || name.codePointCount(0, name.length()) > MAX_NAME_LENGTH) {
      throw new BadValueException("name needs 1 to %d characters".formatted(MAX_NAME_LENGTH));
    }
    if (!name.codePoints().allMatch(c -> c != TextEncoding.UNKNOWN && Quoted.isPrintable(c))) {
      throw new BadValueException("name has an invisible character, or is not UTF-8");
    }
    if (MISTYPED.matcher(name).find()) {
      throw new BadValueException(
          "name has a stray quote, blank or separator: write name=shop or name=\"Team Blue\", and"
              + " a blank before the next field");
    }
    if (RESERVED.matcher(name).matches()) {
      throw new BadValueException(
          "name is reserved: other and ca-… stand for bridge CAs without a name. Choose another");
    }
    return new TeamFields(name, null, null);
  }

  public static boolean looksLikeHash(String text) {
    return HEX_DIGITS.matcher(text).find();
  }

  /// The fields of both.
  ///
  /// @throws BadValueException if they have different values for a field
  public TeamFields and(TeamFields other) throws BadValueException {
    requireEqual("name", name, other.name);
    requireEqual(RelayOptions.BYTE_RATE.key(), bytesPerSecond, other.bytesPerSecond);
    requireEqual(RelayOptions.MAX_LINKS.key(), maxLinks, other.maxLinks);
    return orElse(other);
  }

  private static void requireEqual(String key, @Nullable Object one, @Nullable Object other)
      throws BadValueException {
    if (one != null && other != null && !one.equals(other)) {
      throw new BadValueException(key + " has another value earlier for this team: remove one");
    }
  }

  /// These fields, and those of `other` that are not given here.
  public TeamFields orElse(TeamFields other) {
    return new TeamFields(
        name == null ? other.name : name,
        bytesPerSecond == null ? other.bytesPerSecond : bytesPerSecond,
        maxLinks == null ? other.maxLinks : maxLinks);
  }
}
