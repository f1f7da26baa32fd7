package org.beaconrelay.app.values;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Guesses what somebody has meant by an address in the form of another tool. Beacon only shows the
/// guess: a wrong one could expose a service.
final class AddressHints {
  private static final String HOST = "([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}\\])";
  private static final String PORT = "(\\d{1,5})";

  /// @param toConnect the replacement for an address to connect to
  /// @param toListen the same for one to listen on
  private record Form(Pattern pattern, String toConnect, String toListen) {
    Form(String pattern, String meant) {
      this(pattern, meant, meant);
    }

    Form(String pattern, String toConnect, String toListen) {
      this(
          Pattern.compile(
              pattern.replace("HOST", HOST).replace("PORT", PORT), Pattern.CASE_INSENSITIVE),
          toConnect,
          toListen);
    }
  }

  private static final List<Form> FORMS =
      List.of(
          new Form(":?PORT", "127.0.0.1:$1"),
          new Form("[a-z][\\w+:]*://(?:[^/]*@)?HOST:PORT(?:[/?].*)?", "$1:$2"),
          new Form("(?:https|wss)://HOST(?:/.*)?", "$1:443"),
          new Form("(?:http|ws)://HOST(?:/.*)?", "$1:80"),
          new Form("(?:tcp[46]?:|\\w+@)HOST:PORT", "$1:$2"), // socat, HAProxy and ssh
          new Form("HOST(?::| +)PORT(?:/tcp|/)?", "$1:$2"),
          new Form("(?:R:)?PORT:HOST:PORT", "$2:$3", "127.0.0.1:$1"), // ssh -L and chisel
          new Form("(?:R:)?HOST:PORT:HOST:PORT", "$3:$4", "$1:$2"),
          new Form("HOST:PORT:PORT", "$1:$2")); // docker -p

  private static final Pattern UDP = Pattern.compile("(?i)udp[46]?:.*:.*|.*/udp");
  private static final Pattern PORT_RANGE = Pattern.compile(".*:\\d{1,5}-\\d{1,5}");

  private AddressHints() {}

  /// Replaces the advice for a text that was refused, if it has a known form.
  ///
  /// @param format puts the guess into the whole value, such as `vault=%s`
  static BadValueException improve(
      BadValueException refusal, String text, boolean listens, String format) {
    if (UDP.matcher(text).matches()) {
      return new BadValueException("Beacon carries no UDP: write HOST:PORT of a TCP service");
    }
    if (PORT_RANGE.matcher(text).matches()) {
      return new BadValueException("write HOST:PORT with one port, not a range");
    }
    for (Form form : FORMS) {
      Matcher found = form.pattern.matcher(text);
      if (found.matches()) {
        StringBuilder meant = new StringBuilder();
        found.appendReplacement(meant, listens ? form.toListen : form.toConnect);
        if (!text.contentEquals(meant) && HostPorts.isValid(meant.toString())) {
          return new BadValueException(
              "write HOST:PORT%s, probably %s"
                  .formatted(
                      listens ? " (0.0.0.0 lets other hosts in)" : "", format.formatted(meant)));
        }
      }
    }
    return refusal;
  }
}
