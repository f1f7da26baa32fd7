package org.beaconrelay.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.jspecify.annotations.Nullable;

/// An endpoint's connection to a relay. Most endpoints only need [#awaitPaired]; the other methods
/// are its single steps.
///
/// Calls block. To limit the time, close the socket from another thread.
///
/// **Thread:** one that sends and one that receives; any may close it. **Owns:** its socket.
public class RelayLink implements AutoCloseable {
  /// The name of BRP/1 in ALPN (RFC 7301).
  public static final String ALPN = "brp/1";

  private static final Pattern IPV4_ADDRESS = Pattern.compile("[0-9.]+");

  private final Socket socket;
  private @Nullable SSLSocket tls;

  /// A link to a relay without outer TLS.
  ///
  /// @param socket a connected socket, which this object owns from now on
  public RelayLink(Socket socket) {
    this.socket = socket;
  }

  /// Adds outer TLS 1.3 and performs the handshake. TLS must end at the relay itself, not at a load
  /// balancer in front of it (docs/protocol.md, section 6).
  ///
  /// @param context contains the trust settings for the relay
  /// @param relayHost the relay's name, for SNI
  /// @param checksHost whether the certificate must match that name
  public void secure(SSLContext context, String relayHost, boolean checksHost) throws IOException {
    SSLSocket secured =
        (SSLSocket)
            context.getSocketFactory().createSocket(socket, relayHost, socket.getPort(), false);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setApplicationProtocols(new String[] {ALPN});
    parameters.setServerNames(serverNames(relayHost));
    if (checksHost) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    secured.setSSLParameters(parameters);
    tls = secured;
    secured.startHandshake();
    if (!ALPN.equals(secured.getApplicationProtocol())) {
      throw new IOException(
          "TLS ends in front of the relay, for instance at a load balancer. Connect to the relay"
              + " itself");
    }
  }

  /// The value of SNI (RFC 6066, section 3) for a relay. TLS libraries leave out names without a
  /// dot, but a load balancer can need them.
  ///
  /// @return an empty list for an IP address, and for a name that RFC 1123 does not allow, such as
  ///   one with an underscore
  public static List<SNIServerName> serverNames(String host) {
    if (host.contains(":") || IPV4_ADDRESS.matcher(host).matches()) {
      return List.of();
    }
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    try {
      return List.of(new SNIHostName(name));
    } catch (IllegalArgumentException _) {
      return List.of();
    }
  }

  // ---- the whole exchange

  /// Announces, and waits until the relay has paired the link.
  ///
  /// @param prover answers a challenge, if the relay sends one
  /// @param onWaiting runs when the relay reports that there is no counterpart yet
  /// @return the pair id; the next byte of [#socket] is the counterpart's
  /// @throws RejectedException if the relay rejects the announce
  public long awaitPaired(Announce announce, RelayExchange.Prover prover, Runnable onWaiting)
      throws IOException {
    RelayExchange exchange = new RelayExchange(prover, binding());
    send(announce.toBytes());
    while (!exchange.isPaired()) {
      byte[] message = current().getInputStream().readNBytes(exchange.nextLength());
      if (message.length == 0 && tls != null) {
        exchange.endTls();
        endTls();
      } else if (message.length < exchange.nextLength()) {
        throw new EOFException("the relay closed the link");
      } else {
        send(exchange.receive(message));
        if (exchange.isWaiting()) {
          onWaiting.run();
        }
      }
    }
    return exchange.pairId();
  }

  // ---- single steps

  /// Sends bytes, inside the outer TLS if there is one.
  public void send(byte... bytes) throws IOException {
    current().getOutputStream().write(bytes);
  }

  /// Receives exactly `length` bytes.
  ///
  /// @throws EOFException if the stream ends before
  public byte[] receive(int length) throws IOException {
    byte[] bytes = in().readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the relay closed the link");
    }
    return bytes;
  }

  /// Receives a frame.
  ///
  /// @return null at the relay's close_notify: the announce is accepted
  /// @throws IOException if the data is not a frame
  public @Nullable Frame receiveFrame() throws IOException {
    byte[] bytes = in().readNBytes(Frame.LENGTH);
    if (bytes.length == 0 && tls != null) {
      return null;
    }
    if (bytes.length < Frame.LENGTH) {
      throw new EOFException("the relay closed the link");
    }
    return RelayExchange.parse(bytes);
  }

  /// The value that binds a proof to this relay: see [Proof#binding]. Empty without outer TLS.
  public byte[] binding() throws IOException {
    if (tls == null) {
      return new byte[0];
    }
    try {
      return Proof.binding((X509Certificate) tls.getSession().getPeerCertificates()[0]);
    } catch (CertificateEncodingException e) {
      throw new IOException("the relay's certificate cannot be encoded", e);
    }
  }

  /// Answers the relay's close_notify. After that, the link is not encrypted by outer TLS.
  public void endTls() throws IOException {
    if (tls != null) {
      tls.shutdownOutput();
      tls = null;
    }
  }

  /// The bytes that the relay sends, inside the outer TLS if there is one.
  protected final InputStream in() throws IOException {
    return current().getInputStream();
  }

  private Socket current() {
    return tls == null ? socket : tls;
  }

  /// The connection below the outer TLS.
  public Socket socket() {
    return socket;
  }

  /// The outer TLS, or null if it has ended or there was none.
  public @Nullable SSLSocket tls() {
    return tls;
  }

  /// Closes the connection: with a FIN, or with a reset if bytes are unread.
  @Override
  public void close() throws IOException {
    socket.close();
  }
}
