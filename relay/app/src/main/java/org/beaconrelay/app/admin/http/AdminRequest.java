package org.beaconrelay.app.admin.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The parts of an HTTP request that the admin port uses, parsed strictly (RFC 9112). Requests have
/// no body.
///
/// @param isHead whether the method is HEAD
/// @param path without the query
/// @param query the text after the `?`; may be empty
/// @param host the Host header; null if there is none
/// @param isHttp10 whether the client uses HTTP/1.0, which has no chunked encoding
public record AdminRequest(
    boolean isHead, String path, String query, @Nullable String host, boolean isHttp10) {
  private static final Pattern LINE =
      Pattern.compile("([!-~]{1,32}) ([!-~]{1,1024}) HTTP/([0-9])\\.([0-9])");

  /// Possessive quantifiers (`*+`) prevent backtracking: without them, a malformed field with
  /// thousands of blanks would take quadratic time.
  static final Pattern FIELD =
      Pattern.compile("([!#$%&'*+.^_`|~0-9A-Za-z-]+):[ \\t]*+([\\t -~\\x80-\\xff]*+)");

  /// Any port, because a tunnel may forward from another one.
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127(\\.[0-9]{1,3}){3}|\\[::1\\])(:[0-9]{0,5})?");

  /// Whether a port on loopback may answer.
  ///
  /// Such a port is protected from other machines, but not from web pages in a local browser: a
  /// page can let its own host name resolve to 127.0.0.1 and then read the responses (DNS
  /// rebinding). The browser still sends the name of the page as Host. Requests without Host do not
  /// come from a browser.
  boolean isForLoopback() {
    return host == null || LOOPBACK.matcher(host).matches();
  }

  /// Parses the request line and the header fields.
  ///
  /// @param head all lines with their line ends, without the empty line
  static AdminRequest parse(String head) throws BadRequestException {
    String[] lines = head.split("\r\n", -1);
    Matcher line = LINE.matcher(lines[0]);
    if (!line.matches()) {
      throw new BadRequestException(400, "not an HTTP request");
    }
    if (!line.group(3).equals("1")) {
      throw new BadRequestException(505, "unsupported HTTP version: use HTTP/1.1");
    }
    String method = line.group(1);
    if (!method.equals("GET") && !method.equals("HEAD")) {
      throw new BadRequestException(405, "method not allowed: use GET or HEAD");
    }
    String target = line.group(2);
    if (!target.startsWith("/")) {
      throw new BadRequestException(400, "the request target must start with a slash");
    }
    boolean isHttp10 = line.group(4).equals("0");
    String host = null;
    for (int i = 1; i < lines.length - 1; i++) {
      Matcher field = FIELD.matcher(lines[i]);
      if (!field.matches()) {
        throw new BadRequestException(400, "malformed header field");
      }
      String name = field.group(1);
      String value = field.group(2).strip();
      if (name.equalsIgnoreCase("Host")) {
        if (host != null) {
          throw new BadRequestException(400, "more than one Host header");
        }
        host = value;
      } else if (name.equalsIgnoreCase("Transfer-Encoding")
          || (name.equalsIgnoreCase("Content-Length") && !value.equals("0"))) {
        throw new BadRequestException(400, "a request must not have a body");
      }
    }
    if (host == null && !isHttp10) {
      throw new BadRequestException(400, "no Host header");
    }
    String[] parts = target.split("\\?", 2);
    return new AdminRequest(
        method.equals("HEAD"), parts[0], parts.length > 1 ? parts[1] : "", host, isHttp10);
  }
}
