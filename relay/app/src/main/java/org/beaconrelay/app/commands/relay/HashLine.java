package org.beaconrelay.app.commands.relay;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.app.options.TeamFields;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Pins;
import org.beaconrelay.base.text.TypedText;
import org.beaconrelay.protocol.InfoHash;
import org.jspecify.annotations.Nullable;

/// A line of a [HashFile]: an info_hash as [Pins] reads it, [TeamFields], and a comment.
///
/// A comment that begins with `name=` gives the name if no field does. Other comments were not
/// written to be shown. A mistake in a comment only gets a warning, so that it locks nobody out.
///
/// @param commentName null if the line has a field `name`
/// @param fault the fault of a field, or null. A line with a fault has no fields
record HashLine(
    int number,
    InfoHash hash,
    TeamFields fields,
    @Nullable String commentName,
    @Nullable String fault) {

  private static final Pattern HASH_BEFORE_FIELDS =
      Pattern.compile(
          TeamFields.BLANKS + Pins.SYNTAX + "(?=[\\s\\h])(?=" + TeamFields.BLANKS + "[^#:\"'])");
  private static final Pattern NAME =
      Pattern.compile("(?is)#" + TeamFields.BLANKS + "name" + TeamFields.VALUE);
  private static final Pattern ANY_FIELD =
      Pattern.compile("(?i)\\b(?:name|byte-rate|max-links)\\h*+=");

  /// All in front of the comment, also if the fields cannot be read.
  private static final Pattern BEFORE_COMMENT =
      Pattern.compile("(?s)(?:=\\h*+(?:\"[^\"]*+\"|'[^']*+')|(?![\\s\\h]#).)*+");

  /// More hex digits than any name or number has: most of an info_hash.
  private static final Pattern SECOND_HASH =
      Pattern.compile("(?:\\p{XDigit}[: ]?){%d}".formatted(TeamFields.MAX_NAME_LENGTH + 1));

  /// @param warnings gets what is ignored
  /// @return null for an empty line or a comment
  /// @throws BadValueException unless the line has exactly one info_hash. The file may be damaged
  static @Nullable HashLine parse(String line, int number, Consumer<String> warnings)
      throws BadValueException {
    Matcher start = HASH_BEFORE_FIELDS.matcher(line);
    int end = start.lookingAt() ? start.end() : (line + "#").indexOf('#');
    String hex = TypedText.clean(line.substring(0, end));
    if (hex.isEmpty()) {
      return null;
    }
    InfoHash hash = hashOf(hex, number);
    try {
      TeamFields.Parsed rest = TeamFields.parse(line.substring(end));
      return new HashLine(number, hash, rest.fields(), commentName(rest, warnings), null);
    } catch (BadValueException e) {
      if (hasHash(line.substring(end))) {
        throw new BadValueException(
            "line %d has a second info_hash: add the missing line end".formatted(number));
      }
      return new HashLine(number, hash, TeamFields.NONE, null, e.advice());
    }
  }

  private static boolean hasHash(String fields) {
    Matcher beforeComment = BEFORE_COMMENT.matcher(fields);
    return beforeComment.lookingAt() && SECOND_HASH.matcher(beforeComment.group()).find();
  }

  private static InfoHash hashOf(String hex, int number) throws BadValueException {
    try {
      return InfoHash.ofHex(Pins.parse(hex));
    } catch (BadValueException _) {
      throw new BadValueException(
          "line %d is not an info_hash: write 64 hex digits, as beacon info-hash prints them"
              .formatted(number));
    }
  }

  private static @Nullable String commentName(TeamFields.Parsed line, Consumer<String> warnings) {
    TeamFields fields = line.fields();
    Matcher match = NAME.matcher(line.comment());
    if (fields.name() != null || !match.lookingAt()) {
      if (fields.equals(TeamFields.NONE) && ANY_FIELD.matcher(line.comment()).find()) {
        warnings.accept("a field in its comment has no effect. Write it before the #");
      }
      return null;
    }
    String typed = TeamFields.valueOf(match);
    String name = TeamFields.looksLikeHash(typed) ? typed : cut(typed);
    try {
      fields = TeamFields.named(name);
    } catch (BadValueException e) {
      warnings.accept("its comment has no effect: " + e.advice());
      return null;
    }
    String rest = TypedText.clean(line.comment().substring(match.end()));
    if (!name.equals(typed) || !(rest.isEmpty() || rest.startsWith("#"))) {
      warnings.accept(
          "the name ends at a blank or after %d characters, and the rest has no effect. Write fields before the #, and a name with blanks in quotes"
              .formatted(TeamFields.MAX_NAME_LENGTH));
    }
    return fields.name();
  }

  private static String cut(String name) {
    int length = Math.min(name.codePointCount(0, name.length()), TeamFields.MAX_NAME_LENGTH);
    return name.substring(0, name.offsetByCodePoints(0, length));
  }
}
