package org.beaconrelay.app;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.beaconrelay.endpoint.pki.OwnKeyManager;
import org.beaconrelay.testing.TestCertificates.Issued;

/// A service or proxy on a free port of loopback, with a thread for each connection.
record LoopbackServer(ServerSocket listener) implements AutoCloseable {
  /// Serves a connection, which is closed afterwards.
  interface Handler {
    void serve(Socket client) throws IOException;
  }

  /// Reads until the client ends the connection.
  static final Handler READING = client -> client.getInputStream().readAllBytes();

  static LoopbackServer start(Handler handler) throws IOException {
    return serve(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()), handler);
  }

  static LoopbackServer startTls(Issued own) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {new OwnKeyManager(own.key(), List.of(own.certificate()))}, null, null);
    return serve(
        context.getServerSocketFactory().createServerSocket(0, 0, InetAddress.getLoopbackAddress()),
        READING);
  }

  private static LoopbackServer serve(ServerSocket listener, Handler handler) {
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                while (true) {
                  Socket client = listener.accept();
                  Thread.ofVirtual().start(() -> serve(client, handler));
                }
              } catch (IOException _) {
                // The test has closed the listener.
              }
            });
    return new LoopbackServer(listener);
  }

  private static void serve(Socket client, Handler handler) {
    try (client) {
      handler.serve(client);
    } catch (IOException _) {
      // The client has gone, for instance in the middle of a handshake.
    }
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
