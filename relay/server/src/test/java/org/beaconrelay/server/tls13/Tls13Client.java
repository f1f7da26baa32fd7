package org.beaconrelay.server.tls13;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import org.beaconrelay.testing.TestLink;

/// A TLS 1.3 client that seals records of any type and content. It trusts any server, verifies
/// neither the certificate nor the server's Finished message, and has no certificate itself.
///
/// **Thread:** one. **Owns:** its socket.
public final class Tls13Client implements AutoCloseable {
  private static final int CERTIFICATE = 11;
  private static final int CERTIFICATE_REQUEST = 13;
  private static final int FINISHED = 20;

  /// The offset of the first certificate in a Certificate message without context (RFC 8446,
  /// section 4.4.2): the length in three bytes, then the DER.
  private static final int CERTIFICATE_OFFSET = 8;

  /// After this time, the relay has forgotten the link.
  private static final int READ_TIMEOUT_MS = 20_000;

  private final TestLink raw;
  private final InputStream fromRaw;
  private final ByteArrayOutputStream transcript = new ByteArrayOutputStream();
  private final RecordKeys toServer;
  private final RecordKeys fromServer;
  private final RecordKeys handshakeKeys;
  private final byte[] lastMessages;
  private byte[] certificate = {};
  private boolean isAsked;

  private Tls13Client(TestLink raw) throws IOException, GeneralSecurityException {
    this.raw = raw;
    Socket socket = raw.socket();
    socket.setSoTimeout(READ_TIMEOUT_MS);
    this.fromRaw = socket.getInputStream();
    Hello hello = new Hello();
    transcript.writeBytes(hello.message());
    raw.send(Content.inTheClear(Content.HANDSHAKE, hello.message()));
    byte[] record = receiveRecord();
    byte[] serverHello = Arrays.copyOfRange(record, Content.HEADER_LENGTH, record.length);
    transcript.writeBytes(serverHello);

    byte[] zeros = new byte[Secret.LENGTH];
    Secret early = Secret.extract(zeros, zeros);
    Secret handshake = Secret.extract(early.nextSalt(), hello.agree(serverHello));
    Secret client = handshake.derive("c hs traffic", transcriptHash());
    receiveFlight(new RecordKeys(handshake.derive("s hs traffic", transcriptHash())));

    Secret master = Secret.extract(handshake.nextSalt(), zeros);
    this.toServer = new RecordKeys(master.derive("c ap traffic", transcriptHash()));
    this.fromServer = new RecordKeys(master.derive("s ap traffic", transcriptHash()));
    ByteArrayOutputStream flight = new ByteArrayOutputStream();
    if (isAsked) {
      byte[] none = Hello.message(CERTIFICATE, new byte[4]); // an empty context, and an empty list
      transcript.writeBytes(none);
      flight.writeBytes(none);
    }
    flight.writeBytes(Hello.message(FINISHED, client.finish(transcriptHash())));
    this.handshakeKeys = new RecordKeys(client);
    this.lastMessages = flight.toByteArray();
  }

  /// Connects, and performs the handshake.
  public static Tls13Client connect(InetSocketAddress server)
      throws IOException, GeneralSecurityException {
    Tls13Client client = begin(server);
    client.raw.send(client.lastFlight(Content.MAX_LENGTH));
    return client;
  }

  /// Connects, and performs the handshake except for its [#lastFlight].
  public static Tls13Client begin(InetSocketAddress server)
      throws IOException, GeneralSecurityException {
    TestLink raw = TestLink.connect(server);
    try {
      return new Tls13Client(raw);
    } catch (IOException | GeneralSecurityException e) {
      raw.close();
      throw e;
    }
  }

  /// The records that end the handshake, each with so many bytes of it. They are not sent.
  public byte[] lastFlight(int bytesEach) throws GeneralSecurityException {
    ByteArrayOutputStream records = new ByteArrayOutputStream();
    for (int from = 0; from < lastMessages.length; from += bytesEach) {
      int to = Math.min(from + bytesEach, lastMessages.length);
      records.writeBytes(
          handshakeKeys.seal(Content.HANDSHAKE, Arrays.copyOfRange(lastMessages, from, to)));
    }
    return records.toByteArray();
  }

  private byte[] transcriptHash() throws GeneralSecurityException {
    return Secret.hash(transcript.toByteArray());
  }

  public byte[] receiveRecord() throws IOException {
    byte[] header = fromRaw.readNBytes(Content.HEADER_LENGTH);
    if (header.length < Content.HEADER_LENGTH) {
      throw new EOFException("the server has ended the handshake");
    }
    byte[] body = fromRaw.readNBytes(ByteBuffer.wrap(header).getShort(3));
    return ByteBuffer.allocate(header.length + body.length).put(header).put(body).array();
  }

  /// Reads the messages after the ServerHello, up to Finished.
  private void receiveFlight(RecordKeys keys) throws IOException, GeneralSecurityException {
    ByteBuffer messages = ByteBuffer.allocate(Content.MAX_LENGTH);
    int type = 0;
    while (type != FINISHED) {
      byte[] record = receiveRecord();
      if (record[0] == Content.APPLICATION_DATA) {
        messages.put(keys.open(record).bytes()).flip();
        while (type != FINISHED && isWhole(messages)) {
          type = messages.get(messages.position());
          byte[] message = new byte[lengthOf(messages)];
          messages.get(message);
          transcript.writeBytes(message);
          isAsked |= type == CERTIFICATE_REQUEST;
          if (type == CERTIFICATE) {
            ByteBuffer first = ByteBuffer.wrap(message).position(CERTIFICATE_OFFSET - 1);
            certificate = new byte[first.getInt() & 0xFFFFFF];
            first.get(certificate);
          }
        }
        messages.compact();
      }
    }
  }

  private static boolean isWhole(ByteBuffer messages) {
    return messages.remaining() >= Integer.BYTES && messages.remaining() >= lengthOf(messages);
  }

  private static int lengthOf(ByteBuffer messages) {
    return Integer.BYTES + (messages.getInt(messages.position()) & 0xFFFFFF);
  }

  /// The connection without its TLS.
  public TestLink raw() {
    return raw;
  }

  /// Reads the available bytes without decrypting them. Blocks if there are none, up to a timeout.
  ///
  /// @return the number of bytes, or -1 at the end of the stream
  public int receive(ByteBuffer target) throws IOException {
    int received =
        fromRaw.read(target.array(), target.arrayOffset() + target.position(), target.remaining());
    target.position(target.position() + Math.max(received, 0));
    return received;
  }

  /// The next record to the server. It is not sent.
  public byte[] seal(int contentType, byte... content) throws GeneralSecurityException {
    return toServer.seal(contentType, content);
  }

  /// Changes to the keys that follow a KeyUpdate message to the server.
  public void updateKeysToServer() throws GeneralSecurityException {
    toServer.update();
  }

  /// The next record from the server, opened.
  ///
  /// @throws GeneralSecurityException if it is no record of this connection
  public Content open(byte... record) throws GeneralSecurityException {
    return fromServer.open(record);
  }

  /// Changes to the keys that follow a KeyUpdate message from the server.
  public void updateKeysFromServer() throws GeneralSecurityException {
    fromServer.update();
  }

  /// The certificate that the server has presented.
  public X509Certificate certificate() throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(certificate));
  }

  @Override
  public void close() throws IOException {
    raw.close();
  }
}
