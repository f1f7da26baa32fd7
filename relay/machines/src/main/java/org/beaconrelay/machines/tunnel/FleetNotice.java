package org.beaconrelay.machines.tunnel;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.session.ProtocolException;

/// The message in which a bridge with many brokers asks them to dial less. It is sent in a NOTICE
/// frame. On the wire, it is 4 bytes for `spreadMs`, and 1 byte for `forbidsSpare`.
///
/// @param spreadMs a dial that nothing waits for begins at a random moment within this time
/// @param forbidsSpare whether the bridge has no room for a second tunnel of each broker
public record FleetNotice(long spreadMs, boolean forbidsSpare) {
  /// The state that a broker assumes until the first notice.
  public static final FleetNotice NONE = new FleetNotice(0, false);

  /// The spread is this many times what the bridge needs to give each broker a tunnel. With less,
  /// urgent dials queue behind the others. With more, brokers lack their second tunnel for longer.
  public static final int HEADROOM = 4;

  private static final int LENGTH = 5;

  /// From this spread on, PINGs are most of an idle bridge's load. The protocol fixes the value,
  /// because both ends must agree.
  private static final long LARGE_SPREAD_MS = 16_000;

  /// Whether a tunnel without connections sends fewer PINGs, and waits longer for their answers.
  public boolean slowsIdleTunnels() {
    return spreadMs >= LARGE_SPREAD_MS;
  }

  /// How long a connection can be without a tunnel. After a restart of the relay, its broker can be
  /// the last one in a queue of all.
  public long resumeMs() {
    return Math.max(Timeouts.RESUME_MS, spreadMs);
  }

  /// The state of the bridge, for messages.
  public String text() {
    return "spreads dials that can wait over %d s, and has %s for a second tunnel"
        .formatted(spreadMs / 1_000, forbidsSpare ? "no room" : "room");
  }

  public byte[] toBytes() {
    return ByteBuffer.allocate(LENGTH)
        .putInt((int) spreadMs)
        .put((byte) (forbidsSpare ? 1 : 0))
        .array();
  }

  /// Ignores further bytes, which a later version may add.
  ///
  /// @throws ProtocolException if the payload is too short
  public static FleetNotice read(ByteBuf in) throws ProtocolException {
    if (in.readableBytes() < LENGTH) {
      throw new ProtocolException("the bridge sent a notice that is too short");
    }
    return new FleetNotice(
        Math.min(in.readUnsignedInt(), Timeouts.MAX_SPREAD_MS), in.readBoolean());
  }
}
