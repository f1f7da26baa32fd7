package org.beaconrelay.app.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AdminRequestTest {
  private static AdminRequest parse(String head) throws BadRequestException {
    return AdminRequest.parse(head.replace("|", "\r\n").replace("~", "\n").replace("%", "\0"));
  }

  @Test
  void acceptsRequestsOfToolsAndBrowsers() throws Exception {
    assertThat(parse("GET /metrics HTTP/1.1|Host: localhost:9443|Accept: */*|"))
        .isEqualTo(new AdminRequest(false, "/metrics", "", "localhost:9443", false));
    assertThat(parse("HEAD / HTTP/1.1|host:\t[::1] |User-Agent: \u00e9t\u00e9|"))
        .isEqualTo(new AdminRequest(true, "/", "", "[::1]", false));
    assertThat(parse("GET /disclose?x=1?2 HTTP/1.1|Host:|Content-Length: 0|"))
        .isEqualTo(new AdminRequest(false, "/disclose", "x=1?2", "", false));
    assertThat(parse("GET / HTTP/1.0|")).isEqualTo(new AdminRequest(false, "/", "", null, true));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '^',
      value = {
        "400, GET /",
        "400, GET / HTTP/1.1",
        "400, GET  / HTTP/1.1|Host: a|",
        "400, GET /% HTTP/1.1|Host: a|",
        "400, GET /a b HTTP/1.1|Host: a|",
        "400, GET http://localhost/ HTTP/1.1|Host: a|",
        "400, GET * HTTP/1.1|Host: a|",
        "400, GET / http/1.1|Host: a|",
        "400, GET / HTTP/1.1|",
        "400, GET / HTTP/1.1|Host: a|Host: a|",
        "400, GET / HTTP/1.1|Host: a|X : b|",
        "400, GET / HTTP/1.1|Host: a| folded|",
        "400, GET / HTTP/1.1|Host: a|no colon|",
        "400, GET / HTTP/1.1|Host: a%|",
        "400, GET / HTTP/1.1|Host: a|X: b~Y: c|",
        "400, GET / HTTP/1.1|Host: a|Content-Length: 5|",
        "400, GET / HTTP/1.1|Host: a|Transfer-Encoding: chunked|",
        "405, POST / HTTP/1.1|Host: a|",
        "405, get / HTTP/1.1|Host: a|",
        "505, GET / HTTP/2.0|Host: a|",
        "505, PRI * HTTP/2.0|"
      })
  void rejectsInvalidRequests(int status, String head) {
    assertThatExceptionOfType(BadRequestException.class)
        .isThrownBy(() -> parse(head))
        .satisfies(e -> assertThat(e.toResponse().status()).isEqualTo(status));
  }

  /// A malformed field with many blanks must not cause quadratic backtracking.
  @Test
  void parsesManyBlanksInLinearTime() {
    String blanks = " ".repeat(8_000);
    assertThatExceptionOfType(BadRequestException.class)
        .isThrownBy(() -> parse("GET / HTTP/1.1|Host: a|X:" + blanks + "%|"))
        .satisfies(e -> assertThat(e.toResponse().status()).isEqualTo(400));

    CountingText field = new CountingText("X:" + blanks + "\0");
    assertThat(AdminRequest.FIELD.matcher(field).matches()).isFalse();
    assertThat(field.reads).isLessThan(2L * field.length());
  }

  /// Counts how often its characters are read.
  private static final class CountingText implements CharSequence {
    private final String text;
    private long reads;

    CountingText(String text) {
      this.text = text;
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      reads++;
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  @Test
  void namesTheAllowedMethods() {
    assertThat(new BadRequestException(405, "no").toResponse().fields())
        .containsEntry("Allow", "GET, HEAD");
  }

  private static AdminRequest request(@Nullable String host) {
    return new AdminRequest(false, "/", "", host, false);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"localhost", "LOCALHOST:9443", "127.0.0.1", "127.1.2.3:80", "[::1]:9443", "[::1]"})
  void allowsLoopbackHosts(String host) {
    assertThat(request(host).isForLoopback()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "rebound.example",
        "localhost.rebound.example",
        "127.0.0.1.rebound.example:9443",
        "rebound.example:127.0.0.1",
        "10.0.0.1:9443",
        "[::2]",
        "localhost:9443@rebound.example"
      })
  void rejectsOtherHostsOnLoopback(String host) {
    assertThat(request(host).isForLoopback()).isFalse();
  }

  @Test
  void allowsRequestsWithoutHost() {
    assertThat(request(null).isForLoopback()).isTrue();
  }
}
