package org.beaconrelay.app.admin.status;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.app.admin.http.AdminRequest;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.base.text.JsonValue;
import org.junit.jupiter.api.Test;

final class DisclosurePageTest {
  private final AtomicInteger unwritten = new AtomicInteger();

  /// Three links are closed while the page collects links.
  private final DisclosurePage page =
      new DisclosurePage(
          (atMost, consumer) -> unwritten.addAndGet(3), unwritten::get, Duration.ofMillis(1));

  @Test
  void showsTheNumberOfUnwrittenRecords() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Response response = page.answer()) {
      response.send(new AdminRequest(false, "/disclose", "", null, true), out);
    }
    assertThat(out.toString(US_ASCII)).endsWith("\",\"links\":[\n],\"unwritten_records\":3}\n");
  }

  @Test
  void writesEachRowBeforeItReadsTheNext() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    DisclosurePage.Held held =
        (data, atMost, rows) -> {
          for (int i = 0; i < 2; i++) {
            rows.accept(Map.of("name", "é" + i));
            assertThat(out.toString(US_ASCII)).endsWith("{\"name\":\"\\u00e9%d\"}\n".formatted(i));
          }
        };
    try (Response response = page.all(held)) {
      response.send(new AdminRequest(false, "/disclose", "all", null, true), out);
    }
    String body = out.toString(US_ASCII).split("\r\n\r\n", 2)[1];
    JsonValue json = JsonValue.orNull(body.getBytes(US_ASCII));
    assertThat(json.fields().keySet()).startsWith("at", "links", "unwritten_records");
    assertThat(HeldData.PRINTED)
        .allSatisfy(data -> assertThat(json.at("/" + data.key()).elements()).hasSize(2));
    assertThat(json.at("/not_printed").elements())
        .hasSize(HeldData.values().length - HeldData.PRINTED.size());
  }

  @Test
  void asksExcessClientsToRetry() throws Exception {
    List<Response> responses = new ArrayList<>();
    for (int i = 0; i < DisclosurePage.MAX_CLIENTS; i++) {
      responses.add(page.answer());
    }
    assertThat(responses).extracting(Response::status).containsOnly(200);
    try (Response more = page.answer()) {
      assertThat(more.status()).isEqualTo(503);
      assertThat(more.fields()).containsEntry("Retry-After", "5");
    }
    responses.getFirst().close();
    try (Response next = page.answer()) {
      assertThat(next.status()).isEqualTo(200);
    }
  }
}
