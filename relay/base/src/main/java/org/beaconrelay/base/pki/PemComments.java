package org.beaconrelay.base.pki;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The rule for which blocks of a PEM file are read. As in OpenSSL, a block counts only if its
/// BEGIN starts a line. An escaped line end starts one too, but never ends a comment: nothing
/// behind a `#` is read.
final class PemComments {
  static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) [A-Z0-9 .]{1,64}-----");

  /// The characters that editors, YAML and jq put in front of a block: indentation, a byte order
  /// mark, quotes.
  private static final String FILLER = "[\\p{Z}\\p{Cc}\\p{Cf}\"',\\[]*+";

  private static final Pattern NO_TEXT = Pattern.compile(FILLER);
  private static final Pattern COMMENT = Pattern.compile(FILLER + "#++" + FILLER);

  /// A block that is not read.
  ///
  /// @param line from 1
  /// @param isComment whether only `#` stands before it. Other text can be an accident, such as
  ///   `cat` of a file without a last line end.
  record Skipped(int line, boolean isComment) {
    /// Has no text of the file, which can be a key.
    String cause() {
      return "the block in line %d %s"
          .formatted(
              line,
              isComment
                  ? "is commented out"
                  : "has text before its -----BEGIN. Begin a new line there");
    }
  }

  private PemComments() {}

  /// Removes BEGIN and END of each such block, which makes it text between blocks.
  ///
  /// @param listener is called once for each line in which such blocks begin
  static String remove(String text, Consumer<Skipped> listener) {
    StringBuilder rest = new StringBuilder();
    boolean isInSkippedBlock = false;
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      boolean isInComment = false;
      boolean skipsRestOfLine = false;
      int from = 0;
      for (Matcher found = BOUNDARY.matcher(line); found.find(); from = found.end()) {
        String before = line.substring(from, found.start());
        isInComment |= before.contains("#");
        boolean isBegin = found.group(1).equals("BEGIN");
        if (isBegin && !skipsRestOfLine && (isInComment || hasText(before))) {
          skipsRestOfLine = true;
          listener.accept(new Skipped(number, COMMENT.matcher(before).matches()));
        }
        isInSkippedBlock = isBegin ? skipsRestOfLine : isInSkippedBlock;
        rest.append(before).append(isInSkippedBlock ? "" : found.group());
        isInSkippedBlock &= isBegin;
      }
      rest.append(line, from, line.length()).append('\n');
    }
    return rest.toString();
  }

  /// @param before the text between a BEGIN and the last boundary, or the start of its line
  private static boolean hasText(String before) {
    int escapedLineEnd = before.lastIndexOf("\\n"); // as in JSON
    String sameLine = escapedLineEnd < 0 ? before : before.substring(escapedLineEnd + 2);
    return !NO_TEXT.matcher(sameLine).matches();
  }
}
