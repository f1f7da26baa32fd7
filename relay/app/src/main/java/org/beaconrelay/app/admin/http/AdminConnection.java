package org.beaconrelay.app.admin.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.net.CountedOutput;
import org.beaconrelay.server.transport.ProxyHeader;

/// A connection to the admin port: one request, one response, then it is closed.
///
/// Clients are untrusted, so the size of a request and the time for it are limited.
///
/// **Thread:** its own, and a second one that closes the connection after a timeout. **Owns:** the
/// socket.
final class AdminConnection {
  private static final Logger LOGGER = System.getLogger(AdminConnection.class.getName());

  /// Maximum size of the request line and the header fields.
  static final int MAX_HEAD_BYTES = 8192;

  /// From accept to the end of the request header.
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /// From the end of the request header to the end of a short response.
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

  /// A response gets a further second for so many sent bytes. `/disclose` can have a gigabyte.
  private static final int MIN_BYTES_PER_SECOND = 1 << 20;

  /// Bytes read after the response. If the client has sent more than a request, closing the socket
  /// would reset the connection, and the client could lose the response.
  private static final int DISCARD_BYTES = 65_536;

  private static final int DISCARD_MS = 500;
  private static final AdminRequest UNPARSED_REQUEST =
      new AdminRequest(false, "/", "", null, false);

  private final Socket socket;
  private final boolean isLoopback;
  private final Function<AdminRequest, Response> pages;
  private final Duration responseTimeout;
  private final AtomicLong sentBytes = new AtomicLong();
  private volatile boolean isReading = true;

  /// @param isLoopback whether the port is bound to a loopback address
  /// @param responseTimeout [#RESPONSE_TIMEOUT], except in tests
  AdminConnection(
      Socket socket,
      boolean isLoopback,
      Function<AdminRequest, Response> pages,
      Duration responseTimeout) {
    this.socket = socket;
    this.isLoopback = isLoopback;
    this.pages = pages;
    this.responseTimeout = responseTimeout;
  }

  /// Whether the request has not arrived completely yet.
  boolean isReading() {
    return isReading;
  }

  void run() {
    Thread timeout = Thread.ofVirtual().name("beacon-admin-timeout").start(this::closeAfterTimeout);
    try (socket) {
      OutputStream out =
          new BufferedOutputStream(new CountedOutput(socket.getOutputStream(), sentBytes));
      serve(socket.getInputStream(), out);
      socket.shutdownOutput();
      socket.setSoTimeout(DISCARD_MS);
      byte[] _ = socket.getInputStream().readNBytes(DISCARD_BYTES);
    } catch (IOException _) {
      // The client has disconnected or was too slow.
    } finally {
      timeout.interrupt();
    }
  }

  private void serve(InputStream in, OutputStream out) throws IOException {
    try {
      Head head = readHead(in);
      isReading = false;
      if (head.text().isEmpty()) {
        return; // a port check
      }
      AdminRequest request = AdminRequest.parse(head.text());
      Peer peer =
          Peer.of(socket.getInetAddress(), head.hasProxyHeader(), head.text(), request.host());
      try (Response response = answer(request, peer)) {
        // HTTP/1.0 has no chunks, so only a reset tells its client that a body is truncated.
        socket.setSoLinger(request.isHttp10(), 0);
        response.send(request, out);
        socket.setSoLinger(false, 0);
      }
    } catch (BadRequestException e) {
      isReading = false;
      try (Response response = e.toResponse()) {
        response.send(UNPARSED_REQUEST, out);
      }
    }
  }

  private Response answer(AdminRequest request, Peer peer) {
    if (isLoopback && !request.isForLoopback()) {
      return Response.text(
          421, "this port is on loopback: use localhost or a loopback address as the host name");
    }
    if (!peer.mayRead(request.path())) {
      return Response.text(
          403,
          "only a client on loopback gets more than /livez, /readyz and /metrics. Ask on that host"
              + " or in that pod, or at localhost through ssh -L or kubectl port-forward");
    }
    Response response = page(request);
    if (peer == Peer.LOCAL || response.status() == 200) {
      return response;
    }
    response.close(); // its reason can name a relay, a service or a store
    return Response.text(response.status(), "not ok. Ask on loopback for the reason");
  }

  private Response page(AdminRequest request) {
    try {
      return pages.apply(request);
    } catch (UncheckedIOException e) { // such as a lack of descriptors
      return Response.text(503, IoProblems.text(e));
    } catch (RuntimeException | AssertionError e) {
      LOGGER.log(Level.ERROR, "admin port: a page failed: a defect, please report it", e);
      return Response.text(500, "this page failed: a defect, see standard error of this process");
    }
  }

  /// @param text the request line and header fields; empty if the client sent nothing
  private record Head(String text, boolean hasProxyHeader) {}

  private static Head readHead(InputStream in) throws IOException, BadRequestException {
    byte[] head = new byte[MAX_HEAD_BYTES];
    int length = 0;
    while (true) {
      // A load balancer can send a PROXY header with its health checks too. Anyone can
      // write one, so its addresses count for nothing.
      ProxyHeader proxy = ProxyHeader.of(head, length);
      int start = proxy instanceof ProxyHeader.Complete complete ? complete.length() : 0;
      String text = new String(head, start, length - start, ISO_8859_1);
      int end = proxy instanceof ProxyHeader.Incomplete ? -1 : text.indexOf("\r\n\r\n");
      if (end >= 0) {
        return new Head(text.substring(0, end + 2), start > 0);
      }
      if (length == head.length) {
        throw new BadRequestException(431, "request header too large: at most 8 KiB");
      }
      int count = in.read(head, length, head.length - length);
      if (count < 0 && length == start) {
        return new Head("", start > 0);
      }
      if (count < 0) {
        throw new BadRequestException(400, "incomplete request header");
      }
      length += count;
    }
  }

  private void closeAfterTimeout() {
    try {
      Thread.sleep(REQUEST_TIMEOUT);
      if (!isReading) {
        Thread.sleep(responseTimeout);
        for (long addedS = 0; addedS < sentBytes.get() / MIN_BYTES_PER_SECOND; addedS++) {
          Thread.sleep(Duration.ofSeconds(1));
        }
      }
      close();
    } catch (InterruptedException _) {
      // The response was sent in time.
    }
  }

  /// Closes the socket, which also ends a blocked read or write.
  void close() {
    try {
      socket.close();
    } catch (IOException e) {
      LOGGER.log(Level.DEBUG, "close", e);
    }
  }
}
