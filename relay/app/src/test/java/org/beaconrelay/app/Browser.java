package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Tools;
import org.jspecify.annotations.Nullable;

/// A page in Chromium without a window, controlled through the DevTools protocol.
final class Browser implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Pattern PAGE = Pattern.compile("\"(ws://[^\"]+/page/[^\"]+)\"");

  private final JsonFactory json = new JsonFactory();
  private final HttpClient client = HttpClient.newHttpClient();
  private final Path log;
  private final Process process;
  private final WebSocket socket;
  private volatile CompletableFuture<String> answer = new CompletableFuture<>();

  /// @param folder for the profile and the log of the browser
  Browser(Path folder, URI page, String... options) throws Exception {
    Path profile = Files.createTempDirectory(folder, "profile");
    log = profile.resolve("messages");
    List<String> command = new ArrayList<>(List.of(Tools.find("chromium")));
    command.addAll(
        List.of(
            "--headless",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            // It talks to nothing but the page.
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--remote-debugging-port=0",
            "--remote-allow-origins=*",
            "--user-data-dir=" + profile,
            "--enable-logging=stderr"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // Chromium does not start as root otherwise
    }
    command.addAll(List.of(options));
    command.add(page.toString());
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    socket = connect(profile.resolve("DevToolsActivePort"));
  }

  private WebSocket connect(Path portFile) throws Exception {
    Patience.until(PATIENCE, "the browser has a port", () -> portFile.toFile().length() > 0);
    URI targets =
        URI.create(
            "http://127.0.0.1:%s/json/list".formatted(Files.readAllLines(portFile).getFirst()));
    HttpResponse<String> response =
        client.send(HttpRequest.newBuilder(targets).build(), HttpResponse.BodyHandlers.ofString());
    Matcher page = PAGE.matcher(response.body());
    assertThat(page.find()).as(response.body()).isTrue();
    return client
        .newWebSocketBuilder()
        .buildAsync(URI.create(page.group(1)), new Listener())
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder message = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(
        WebSocket webSocket, CharSequence data, boolean isLast) {
      message.append(data);
      if (isLast) {
        answer.complete(message.toString());
        message.setLength(0);
      }
      webSocket.request(1);
      return null;
    }
  }

  /// The value of a JavaScript expression, as text.
  String evaluate(String expression) {
    return value(ask(expression));
  }

  private String ask(String expression) {
    answer = new CompletableFuture<>();
    socket.sendText(request("String(" + expression + ")"), true).join();
    return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  private String request(String expression) {
    StringWriter request = new StringWriter();
    try (JsonGenerator out = json.createGenerator(request)) {
      out.writeStartObject();
      out.writeNumberField("id", 1);
      out.writeStringField("method", "Runtime.evaluate");
      out.writeObjectFieldStart("params");
      out.writeStringField("expression", expression);
      out.writeEndObject();
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return request.toString();
  }

  private String value(String response) {
    try (JsonParser parser = json.createParser(response)) {
      while (parser.nextToken() != null) {
        if (parser.currentToken() == JsonToken.VALUE_STRING
            && "value".equals(parser.currentName())) {
          return parser.getText();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new AssertionError(response);
  }

  /// Loads the page again.
  void reload() {
    // After the answer: if the page changes before it, the browser answers with an error.
    evaluate("(window.isOld = true, setTimeout(() => location.reload()))");
    await("!window.isOld");
  }

  /// Waits until an expression is true, also while the page changes.
  void await(String condition) {
    Patience.until(
        PATIENCE,
        condition,
        () -> {
          String response = ask(condition);
          return !response.contains("Inspected target navigated") && "true".equals(value(response));
        });
  }

  /// What the page and the browser wrote to the console.
  List<String> console() throws IOException {
    try (var lines = Files.lines(log)) {
      return lines.filter(line -> line.contains(":CONSOLE")).toList();
    }
  }

  @Override
  public void close() throws Exception {
    socket.abort();
    client.close();
    // They still write to the profile, which is about to be deleted.
    List<ProcessHandle> helpers = process.descendants().toList();
    process.destroy();
    assertThat(process.waitFor(PATIENCE)).as("the browser exits").isTrue();
    helpers.forEach(ProcessHandle::destroyForcibly);
    for (ProcessHandle helper : helpers) {
      helper.onExit().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }
}
