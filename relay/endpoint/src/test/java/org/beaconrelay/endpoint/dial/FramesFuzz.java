package org.beaconrelay.endpoint.dial;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.RawPeer;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.session.ProtocolException;
import org.beaconrelay.machines.tunnel.BridgeTunnel;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.FrameHeader;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.testing.StaleBytes;
import org.jspecify.annotations.Nullable;

/// Whatever a peer sends, a tunnel of either role ignores it or ends with a message. It throws
/// nothing else, and releases all memory. The bytes behind a frame have no effect.
///
/// The first byte of the input selects the tunnel, and the second the size of the reads.
public final class FramesFuzz {
  /// Longer than any frame. No type is 0, so these bytes end every tunnel.
  private static final int ZEROS = FrameHeader.MAX_DATA_BYTES + 100;

  /// The longest payload that a tunnel accepts in a frame other than DATA.
  private static final int MAX_FILLER_BYTES = 4096;

  /// Short timers fire between reads, at the same points each time that an input runs.
  private static final Duration READ_INTERVAL = Duration.ofNanos(100_000);

  enum End {
    SHARED_BRIDGE,
    SHARED_BROKER
  }

  /// A tunnel's reaction to its input.
  ///
  /// @param failure empty if there is none
  /// @param sent to the peer, and then to each application, in hexadecimal digits
  record Outcome(boolean isOpen, String failure, List<String> sent) {}

  private final MemorySocket link = new MemorySocket();
  private final EmbeddedEnds shared = new EmbeddedEnds(link);
  private final List<MemorySocket> applications = new ArrayList<>();

  private FramesFuzz() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length >= 2) {
      End end = End.values()[input[0] & 1];
      byte[] frames = Arrays.copyOfRange(input, 2, input.length);
      new FramesFuzz().run(end, 1 + (input[1] & 0xFF), frames, frames.length);
      withStaleBytes(end, frames);
    }
  }

  /// Runs the frames with stale bytes behind each, and fails if these bytes change the outcome.
  static Outcome withStaleBytes(End end, byte[] frames) {
    return StaleBytes.sameOutcome(
        stale -> {
          byte[] filled = withFillers(frames, stale);
          return new FramesFuzz()
              .run(end, Integer.MAX_VALUE, stale.behind(filled, filled.length), filled.length);
        });
  }

  /// A tunnel collects all frames in one buffer. So a longer PONG in front of each frame leaves its
  /// payload, which the tunnel ignores, behind that frame.
  private static byte[] withFillers(byte[] frames, StaleBytes stale) {
    ByteBuf in = Unpooled.wrappedBuffer(frames);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    while (in.isReadable(FrameHeader.LENGTH)) {
      int length = in.getUnsignedMedium(in.readerIndex() + 1);
      byte[] filling = stale.bytes(Math.min(length + StaleBytes.LENGTH, MAX_FILLER_BYTES));
      out.writeBytes(RawPeer.frame(RawPeer.PONG, 0, (Object) filling));
      out.writeBytes(
          ByteBufUtil.getBytes(
              in.readSlice(Math.min(FrameHeader.LENGTH + length, in.readableBytes()))));
    }
    out.writeBytes(ByteBufUtil.getBytes(in));
    return out.toByteArray();
  }

  /// @param length how many bytes of `frames` the peer sends
  private Outcome run(End end, int readBytes, byte[] frames, int length) {
    Supplier<@Nullable Throwable> failure = start(end);
    link.loop().runTasks();
    ByteBuf all = Unpooled.wrappedBuffer(frames).writerIndex(length);
    while (all.isReadable() && link.isOpen()) {
      int partBytes = Math.min(readBytes, all.readableBytes());
      // Unlike a slice, a duplicate has the later bytes within its capacity.
      read(all.retainedDuplicate().writerIndex(all.readerIndex() + partBytes));
      all.skipBytes(partBytes);
    }
    boolean wasOpen = link.isOpen();
    Outcome outcome = new Outcome(wasOpen, Objects.toString(failure.get(), ""), takeSent());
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
    return outcome;
  }

  private List<String> takeSent() {
    return Stream.concat(Stream.of(link), applications.stream())
        .map(socket -> HexFormat.of().formatHex(socket.takeSent()))
        .toList();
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
      case SHARED_BRIDGE -> {
        BridgeTunnel tunnel =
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

  /// A short connection for each end, in the order of [End], and then the rarer frames.
  public static List<byte[]> seeds() {
    return List.of(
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
        input(
            End.SHARED_BRIDGE,
            RawPeer.frame(RawPeer.HELLO, 0),
            RawPeer.open(1, RawPeer.FIRST_LIMIT),
            RawPeer.frame(RawPeer.PONG, RawPeer.MARK, 5L),
            RawPeer.frame(RawPeer.DATA, 1, 0, 0, 7),
            RawPeer.frame(RawPeer.REWIND, 1, 0L, 0L),
            RawPeer.frame(RawPeer.ABORTING, 1, 0)),
        input(
            End.SHARED_BROKER,
            RawPeer.frame(RawPeer.SERVICES, 0, (byte) 1, (byte) 'a'),
            RawPeer.frame(RawPeer.HELLO, 0, new byte[RawPeer.ID_LENGTH], (byte) 0),
            RawPeer.frame(RawPeer.OPENED, 1, 1, 0L, 1L << 16),
            RawPeer.frame(RawPeer.PING, RawPeer.MARK),
            RawPeer.frame(RawPeer.REWIND, 1, 0L, 0L),
            RawPeer.frame(RawPeer.NOTICE, 1, (byte) 1, (byte) 1, (byte) 'a'),
            RawPeer.frame(RawPeer.NOTICE, 2, (byte) 1, (byte) 'a'),
            RawPeer.frame(RawPeer.NOTICE, 3, 4_096, (byte) 1),
            RawPeer.frame(RawPeer.NOTICE, 9)));
  }

  private static byte[] input(End end, byte[]... frames) {
    return RawPeer.join(new byte[] {(byte) end.ordinal(), -1}, RawPeer.join(frames));
  }
}
