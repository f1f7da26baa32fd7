package org.beaconrelay.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Tells a dead TCP peer from a slow one while data waits for it.
///
/// The kernel has no option for this (tcp(7)). Keepalive sends no probe while data waits, and
/// TCP_USER_TIMEOUT also ends the connection of a peer that answers every probe but reads slowly.
///
/// So the owner of a socket calls [#update] every [#intervalMs] while data waits. Silence alone
/// proves nothing, because the pauses between the probes of a closed window grow to two minutes. A
/// peer is dead if it has also left two attempts of the kernel unanswered.
///
/// **Thread:** confined to one at a time.
public final class SilentPeer {
  /// The length of what this class reads of `struct tcp_info`.
  public static final int INFO_BYTES = 148;

  /// Shorter limits would end the connection during a short pause of this process.
  private static final long SHORTEST_MS = 3_000;

  private static final int CHECKS_PER_LIMIT = 12;

  /// One can get lost on the way.
  private static final int UNANSWERED_ATTEMPTS = 2;

  // Offsets in struct tcp_info of linux/tcp.h.
  private static final int RETRANSMITS = 2;
  private static final int PROBES = 3;
  private static final int UNACKED = 24;
  private static final int LAST_DATA_RECEIVED = 52;
  private static final int LAST_ACK_RECEIVED = 56;
  private static final int SEGMENTS_OUT = 136;
  private static final int SEGMENTS_IN = 140;
  private static final int UNSENT_BYTES = 144;

  private final long limitMs;
  private long segmentsIn = -1;
  private long attempts;

  /// In how many intervals the kernel has sent something since the peer was last heard.
  private int unanswered;

  private boolean dead;

  /// @param limitMs how long a peer may be silent while data waits for it, at least 3 s
  public SilentPeer(long limitMs) {
    this.limitMs = Math.max(limitMs, SHORTEST_MS);
  }

  /// The time between two checks.
  public static long intervalMs(long limitMs) {
    return Math.max(limitMs, SHORTEST_MS) / CHECKS_PER_LIMIT;
  }

  /// Whether the peer has to acknowledge data, or is to get more.
  ///
  /// @param info the result of TCP_INFO
  public static boolean hasUnanswered(ByteBuffer info) {
    return number(info, UNACKED) != 0 || number(info, UNSENT_BYTES) != 0;
  }

  private static long number(ByteBuffer info, int offset) {
    return Integer.toUnsignedLong(info.duplicate().order(ByteOrder.nativeOrder()).getInt(offset));
  }

  /// Checks a connection on which data waits.
  ///
  /// @param info the result of TCP_INFO
  public void update(ByteBuffer info) {
    // Without a route, an attempt sends no segment.
    long attemptsNow = number(info, SEGMENTS_OUT) + info.get(RETRANSMITS) + info.get(PROBES);
    long segmentsInNow = number(info, SEGMENTS_IN);
    long silentMs = Math.min(number(info, LAST_DATA_RECEIVED), number(info, LAST_ACK_RECEIVED));
    // An attempt counts from the next check on, so that the peer has time to answer it.
    dead = silentMs >= limitMs && unanswered >= UNANSWERED_ATTEMPTS;
    if (segmentsInNow != segmentsIn) {
      unanswered = 0;
    } else if (attemptsNow != attempts) {
      unanswered++;
    }
    segmentsIn = segmentsInNow;
    attempts = attemptsNow;
  }

  /// Whether the peer had been silent for too long at the last check.
  public boolean isDead() {
    return dead;
  }
}
