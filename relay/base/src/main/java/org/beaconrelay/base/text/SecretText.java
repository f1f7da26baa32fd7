package org.beaconrelay.base.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognises secrets of a known form: PEM, invitations, tokens and URLs with a login. People paste
/// them in the wrong place, and messages quote wrong values. Use it only for output.
public final class SecretText {
  private static final String HIDDEN = "***";

  /// Line ends of PEM as they are typed, and as JSON and [Quoted] write them.
  private static final String BREAK = "(?:\\s|\\\\[nr]|\\\\u\\{[ad]}){0,20}";

  private static final Pattern WITHOUT_LOGIN =
      Pattern.compile(
          String.join(
              "|",
              // An invitation, also one that a mail program has wrapped.
              "(?<=beacon1_|beaconjoin1_)[\\w-][\\w\\r\\n-]*(?<![\\r\\n])",
              // A block of PEM, also without its end. Its first line alone is in advice.
              "(?<=[A-Z0-9]-----)(?=%s(?:[\\w+/]{16}|Proc-Type))(?s:.*?)(?=-----END|\\z)"
                  .formatted(BREAK),
              // Tokens of Vault and OpenBao: service, batch and recovery.
              "(?<![\\w.-])(?:hv[sbr]\\.[\\w-]{20}|[sbr]\\.[A-Za-z0-9]{24})[\\w.-]*",
              // A JWT: its header begins with {".
              "(?i:eyJ)[\\w-]{8,200}\\.[\\w-]+\\.[\\w-]*"));

  /// User and password of a URL, except in advice. A path has lost one slash.
  private static final String LOGIN = "(?<=\\w:/)(?!/?USER:)/?[^\\s/:]{0,200}:\\S{1,200}(?=@)";

  private static final Pattern WITH_LOGIN = Pattern.compile(WITHOUT_LOGIN.pattern() + "|" + LOGIN);

  private SecretText() {}

  /// Whether a text has a secret.
  public static boolean isIn(String text) {
    return secretsIn(text).find();
  }

  /// A text with `***` in place of each secret.
  public static String hide(String text) {
    return secretsIn(text).replaceAll(HIDDEN);
  }

  /// The search for a login reads up to 400 characters behind each `:/`, and needs an `@` there.
  private static Matcher secretsIn(String text) {
    return (text.contains("@") ? WITH_LOGIN : WITHOUT_LOGIN).matcher(text);
  }
}
