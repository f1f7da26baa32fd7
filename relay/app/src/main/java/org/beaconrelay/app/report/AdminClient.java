package org.beaconrelay.app.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.text.IoProblems;
import org.beaconrelay.endpoint.text.Quoted;
import picocli.CommandLine.ITypeConverter;

/// An HTTP client for the admin port of a relay, a bridge or a broker.
public final class AdminClient {
  private static final Duration CONNECT_TIME = Duration.ofSeconds(5);
  private static final Duration ANSWER_TIME = Duration.ofSeconds(30);
  private static final int MAX_REASON_BYTES = 1000;
  private static final int MAX_PAGE_BYTES = 4 << 20;

  private AdminClient() {}

  /// Parses the value of `--admin`.
  static final class Ports implements ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String text) throws BadValueException {
      return HostPorts.parse(text);
    }
  }

  /// Prints an answer.
  interface Printer {
    void print(InputStream answer) throws IOException;
  }

  /// Returns the first port that accepts connections, or `preferred` if none does.
  static HostPort firstOpen(HostPort preferred, List<HostPort> others) {
    return Stream.concat(Stream.of(preferred), others.stream())
        .filter(AdminClient::isOpen)
        .findFirst()
        .orElse(preferred);
  }

  private static boolean isOpen(HostPort admin) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(admin.host(), admin.port()), (int) CONNECT_TIME.toMillis());
      return true;
    } catch (IOException _) {
      return false; // the request will say why
    }
  }

  /// Requests a page and prints it, or says why that has failed.
  ///
  /// @return an [ExitCode]
  static int show(HostPort admin, String path, Terminal terminal, Printer printer) {
    try (InputStream answer = get(admin, path)) {
      printer.print(answer);
      terminal.out().flush();
      return ExitCode.OK;
    } catch (ConnectException e) {
      terminal.complain(
          "cannot reach the admin port at %s: %s. Check that the process runs, and that --admin is the address in its ready line. A bridge or broker has an admin port only if its configuration says so, such as admin=127.0.0.1:9444"
              .formatted(admin, e.getMessage()));
      return ExitCode.UNAVAILABLE;
    } catch (IOException e) {
      terminal.complain("the admin port at %s: %s".formatted(admin, IoProblems.text(e)));
      return ExitCode.FAILURE;
    }
  }

  /// Reads a page.
  ///
  /// @param listening the value of a process's `--admin`
  /// @throws ConnectException if the port cannot be reached
  public static String read(InetSocketAddress listening, String path) throws IOException {
    try (InputStream answer = get(listening, path)) {
      return new String(answer.readNBytes(MAX_PAGE_BYTES), UTF_8);
    }
  }

  /// Reads `/status` of a bridge or broker. See [#read].
  public static ProcessStatus status(InetSocketAddress listening) throws IOException {
    try (InputStream answer = get(listening, "/status")) {
      return ProcessStatus.parse(answer, Instant.now());
    }
  }

  private static InputStream get(InetSocketAddress listening, String path) throws IOException {
    InetAddress address = listening.getAddress();
    String host =
        (address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address).getHostAddress();
    return get(new HostPort(host, listening.getPort()), path);
  }

  /// Requests a page. Reading the stream fails if the response is cut off.
  ///
  /// @throws ConnectException if the port cannot be reached; its message is for users
  /// @throws IOException if the response is an error
  private static InputStream get(HostPort admin, String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection)
            URI.create("http://" + admin + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout((int) CONNECT_TIME.toMillis());
    connection.setReadTimeout((int) ANSWER_TIME.toMillis());
    connection.setInstanceFollowRedirects(false);
    connect(connection);
    int status = connection.getResponseCode();
    if (status != HttpURLConnection.HTTP_OK) {
      throw new IOException("answered %d %s".formatted(status, reason(connection)));
    }
    return connection.getInputStream();
  }

  /// Turns every error while connecting into a ConnectException: unknown host, no route, timeout.
  private static void connect(HttpURLConnection connection) throws ConnectException {
    try {
      connection.connect();
    } catch (IOException e) {
      ConnectException unreachable = new ConnectException(IoProblems.text(e));
      unreachable.initCause(e);
      throw unreachable;
    }
  }

  private static String reason(HttpURLConnection connection) throws IOException {
    try (InputStream in = connection.getErrorStream()) {
      return in == null
          ? "without a message"
          : Quoted.of(new String(in.readNBytes(MAX_REASON_BYTES), UTF_8).strip());
    }
  }
}
