package org.beaconrelay.cluster;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.server.Addresses;
import org.jspecify.annotations.Nullable;

/// A connection whose other side has proved to be a member.
///
/// The side that dials begins with the address that it has dialled: a length (2 bytes), and the
/// text of [Addresses#format]. The other side reads that before it sends its [Hello], so the
/// address arrives even if the connection is closed as a duplicate.
///
/// @param dialled whether this side has opened it
/// @param hello the first message of the other side
/// @param ownAddress where the other side has reached this one; null if this side has dialled
record MemberConnection(
    Socket socket,
    boolean dialled,
    MemberTrust trust,
    Hello hello,
    @Nullable String ownAddress,
    DataInputStream in,
    DataOutputStream out) {
  /// After this time without a message, a member counts as gone.
  static final int SILENCE_MS = 3_000;

  private static final int BUFFER_BYTES = 16 << 10;

  /// Secures a new connection, and exchanges the first messages.
  ///
  /// @param dialled whether this side has opened it
  /// @throws IOException if the other side is not a member of this cluster
  static MemberConnection open(Socket socket, boolean dialled, ClusterTls tls, Hello own)
      throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(SILENCE_MS);
    SSLSocket secured = tls.secure(socket, dialled);
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(secured.getInputStream(), BUFFER_BYTES));
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(secured.getOutputStream(), BUFFER_BYTES));
    if (dialled) {
      out.writeUTF(Addresses.format((InetSocketAddress) socket.getRemoteSocketAddress()));
    }
    String ownAddress = dialled ? null : in.readUTF();
    own.write(out);
    Hello other = readHello(in);
    if (other.requireProof() != own.requireProof()) {
      throw new UnfitMemberException(
          "has --require-proof %s, unlike this relay. Set it to the same on all replicas"
              .formatted(other.requireProof() ? "on" : "off"));
    }
    return new MemberConnection(
        socket,
        dialled,
        new MemberTrust(
            tls,
            Stream.of(secured.getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList()),
        other,
        ownAddress,
        in,
        out);
  }

  private static Hello readHello(DataInputStream in) throws IOException {
    try {
      return Hello.read(in);
    } catch (EOFException _) { // has no message
      throw new IOException("it has closed the connection");
    }
  }
}
