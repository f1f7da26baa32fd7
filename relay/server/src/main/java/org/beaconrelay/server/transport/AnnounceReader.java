package org.beaconrelay.server.transport;

import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.AnnounceCheck;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.server.linux.Errno;
import org.jspecify.annotations.Nullable;

/// Reads the announce of a link, and no byte beyond it. Later bytes stay in the kernel.
///
/// **Thread:** shard-confined.
public final class AnnounceReader {
  /// The stream that the announce is read from.
  public interface Source {
    /// Reads up to `length` bytes into `target`, from `offset` on.
    ///
    /// @return bytes read, 0 at the end of the stream, or `-errno`
    int receive(byte[] target, int offset, int length);
  }

  private final @Nullable RejectReason refusal;
  private final byte[] bytes = new byte[Announce.LENGTH];
  private int length;

  /// @param refusal the reason to reject the link whatever it announces, or null
  public AnnounceReader(@Nullable RejectReason refusal) {
    this.refusal = refusal;
  }

  /// Reads all available bytes. It must read until EAGAIN, because a later end of the stream is not
  /// reported again.
  ///
  /// @return the state of the announce; MALFORMED if the stream ended early; null if the connection
  ///   is broken
  public @Nullable AnnounceCheck read(Source source) {
    AnnounceCheck check;
    do {
      int received = source.receive(bytes, length, bytes.length - length);
      if (received == -Errno.EAGAIN) {
        return new AnnounceCheck.Incomplete();
      }
      if (received < 0) {
        return null;
      }
      if (received == 0) {
        return new AnnounceCheck.Refused(RejectReason.MALFORMED);
      }
      length += received;
      check = AnnounceCheck.of(bytes, length);
    } while (check instanceof AnnounceCheck.Incomplete);
    return refusal == null ? check : new AnnounceCheck.Refused(refusal);
  }

  /// The tag of the announce, which must be complete.
  public BridgeTag tag() {
    return BridgeTag.read(bytes);
  }

  /// Whether the endpoint has not sent anything.
  public boolean isEmpty() {
    return length == 0;
  }
}
