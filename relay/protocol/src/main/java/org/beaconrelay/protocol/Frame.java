package org.beaconrelay.protocol;

/// A message of the relay to an endpoint (docs/protocol.md, section 4).
///
/// ```text
///  0                   1                   2                   3
///  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
/// +---------------------------------------------------------------+
/// |                   magic "BCN1" = 42 43 4E 31                  |  0
/// +---------------+---------------+-------------------------------+
/// |     type      |     code      |         retry_after_s         |  4
/// +---------------+---------------+-------------------------------+
/// |                                                               |  8
/// |                            pair_id                            |
/// +---------------------------------------------------------------+
/// ```
///
/// type: 2 WAITING, 3 PAIRED, 4 REJECTED, 5 CHALLENGE. WAITING and REJECTED use code, only REJECTED
/// uses retry_after_s, and only PAIRED uses pair_id; otherwise they are zero.
public sealed interface Frame {
  /// The fixed length on the wire.
  int LENGTH = 16;

  /// There is no counterpart yet. Sent at most once.
  ///
  /// Its code is no component of the record, so that the pattern `Waiting()` matches every code.
  record Waiting() implements Frame {
    /// Encodes the frame for a broker while many other brokers of its info_hash wait at the relay.
    public static byte[] queuedBytes() {
      return FrameLayout.bytes(FrameLayout.TYPE_WAITING, FrameLayout.CODE_QUEUED, 0, 0);
    }

    /// Whether the 16 bytes of a WAITING frame have the code of [#queuedBytes].
    public static boolean isQueued(byte[] bytes) {
      return bytes[FrameLayout.CODE_OFFSET] == FrameLayout.CODE_QUEUED;
    }
  }

  /// The link is paired. All further bytes come from the counterpart.
  ///
  /// @param pairId random, the same for both links
  record Paired(long pairId) implements Frame {}

  /// The link is rejected, and the relay closes it.
  ///
  /// @param retryAfterS 0 to 65535 seconds, 0 = do not retry unchanged
  record Rejected(RejectReason reason, int retryAfterS) implements Frame {
    /// @throws IllegalArgumentException if `retryAfterS` is out of range
    public Rejected {
      if (retryAfterS < 0 || retryAfterS > 0xFFFF) {
        throw new IllegalArgumentException("retry_after_s is 0 to 65535, not " + retryAfterS);
      }
    }

    /// Creates a rejection with the default retry time of the reason.
    public Rejected(RejectReason reason) {
      this(reason, reason.retryAfterS());
    }
  }

  /// The endpoint has to prove that it has a certificate for this info_hash. A nonce of 32 bytes
  /// follows.
  record Challenge() implements Frame {}

  /// Encodes the frame in 16 bytes.
  default byte[] toBytes() {
    return switch (this) {
      case Waiting() -> FrameLayout.bytes(FrameLayout.TYPE_WAITING, 0, 0, 0);
      case Paired(long pairId) -> FrameLayout.bytes(FrameLayout.TYPE_PAIRED, 0, 0, pairId);
      case Rejected(RejectReason reason, int retryAfterS) ->
          FrameLayout.bytes(FrameLayout.TYPE_REJECTED, reason.code(), retryAfterS, 0);
      case Challenge() -> FrameLayout.bytes(FrameLayout.TYPE_CHALLENGE, 0, 0, 0);
    };
  }

  /// Decodes the first 16 of `bytes`.
  ///
  /// @throws IllegalArgumentException if they are not a frame of BRP/1; the message names the
  ///   reason
  static Frame parse(byte[] bytes) {
    return FrameLayout.parse(bytes);
  }
}
