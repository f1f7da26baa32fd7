package org.beaconrelay.endpoint.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Text as people type and paste it.
public final class TypedText {
  /// Characters that no editor shows, and that come with copied text: a space without width, marks
  /// of direction, a byte order mark.
  private static final String INVISIBLE = "\u200B\u200E\u200F\u202A\u2060\uFEFF";

  /// The lookahead leaves a list of quoted values alone.
  private static final Pattern QUOTED =
      Pattern.compile("(?s)([\"'])(?!.*\\1\\s*,\\s*\\1)(.*)\\1|[“„”‘‚’«](.*)[“”‘’»]");

  private TypedText() {}

  /// Whether a character looks like nothing: also a no-break space, which some keyboards type.
  public static boolean isBlank(char character) {
    return Character.isWhitespace(character)
        || Character.isSpaceChar(character)
        || INVISIBLE.indexOf(character) >= 0;
  }

  /// Removes surrounding blanks, and then quotes. No shell does that for `docker run --env-file` or
  /// for the file of `--config`.
  public static String clean(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isBlank(text.charAt(start))) {
      start++;
    }
    while (start < end && isBlank(text.charAt(end - 1))) {
      end--;
    }
    String stripped = text.substring(start, end);
    Matcher quoted = QUOTED.matcher(stripped);
    if (!quoted.matches()) {
      return stripped;
    }
    return quoted.group(1) == null ? quoted.group(3) : quoted.group(2);
  }
}
