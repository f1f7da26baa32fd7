package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.beaconrelay.endpoint.RawPeer;
import org.beaconrelay.endpoint.RawTunnel;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.jspecify.annotations.Nullable;

/// Whatever a peer sends, a tunnel of any version and role ignores it or ends with a message. It
/// throws nothing else, and releases all memory.
///
/// The first byte of the input selects the tunnel, and the second the size of the reads.
public final class FramesFuzz {
  /// Longer than any frame. No type is 0, so these bytes end every tunnel.
  private static final int ZEROS = FrameHeader.MAX_DATA_BYTES + 100;

  /// Short timers fire between reads, at the same points each time that an input runs.
  private static final Duration READ_INTERVAL = Duration.ofNanos(100_000);

  /// This bit of the first byte makes a shared tunnel speak `beacon-tunnel/3`.
  static final int THIRD_VERSION = 4;

  enum End {
    SINGLE_BRIDGE,
    SINGLE_BROKER,
    SHARED_BRIDGE,
    SHARED_BROKER
  }

  private final MemorySocket link = new MemorySocket();
  private final EmbeddedEnds shared;
  private final List<MemorySocket> applications = new ArrayList<>();

  private FramesFuzz(TunnelVersion version) {
    this.shared = new EmbeddedEnds(link, version);
  }

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length >= 2) {
      End end = End.values()[input[0] & 3];
      new FramesFuzz((input[0] & THIRD_VERSION) == 0 ? TunnelVersion.V2 : TunnelVersion.V3)
          .run(end, 1 + (input[1] & 0xFF), Arrays.copyOfRange(input, 2, input.length));
    }
  }

  private void run(End end, int readBytes, byte[] frames) {
    Supplier<@Nullable Throwable> failure = start(end);
    link.loop().runTasks();
    ByteBuf all = Unpooled.wrappedBuffer(frames);
    while (all.isReadable() && link.isOpen()) {
      read(all.readRetainedSlice(Math.min(readBytes, all.readableBytes())));
    }
    boolean wasOpen = link.isOpen();
    require(!wasOpen || failure.get() == null, "a tunnel that has failed stays open");
    if (wasOpen) {
      read(Unpooled.wrappedBuffer(new byte[ZEROS]));
      require(!link.isOpen(), "bytes that are no frame do not end the tunnel");
    }
    check(failure.get());
    shared.close();
    link.close();
    applications.forEach(MemorySocket::close);
    link.loop().runTasks();
    require(frames.length == 0 || all.refCnt() == 1, "a buffer is not released");
    require(shared.memory.heldBytes() + shared.memory.connections() == 0, "the budget leaks");
  }

  private void read(ByteBuf bytes) {
    link.loop().pass(READ_INTERVAL);
    link.receive(bytes);
  }

  /// @param failure null after a proper end by the peer
  private static void check(@Nullable Throwable failure) {
    if (failure != null
        && !(failure instanceof ProtocolException || failure instanceof DeniedException)) {
      throw new AssertionError("the tunnel ends without a message for the operator", failure);
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }

  private LocalSocket newApplication() {
    applications.add(new MemorySocket(link.loop()));
    return applications.getLast().asLocal();
  }

  /// @return why the tunnel has ended
  private Supplier<@Nullable Throwable> start(End end) {
    return switch (end) {
      case SINGLE_BRIDGE -> {
        BridgeTunnel tunnel =
            new BridgeTunnel(
                link, Runnable::run, (_, _, answer) -> answer.onConnected(newApplication()));
        link.setHandler(tunnel);
        tunnel.chargeTo(shared.budget);
        yield tunnel::failure;
      }
      case SINGLE_BROKER -> {
        BrokerTunnel tunnel =
            new BrokerTunnel(
                new SecuredLink(link, () -> "relay", TunnelVersion.V1, Long.MAX_VALUE),
                new Indifferent());
        link.setHandler(tunnel);
        tunnel.begin(new Call(newApplication(), new OpenRequest("", null)));
        yield tunnel::failure;
      }
      case SHARED_BRIDGE -> {
        SharedBridgeTunnel tunnel =
            shared.sharedBridge(
                (session, connection) -> {
                  if (applications.size() < 2) { // the others wait for their service
                    session.connect(connection, newApplication());
                  }
                });
        tunnel.chargeTo(shared.budget);
        tunnel.offer(new ServiceOffer(List.of("")));
        yield tunnel::failure;
      }
      case SHARED_BROKER ->
          shared.sharedBroker(List.of(newApplication(), newApplication()))::failure;
    };
  }

  private static final class Indifferent implements BrokerTunnel.Owner {
    @Override
    public void onIdle(BrokerTunnel tunnel) {}

    @Override
    public void onNotStarted(Call call) {}

    @Override
    public void onRefused(RefuseReason reason) {}

    @Override
    public void onProblem(String problem) {}

    @Override
    public void onEnd(BrokerTunnel tunnel) {}
  }

  /// A short connection for each tunnel, and a request for certificates.
  public static List<byte[]> seeds() {
    return List.of(
        input(
            End.SINGLE_BRIDGE,
            RawPeer.frame(RawTunnel.OPEN, 1, (Object) new byte[2]),
            RawPeer.frame(RawTunnel.DATA, 1, 7),
            RawPeer.frame(RawTunnel.END, 1)),
        input(
            End.SINGLE_BROKER,
            RawPeer.frame(RawTunnel.DATA, 1, 7),
            RawPeer.frame(RawTunnel.END, 1)),
        input(
            End.SHARED_BRIDGE,
            RawPeer.frame(RawPeer.HELLO, 0),
            RawPeer.open(1, RawPeer.FIRST_LIMIT),
            RawPeer.frame(RawPeer.DATA, 1, 0, 0, 7),
            RawPeer.frame(RawPeer.END, 1, 4, 0)),
        input(
            End.SHARED_BROKER,
            RawPeer.frame(RawPeer.HELLO, 0, new byte[RawPeer.ID_LENGTH], (byte) 0),
            RawPeer.frame(RawPeer.OPENED, 1, 1, 0L, 1L << 16),
            RawPeer.frame(RawPeer.DATA, 1, 0, 0, 7),
            RawPeer.frame(RawPeer.END, 1, 4, 0)),
        RawPeer.join(
            new byte[] {(byte) (End.SHARED_BRIDGE.ordinal() | THIRD_VERSION), -1},
            RawPeer.frame(RawPeer.HELLO, 0),
            RawPeer.open(1, RawPeer.FIRST_LIMIT),
            RawPeer.frame(RawPeer.PONG, RawPeer.MARK, 5L),
            RawPeer.frame(RawPeer.DATA, 1, 0, 0, 7),
            RawPeer.frame(RawPeer.REWIND, 1, 0L, 0L),
            RawPeer.frame(RawPeer.ABORTING, 1, 0)),
        RawPeer.join(
            new byte[] {(byte) (End.SHARED_BROKER.ordinal() | THIRD_VERSION), -1},
            RawPeer.frame(RawPeer.HELLO, 0, new byte[RawPeer.ID_LENGTH], (byte) 0),
            RawPeer.frame(RawPeer.OPENED, 1, 1, 0L, 1L << 16),
            RawPeer.frame(RawPeer.PING, RawPeer.MARK),
            RawPeer.frame(RawPeer.REWIND, 1, 0L, 0L),
            RawPeer.frame(RawPeer.NOTICE, 1, (byte) 1, (byte) 1, (byte) 'a'),
            RawPeer.frame(RawPeer.NOTICE, 2, (byte) 1, (byte) 'a'),
            RawPeer.frame(RawPeer.NOTICE, 3, 4_096, (byte) 1),
            RawPeer.frame(RawPeer.NOTICE, 9)),
        input(End.SINGLE_BRIDGE, RawPeer.frame(RawTunnel.CERTIFY, 0, 7)));
  }

  private static byte[] input(End end, byte[]... frames) {
    return RawPeer.join(new byte[] {(byte) end.ordinal(), -1}, RawPeer.join(frames));
  }
}
