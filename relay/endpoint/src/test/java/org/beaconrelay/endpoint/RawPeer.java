package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.tls.CounterpartCheck;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.machines.tunnel.FrameHeader;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Role;

/// The test as a bridge or broker with a genuine certificate. It speaks `beacon-tunnel/3` frame by
/// frame, through a plain relay that demands no proof.
public record RawPeer(Socket link, RawTunnel frames) implements AutoCloseable {
  public static final int HELLO = 1;
  public static final int SERVICES = 2;
  public static final int OPEN = 3;
  public static final int OPENED = 4;
  public static final int GONE = 5;
  public static final int DATA = 6;
  public static final int END = 7;
  public static final int RESET = 8;
  public static final int REFUSED = 9;
  public static final int CONFIRM = 10;
  public static final int PING = 12;
  public static final int PONG = 13;
  public static final int CLOSE = 14;
  public static final int STOP = 15;
  public static final int QUIT = 16;
  public static final int DENIED = 17;
  public static final int REWIND = 18;
  public static final int ABORTING = 19;
  public static final int NOTICE = 20;

  /// The number of a PING that is a mark.
  public static final int MARK = 2;

  public static final String ENROLMENT_VERSION = "beacon-tunnel/1";
  public static final String SHARED_VERSION = "beacon-tunnel/3";

  /// The limit that a test gives to a new connection.
  public static final int FIRST_LIMIT = 1 << 14;

  public static final int ID_LENGTH = 16;

  private static final long START_NS = System.nanoTime();

  /// Pairs with an endpoint of the other role, and does the end-to-end handshake.
  ///
  /// @param protocol empty to select none, as a bridge does that knows none of those offered
  static RawPeer connect(RelayFixture relay, Role role, KeyedCertificate own, String protocol)
      throws Exception {
    EndpointIdentity identity = EndpointFixture.IDENTITIES.identity(own);
    InetAddress otherHost =
        InetAddress.ofLiteral("127.0.0." + ThreadLocalRandom.current().nextInt(2, 255));
    Socket link = new Socket(InetAddress.getLoopbackAddress(), relay.port(), otherHost, 0);
    try {
      link.setSoTimeout((int) EndpointFixture.WAIT.toMillis());
      link.setTcpNoDelay(true);
      new RelayLink(link)
          .awaitPaired(
              new Announce(role, false, identity.infoHash(), 0),
              (nonce, bound) -> identity.proofSigner().prove(role, nonce, bound),
              () -> {});
      link.setSoTimeout((int) EndpointFixture.WAIT.toMillis());
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          new KeyManager[] {own.keyManager()},
          new TrustManager[] {
            new CounterpartCheck(
                identity.bridgeCa(), role.counterpart(), InstantSource.system(), true)
          },
          null);
      SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(link, null, 0, true);
      tls.setUseClientMode(role == Role.BROKER);
      SSLParameters parameters = tls.getSSLParameters();
      parameters.setApplicationProtocols(
          protocol.isEmpty() ? new String[0] : new String[] {protocol});
      parameters.setNeedClientAuth(true);
      tls.setSSLParameters(parameters);
      tls.startHandshake();
      return new RawPeer(link, RawTunnel.on(tls));
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  /// A frame whose payload consists of bytes, ints, longs and arrays of bytes.
  public static byte[] frame(int type, int number, Object... fields) {
    ByteBuf payload = Unpooled.buffer();
    for (Object field : fields) {
      switch (field) {
        case Byte value -> payload.writeByte(value);
        case Integer value -> payload.writeInt(value);
        case Long value -> payload.writeLong(value);
        default -> payload.writeBytes((byte[]) field);
      }
    }
    return RawTunnel.frame(type, payload.readableBytes(), number, ByteBufUtil.getBytes(payload));
  }

  /// The first OPEN of a connection to the default service.
  public static byte[] open(int number, long limit) {
    return frame(OPEN, number, 1, 0L, limit, 1, (byte) 0, new byte[2]);
  }

  /// The same frame with only the first `length` bytes of its payload.
  public static byte[] cut(byte[] frame, int length) {
    byte[] shorter = Arrays.copyOf(frame, FrameHeader.LENGTH + length);
    Unpooled.wrappedBuffer(shorter).setMedium(1, length);
    return shorter;
  }

  public static byte[] join(byte[]... frames) {
    return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(frames));
  }

  /// Sends frames with one write.
  void send(byte[]... all) throws IOException {
    frames.out().write(join(all));
  }

  /// As a broker: asks for a session, and returns the id of the one that it gets.
  byte[] greet(byte... wanted) throws IOException {
    send(frame(HELLO, 0, (Object) wanted));
    return Arrays.copyOf(await(HELLO).payload(), ID_LENGTH);
  }

  /// As a bridge: offers one service, and names the session.
  void welcome(byte[] id, boolean continues) throws IOException {
    send(frame(SERVICES, 0, (byte) 0), frame(HELLO, 0, id, (byte) (continues ? 1 : 0)));
  }

  /// Answers the oldest mark, which makes room in the tunnel's window.
  void answerMark() throws IOException {
    send(frame(PONG, MARK, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - START_NS)));
  }

  private RawTunnel.Frame receive() throws IOException {
    RawTunnel.Frame frame = frames.receive();
    if (frame.type() == PING && frame.number() == MARK) {
      answerMark();
    }
    return frame;
  }

  /// Receives frames until one has one of these types. Shows that the path is alive meanwhile, but
  /// does not confirm a STOP.
  RawTunnel.Frame await(Integer... types) throws IOException {
    long dueNs = System.nanoTime() + EndpointFixture.WAIT.toNanos();
    while (System.nanoTime() - dueNs < 0) {
      RawTunnel.Frame frame = receive();
      if (List.of(types).contains(frame.type())) {
        return frame;
      }
      if (frame.type() == PING && frame.number() != MARK) {
        send(frame(PONG, 0));
      }
    }
    throw new SocketTimeoutException("no frame of the types " + List.of(types));
  }

  /// Returns the frames that arrive until the endpoint has processed everything that was sent.
  List<RawTunnel.Frame> sync() throws IOException {
    send(frame(PING, 0));
    List<RawTunnel.Frame> all = new ArrayList<>();
    for (RawTunnel.Frame next = receive(); next.type() != PONG; next = receive()) {
      all.add(next);
    }
    return all;
  }

  /// As a broker: whether a new connection reaches a service that echoes.
  boolean reachesService(int number) throws IOException {
    send(open(number, FIRST_LIMIT), frame(DATA, number, 0, 0, (byte) 1));
    return await(DATA, REFUSED, GONE).type() == DATA;
  }

  void assertIsClosed() {
    assertIsCutOff(this::await);
  }

  /// Checks that the endpoint ends the tunnel during these steps. A timeout is no end.
  static void assertIsCutOff(ThrowingCallable steps) {
    assertThatThrownBy(steps)
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
