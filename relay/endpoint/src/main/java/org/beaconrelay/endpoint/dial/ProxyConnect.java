package org.beaconrelay.endpoint.dial;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.base.net.HostPort;

/// The CONNECT request to an HTTP proxy, and its answer (RFC 9110, section 9.3.6). The proxy gets
/// the name of the relay, so only the proxy has to resolve it.
record ProxyConnect(HttpProxy proxy, HostPort relay) {
  private static final int MAX_ANSWER_BYTES = 16 << 10;
  private static final ByteBuf END_OF_HEAD =
      Unpooled.unreleasableBuffer(Unpooled.copiedBuffer("\r\n\r\n", StandardCharsets.US_ASCII));
  private static final int SWITCHING_PROTOCOLS = 101; // final, and nobody has asked for it
  private static final Set<Integer> NO_CONNECTION = Set.of(502, 503, 504);
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([1-9][0-9]{2})\\b");
  private static final Pattern BASIC =
      Pattern.compile("(?im)^proxy-authenticate:(.*,)?\\s*basic\\b");

  byte[] request() {
    String login =
        proxy.credentials().isEmpty()
            ? ""
            : "Proxy-Authorization: Basic %s\r\n"
                .formatted(
                    Base64.getEncoder()
                        .encodeToString(proxy.credentials().getBytes(StandardCharsets.UTF_8)));
    return "CONNECT %s HTTP/1.1\r\nHost: %1$s\r\n%s\r\n"
        .formatted(relay, login)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /// Takes the complete answers out of `in`.
  ///
  /// @return whether the proxy has connected. The rest of `in` is from the relay then.
  boolean read(ByteBuf in) throws IOException {
    while (true) {
      int end = ByteBufUtil.indexOf(END_OF_HEAD, in);
      if (end < 0 && in.readableBytes() <= MAX_ANSWER_BYTES) {
        return false;
      }
      int length = Math.max(0, end - in.readerIndex());
      String head = in.toString(in.readerIndex(), length, StandardCharsets.ISO_8859_1);
      Matcher status = STATUS.matcher(head);
      if (!status.lookingAt()) {
        throw new IOException("%s is not an HTTP proxy".formatted(proxy));
      }
      in.skipBytes(length + END_OF_HEAD.readableBytes());
      int code = Integer.parseInt(status.group(1));
      if (code / 100 == 2) {
        return true;
      }
      if (code / 100 != 1 || code == SWITCHING_PROTOCOLS) { // otherwise the final answer follows
        String problem = "the proxy %s %s".formatted(proxy, refusal(code, head));
        throw NO_CONNECTION.contains(code)
            ? new BeyondProxyException(problem)
            : new IOException(problem);
      }
    }
  }

  private String refusal(int code, String head) {
    return switch (code) {
      case 407 -> {
        if (!BASIC.matcher(head).find()) {
          yield "wants a login of a kind that Beacon does not support (407). Ask its operator to"
              + " allow Basic authentication";
        }
        yield proxy.credentials().isEmpty()
            ? "wants a login (407). Set BEACON_PROXY=http://USER:PASSWORD@HOST:PORT"
            : "rejects this user and password (407)";
      }
      case 403, 405 ->
          "does not allow connections to %s (%d). Ask its operator to allow CONNECT to it"
              .formatted(relay, code);
      default ->
          NO_CONNECTION.contains(code)
              ? "cannot connect to %s (%d)".formatted(relay, code)
              : "answers with the HTTP status %d".formatted(code);
    };
  }

  /// The problem if the connection ends before the answer.
  IOException closed() {
    return new EOFException("the proxy %s closed the connection".formatted(proxy));
  }
}
