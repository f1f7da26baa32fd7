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
    this(reason, retryAfterS, advice(reason, retryAfterS));
  }

  private RejectedException(RejectReason reason, int retryAfterS, String advice) {
    super("the relay rejected the announce: " + reason + advice);
    this.reason = reason;
    this.retryAfterS = retryAfterS;
  }

  private static String advice(RejectReason reason, int retryAfterS) {
    return switch (reason) {
      case PROOF_INVALID -> ". Check the certificate, and the clocks of this host and of the relay";
      case BAD_FLAGS -> ". Compare the versions of the relay and of this program";
      case NOT_ALLOWED ->
          ". The relay has to allow this bridge CA (--allow-hash-file) and this address"
              + " (--allow-from, --deny-from)";
      case ADDRESS_LIMIT ->
          ". This address has reached --max-links-per-address or --max-pending-per-address of the"
              + " relay";
      case RATE_LIMITED -> ". This address has reached --announce-rate-per-address of the relay";
      case RELAY_FULL ->
          ". It has reached --max-links, --max-pending, or the max-links of this bridge CA";
      default -> retryAfterS == 0 ? "; retries fail until a configuration changes" : "";
    };
  }

  /// The same rejection, for an endpoint that knows more of its cause.
  ///
  /// @param advice sentences that replace the usual ones
  public RejectedException withAdvice(String advice) {
    return new RejectedException(reason, retryAfterS, ". " + advice);
  }

  /// Whether a link has failed only because its relay does not know tags.
  ///
  /// @param tag the tag that the link has announced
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
