package org.beaconrelay.app.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Any head is refused or parsed. A parsed one has no body and no second Host, and survives being
/// written and parsed again.
public final class RequestFuzz {
  private RequestFuzz() {}

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    String head = new String(input, StandardCharsets.ISO_8859_1) + "\r\n";
    AdminRequest request;
    try {
      request = AdminRequest.parse(head);
    } catch (BadRequestException _) {
      return;
    }
    // As a lenient proxy reads it, which ends a line at either character.
    List<String> fields = head.toLowerCase(Locale.ROOT).lines().skip(1).toList();
    String host = request.host();
    assertThat(fields)
        .noneMatch(
            field -> field.matches("(?s)transfer-encoding\\s*:.*|content-length\\s*:.*[1-9].*"));
    assertThat(fields)
        .filteredOn(field -> field.matches("(?s)\\s*host\\s*:.*"))
        .hasSize(host == null ? 0 : 1);
    assertThat(request.path()).matches("/[!-~&&[^?]]*");
    if (host != null && request.isForLoopback()) { // no name that a stranger can own
      assertThat(host).matches("(?i)(localhost|[\\d.]+|\\[::1])[:\\d]*");
    }
    String again =
        "%s %s HTTP/1.%d\r\n%s"
            .formatted(
                request.isHead() ? "HEAD" : "GET",
                request.path() + (request.query().isEmpty() ? "" : "?" + request.query()),
                request.isHttp10() ? 0 : 1,
                host == null ? "" : "Host: " + host + "\r\n");
    assertThat(AdminRequest.parse(again)).isEqualTo(request);
  }

  static List<byte[]> seeds() {
    return Stream.of(
            "GET /metrics?a=b HTTP/1.1\r\nHost: 127.0.0.1:9443\r\nAccept: */*",
            "HEAD / HTTP/1.0",
            "GET / HTTP/1.1\r\nhost:\t[::1] \r\nContent-Length: 0",
            "GET / HTTP/1.1\r\nHost: localhost\r\nHost: example.com",
            "GET / HTTP/1.1\r\nHost: example.com\r\nTransfer-Encoding: chunked",
            "POST / HTTP/2.0")
        .map(head -> head.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }
}
