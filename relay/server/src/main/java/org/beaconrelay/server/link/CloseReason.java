package org.beaconrelay.server.link;

import org.beaconrelay.protocol.RejectReason;

/// Why a link was closed. Every link has exactly one reason, so links opened = links open + links
/// closed, summed over all reasons.
public enum CloseReason {
  /// Both ends sent their FIN, and all bytes were delivered.
  COMPLETED,
  /// The endpoint closed the link without sending anything.
  UNANNOUNCED,
  /// A trusted proxy sent no valid PROXY header.
  BAD_PROXY_HEADER,
  /// The endpoint closed or reset the link while it waited, or before its proof was verified.
  WITHDRAWN,
  /// A broker asked which bridges wait, and was told.
  LISTED,
  /// The handshake of the outer TLS failed, or a record was bad.
  TLS_FAILED,
  /// The endpoint reset the link while it was paired.
  RESET,
  /// The endpoint stopped answering (keepalive), or did not accept data in time (user timeout).
  SILENT,
  /// The kernel reported another error on the paired link.
  FAILED,
  /// The counterpart's link was reset, silent or failed.
  COUNTERPART_LOST,
  /// No byte went either way for the idle timeout.
  IDLE_TIMEOUT,
  /// No byte came after the counterpart's FIN for the half-close timeout.
  HALF_CLOSE_TIMEOUT,
  /// The relay stopped while the pair was open.
  STOPPED,
  /// The link was closed because of a defect of the relay.
  BUG,
  MALFORMED,
  UNSUPPORTED_VERSION,
  BAD_ROLE,
  BAD_FLAGS,
  HASH_LIMIT,
  ADDRESS_LIMIT,
  RATE_LIMITED,
  RELAY_FULL,
  WAIT_TIMEOUT,
  DRAINING,
  PROOF_REQUIRED,
  PROOF_INVALID,
  NOT_ALLOWED,
  TUNNEL_UNSUPPORTED,
  HANDSHAKE_TIMEOUT;

  /// The close reason for a reject reason, which has the same name.
  public static CloseReason of(RejectReason reason) {
    return valueOf(reason.name());
  }
}
