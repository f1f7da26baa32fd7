package org.beaconrelay.endpoint.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognises secrets by their form. People paste them in the wrong place, and messages quote wrong
/// values.
///
/// Use it only for output. There, a wrong guess costs a detail of a message, and no function.
public final class SecretText {
  private static final String HIDDEN = "***";

  /// Line ends of PEM as they are typed, and as JSON and [Quoted] write them.
  private static final String BREAK = "(?:\\s|\\\\[nr]|\\\\u\\{[ad]}){0,20}";

  private static final Pattern KNOWN =
      Pattern.compile(
          String.join(
              "|",
              // An invitation, also one that a mail program has wrapped.
              "(?<=beacon1_|beaconjoin1_)[\\w-][\\w\\r\\n-]*(?<![\\r\\n])",
              // A private key in PEM, also without its end. Its first line alone is in advice.
              "(?<=PRIVATE KEY-----)(?=%s(?:[\\w+/]{16}|Proc-Type))(?s:.*?)(?=-----END|\\z)"
                  .formatted(BREAK),
              // Tokens of Vault and OpenBao: service, batch and recovery.
              "(?<![\\w.-])(?:hv[sbr]\\.[\\w-]{20}|[sbr]\\.[A-Za-z0-9]{24})[\\w.-]*",
              // A JWT: its header begins with {".
              "(?i:eyJ)[\\w-]{8,200}\\.[\\w-]+\\.[\\w-]*",
              // User and password of a URL, except in advice. A path has lost one slash.
              "(?<=\\w:/)(?!/?USER:)/?[^\\s/:]{0,200}:\\S{1,200}(?=@)"));

  /// With all its lines, because the last one can be too short to look random.
  private static final Pattern BASE64 = Pattern.compile("[\\w+/-]{20}[\\w+/\\r\\n-]*(?<![\\r\\n])");

  /// Tokens have this form, but so do names and parts of paths.
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private SecretText() {}

  /// Whether a value that somebody has given has a secret, or is likely to be one.
  public static boolean isIn(String value) {
    return UUID.matcher(value).matches() || !hide(value).equals(value);
  }

  /// A text with `***` in place of each secret.
  public static String hide(String text) {
    return BASE64
        .matcher(KNOWN.matcher(text).replaceAll(HIDDEN))
        .replaceAll(run -> isRandom(run.group()) ? HIDDEN : Matcher.quoteReplacement(run.group()));
  }

  /// In random Base64, two of five characters are capitals, and as many begin a new word or number.
  /// Names and paths have longer words, and hexadecimal digits have only one case.
  private static boolean isRandom(String run) {
    long capitals = run.chars().filter(Character::isUpperCase).count();
    long small = run.chars().filter(Character::isLowerCase).count();
    int beginnings = 0;
    for (int i = 1; i < run.length(); i++) {
      char before = run.charAt(i - 1);
      char next = run.charAt(i);
      if (Character.isLetterOrDigit(before)
          && Character.isLetterOrDigit(next)
          && Character.getType(before) != Character.getType(next)
          && !(Character.isUpperCase(before) && Character.isLowerCase(next))) {
        beginnings++;
      }
    }
    return Math.min(capitals, small) * 6 >= run.length() && beginnings * 5 >= run.length();
  }
}
