package org.beaconrelay.app.admin.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.testing.CapturedLog;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The admin port with normal and with hostile clients.
@Timeout(120)
@ExtendWith(Seeded.class)
@Tag("slow")
final class AdminPortIT {
  private static final int LARGE_LINES = 1_000_000;
  private static final String LINE = "one line of many\n";

  private final List<Socket> sockets = new ArrayList<>();
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger closed = new AtomicInteger();
  private AdminPort port;

  @BeforeEach
  void start() throws IOException {
    port = AdminPort.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false);
    port.start(this::answer);
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    port.close();
  }

  private Response stream(Response.Writer writer) {
    opened.incrementAndGet();
    return Response.stream("text/plain", writer, closed::incrementAndGet);
  }

  private Response answer(AdminRequest request) {
    return switch (request.path()) {
      case "/small", "/readyz" -> Response.text(200, "small").with("X-Other", "1");
      case "/large" -> stream(AdminPortIT::writeLarge);
      case "/half" ->
          stream(
              out -> {
                out.write(LINE.repeat(10_000).getBytes(UTF_8)); // more than the port buffers
                throw new IOException("the rest is not available");
              });
      case "/bug" -> throw new IllegalStateException("a defect");
      default -> Response.text(404, "not found");
    };
  }

  private static void writeLarge(OutputStream out) throws IOException {
    byte[] line = LINE.getBytes(UTF_8);
    for (int i = 0; i < LARGE_LINES; i++) {
      out.write(line);
    }
  }

  // ---- normal clients

  private HttpResponse<String> send(String method, String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.address().getPort() + path))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void answersGetAndHead() throws Exception {
    HttpResponse<String> response = send("GET", "/small");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEqualTo("small\n");
    assertThat(response.headers().firstValue("X-Other")).hasValue("1");
    assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");

    HttpResponse<String> head = send("HEAD", "/small");
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.headers().firstValue("Content-Length")).hasValue("6");
    for (String path : List.of("/small", "/large")) { // HttpClient would not read a body
      assertThat(exchange("HEAD " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n"))
          .matches("HTTP/1.1 200 OK\r\n(.+\r\n)+\r\n");
    }
    assertThat(send("GET", "/none").statusCode()).isEqualTo(404);
  }

  @Test
  void answersBehindAProxyHeader() throws Exception {
    String version2 = "\r\n\r\n\0\r\nQUIT\n \0\0\0";
    for (String header : List.of("PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n", version2)) {
      assertThat(exchange(header + "GET /readyz HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200 ");
      assertThat(exchange(header + "GET /small HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 403 ");
      assertThat(exchange(header + header + "GET /small HTTP/1.0\r\n\r\n"))
          .startsWith("HTTP/1.1 400 ");
    }
    assertThat(exchange("PUT /small HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 405 ");
  }

  @Test
  void rejectsOtherMethods() throws Exception {
    HttpResponse<String> response = send("DELETE", "/small");
    assertThat(response.statusCode()).isEqualTo(405);
    assertThat(response.headers().firstValue("Allow")).hasValue("GET, HEAD");
  }

  @Test
  void sendsLargeResponses() throws Exception {
    assertThat(send("GET", "/large").body()).isEqualTo(LINE.repeat(LARGE_LINES));
    assertThat(exchange("GET /large HTTP/1.0\r\n\r\n").split("\r\n\r\n", 2)[1])
        .isEqualTo(LINE.repeat(LARGE_LINES));
  }

  /// Without the final chunk, the client detects that the body is truncated.
  @Test
  void doesNotFinishAFailedResponse() throws Exception {
    assertThat(exchange("GET /half HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .contains("Transfer-Encoding: chunked\r\n", LINE)
        .doesNotContain("\r\n0\r\n");
  }

  /// HTTP/1.0, which nginx speaks to its upstreams, has no chunks: a normal close ends the body.
  @Test
  void resetsAfterAFailedResponseWithoutChunks() throws Exception {
    Socket client = connect();
    client.getOutputStream().write("GET /half HTTP/1.0\r\n\r\n".getBytes(UTF_8));
    assertThatThrownBy(client.getInputStream()::readAllBytes).isInstanceOf(SocketException.class);
  }

  /// Even if the client requests only the header, or disconnects.
  @Test
  void releasesTheResourcesOfEveryResponse() throws Exception {
    send("HEAD", "/large");
    send("GET", "/large");
    exchange("GET /half HTTP/1.1\r\nHost: localhost\r\n\r\n");
    Socket client = connect();
    client.getOutputStream().write("GET /large HTTP/1.0\r\n\r\n".getBytes(UTF_8));
    assertThat(client.getInputStream().read()).isEqualTo('H');
    client.close();
    assertThat(opened).hasValue(4);
    Patience.until(
        Duration.ofSeconds(20), "all responses have been closed", () -> closed.get() == 4);
  }

  @Test
  void survivesAnExceptionInAPage() throws Exception {
    try (CapturedLog log = new CapturedLog(AdminConnection.class)) {
      assertThat(send("GET", "/bug").statusCode()).isEqualTo(500);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .startsWith("SEVERE admin port: a page failed")
          .endsWith("IllegalStateException: a defect");
    }
    assertThat(send("GET", "/small").statusCode()).isEqualTo(200);
  }

  // ---- hostile clients

  private Socket connect() throws IOException {
    Socket socket = new Socket(port.address().getAddress(), port.address().getPort());
    sockets.add(socket);
    return socket;
  }

  /// Sends a text and returns the whole response.
  private String exchange(String text) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  private void assertAnswers() throws IOException {
    assertThat(exchange("GET /small HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .startsWith("HTTP/1.1 200 OK\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /small HTTP/1.1\r\nHost: rebound.example\r\n\r\n",
        "GET /none HTTP/1.1\r\nHost: rebound.example:9443\r\n\r\n"
      })
  void rejectsDnsRebinding(String request) throws IOException {
    assertThat(exchange(request)).startsWith("HTTP/1.1 421 ").doesNotContain("small");
  }

  @Test
  void acceptsARequestByteByByte() throws IOException {
    try (Socket socket = connect()) {
      socket.setTcpNoDelay(true);
      for (byte one : "GET /small HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(ISO_8859_1)) {
        socket.getOutputStream().write(one);
        socket.getOutputStream().flush();
      }
      assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
          .endsWith("\r\n\r\nsmall\n");
    }
  }

  @Test
  void limitsTheSizeOfARequest() throws IOException {
    String field = "X-Long: " + "x".repeat(100) + "\r\n";
    assertThat(exchange("GET /small HTTP/1.1\r\nHost: localhost\r\n" + field.repeat(100) + "\r\n"))
        .startsWith("HTTP/1.1 431 ");
    assertThat(exchange("G".repeat(AdminConnection.MAX_HEAD_BYTES))).startsWith("HTTP/1.1 431 ");
    assertThat(exchange("GET /small HTTP/1.1\r\nHost: localhost\r\n\r\n" + "x".repeat(10_000)))
        .startsWith("HTTP/1.1 200 ")
        .endsWith("small\n");
  }

  @Test
  void survivesPortChecks() throws IOException {
    for (int i = 0; i < 3 * AdminPort.MAX_CONNECTIONS; i++) {
      connect().close();
    }
    assertAnswers();
  }

  /// The port closes the connection after a timeout, without a response.
  @ParameterizedTest
  @ValueSource(strings = {"", "GET /small HTTP/1.1\r\nHost: loc"})
  void closesStalledRequests(String request) throws IOException {
    assertThat(exchange(request)).isEmpty();
  }

  @Test
  void answersWhileManyClientsSendNothing() throws IOException {
    for (int i = 0; i < 10 * AdminPort.MAX_CONNECTIONS; i++) {
      connect().getOutputStream().write('G');
    }
    assertAnswers();
  }

  @Test
  void answersWhileManyClientsDoNotRead() throws IOException {
    for (int i = 0; i < 3 * AdminPort.MAX_CONNECTIONS; i++) {
      connect()
          .getOutputStream()
          .write("GET /large HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(ISO_8859_1));
    }
    assertAnswers();
  }

  @Test
  void survivesRandomBytes(Random random) throws IOException {
    for (int i = 0; i < 300; i++) {
      byte[] noise = new byte[random.nextInt(200)];
      random.nextBytes(noise);
      try (Socket socket = connect()) {
        socket.getOutputStream().write(noise);
        if (random.nextBoolean()) {
          socket.setSoLinger(true, 0);
        }
      } catch (SocketException e) {
        assertThat(e)
            .as("the port has closed the connection")
            .hasMessageMatching("Broken pipe|Connection reset");
      }
    }
    assertAnswers();
  }
}
