package org.beaconrelay.client;

import java.io.IOException;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.RejectReason;

/// The relay has rejected an announce.
public final class RejectedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final RejectReason reason;
  private final int retryAfterS;

  public RejectedException(RejectReason reason, int retryAfterS) {
    super("the relay rejected the announce: %s%s".formatted(reason, advice(reason, retryAfterS)));
    this.reason = reason;
    this.retryAfterS = retryAfterS;
  }

  private static String advice(RejectReason reason, int retryAfterS) {
    if (reason == RejectReason.PROOF_INVALID) {
      return ". Check the certificate, and the clocks of this host and of the relay";
    }
    return retryAfterS == 0 ? "; retries fail until a configuration changes" : "";
  }

  /// Whether a link has failed only because its relay is of an earlier version, which knows no
  /// tags.
  ///
  /// @param tag what the link has announced
  public static boolean isOfTag(Throwable problem, BridgeTag tag) {
    return problem instanceof RejectedException rejected
        && rejected.reason == RejectReason.BAD_FLAGS
        && !tag.equals(BridgeTag.NONE);
  }

  public RejectReason reason() {
    return reason;
  }

  /// The delay before a retry in seconds; 0 means that a retry would be rejected again.
  public int retryAfterS() {
    return retryAfterS;
  }
}
