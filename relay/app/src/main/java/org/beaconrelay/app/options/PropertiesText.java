package org.beaconrelay.app.options;

import static org.beaconrelay.base.text.TypedText.isBlank;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A parser of properties files. It reads them as [java.util.Properties] does, with three
/// additions:
///
/// - A backslash in front of a letter or digit stays, unless it starts an escape: `CORP\jane`.
/// - `#` behind a blank starts a comment, unless the value is in quotes or has `\#`.
/// - A line may begin with `export`, as in a shell script.
public final class PropertiesText {
  /// A line with a value.
  ///
  /// @param line its number, from 1
  /// @param comment the text behind the value, with its `#`; empty if nothing does
  /// @param hasOddEscape whether a backslash may have been meant as itself, but starts an escape
  public record Entry(int line, String key, String value, String comment, boolean hasOddEscape) {}

  /// The characters that [java.util.Properties#store] writes with a backslash, and quotes.
  private static final String USUALLY_ESCAPED = "\\ :=#!\"'";

  private static final Pattern CODE_UNIT = Pattern.compile("[0-9A-Fa-f]{4}");

  private final String text;
  private final List<Entry> entries = new ArrayList<>();
  private int at;
  private int line = 1;
  private int endOfEscape;
  private boolean hasOddEscape;

  private PropertiesText(String text) {
    // Two line ends, so that a character follows every backslash, and another one an escape.
    this.text = text.replaceAll("\r\n?", "\n") + "\n\n";
  }

  public static List<Entry> read(String text) {
    PropertiesText reader = new PropertiesText(text);
    while (reader.at < reader.text.length()) {
      reader.readLine();
    }
    return reader.entries;
  }

  private char peek() {
    return text.charAt(at);
  }

  /// Also skips a backslash at the end of a line, which continues on the next one.
  private void skipBlanks() {
    while (true) {
      if (peek() == '\\' && text.charAt(at + 1) == '\n') {
        line++;
        at += 2;
      } else if (peek() != '\n' && isBlank(peek())) {
        at++;
      } else {
        return;
      }
    }
  }

  private String restOfLine() {
    return text.substring(at, text.indexOf('\n', at));
  }

  private void readLine() {
    skipBlanks();
    if (peek() != '#' && peek() != '!' && peek() != '\n') {
      readEntry();
    }
    at += restOfLine().length() + 1;
    line++;
  }

  private void readEntry() {
    int first = line;
    hasOddEscape = false;
    String key = key();
    skipBlanks();
    if (key.equals("export") && !isSeparator(peek())) {
      key = key();
      skipBlanks();
    }
    if (isSeparator(peek())) {
      at++;
      skipBlanks();
    }
    entries.add(new Entry(first, key, value(), restOfLine(), hasOddEscape));
  }

  private static boolean isSeparator(char character) {
    return character == '=' || character == ':';
  }

  private String key() {
    StringBuilder key = new StringBuilder();
    while (!isBlank(peek()) && !isSeparator(peek())) {
      take(key);
    }
    return key.toString();
  }

  private String value() {
    StringBuilder value = new StringBuilder();
    while (peek() != '\n' && !isComment(value)) {
      take(value);
    }
    return value.toString();
  }

  /// @param value the text in front of it
  private boolean isComment(StringBuilder value) {
    return peek() == '#' && at != endOfEscape && isBlank(text.charAt(at - 1)) && !isInQuotes(value);
  }

  private static boolean isInQuotes(StringBuilder value) {
    int last = value.length() - 1;
    while (last > 0 && Character.isWhitespace(value.charAt(last))) {
      last--;
    }
    boolean isOpened = last >= 0 && (value.charAt(0) == '"' || value.charAt(0) == '\'');
    return isOpened && (last == 0 || value.charAt(last) != value.charAt(0));
  }

  /// Takes one character, which may be written as an escape, or nothing at the end of a line that
  /// continues.
  private void take(StringBuilder target) {
    if (peek() == '\\') {
      takeEscape(target);
      endOfEscape = at;
    } else {
      target.append(peek());
      at++;
    }
  }

  private void takeEscape(StringBuilder target) {
    char escaped = text.charAt(at + 1);
    at += 2;
    switch (escaped) {
      case '\n' -> {
        line++;
        skipBlanks();
      }
      case 't' -> takeOdd(target, '\t');
      case 'n' -> takeOdd(target, '\n');
      case 'r' -> takeOdd(target, '\r');
      case 'f' -> takeOdd(target, '\f');
      default -> {
        if (escaped == 'u' && CODE_UNIT.matcher(text).region(at, text.length()).lookingAt()) {
          takeOdd(target, (char) Integer.parseInt(text, at, at + 4, 16));
          at += 4;
        } else if (Character.isLetterOrDigit(escaped)) {
          target.append('\\').append(escaped);
        } else {
          target.append(escaped);
          hasOddEscape |= USUALLY_ESCAPED.indexOf(escaped) < 0;
        }
      }
    }
  }

  private void takeOdd(StringBuilder target, char meaning) {
    target.append(meaning);
    hasOddEscape = true;
  }
}
