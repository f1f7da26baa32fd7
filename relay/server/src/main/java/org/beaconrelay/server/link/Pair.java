package org.beaconrelay.server.link;

import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.splice.Flow;
import org.beaconrelay.server.splice.ShardSplices;
import org.beaconrelay.server.splice.Splice;
import org.beaconrelay.server.time.Deadline;
import org.beaconrelay.server.time.Deadlines;

/// A bridge link and a broker link whose bytes are exchanged until both are closed
/// (docs/protocol.md, section 8).
///
/// **Thread:** shard-confined.
public final class Pair implements Splice.Listener {
  private static final long NEVER = SilenceWatch.NEVER;

  private final ShardSplices splices;
  private final Deadlines deadlines;
  private final TimeoutSettings timeouts;
  private final long id;
  private final InfoHash infoHash;
  private final long pairedMs = System.currentTimeMillis();
  private final PairEnd bridge;
  private final PairEnd broker;
  private final Splice splice;
  private final SilenceWatch silence;
  private final Deadline deadline = new Deadline(this::onDeadline);
  private long halfClosedNs;

  private Pair(PairTools tools, long id, InfoHash infoHash, PairEnd bridge, PairEnd broker) {
    this.splices = tools.splices();
    this.deadlines = tools.io().deadlines();
    this.timeouts = tools.timeouts();
    this.id = id;
    this.infoHash = infoHash;
    this.bridge = bridge;
    this.broker = broker;
    this.splice = new Splice(splices.engine(), this, bridge, broker, deadlines.nowNs());
    this.silence = new SilenceWatch(tools.io().syscalls(), timeouts.user(), bridge, broker);
  }

  /// Joins two links that have received PAIRED, and starts to move their bytes.
  ///
  /// @param id the id in the PAIRED frames
  public static void join(PairTools tools, long id, Waiting one, Waiting other) {
    InfoHash infoHash = one.infoHash();
    Paired bridge = Paired.begin(one.role() == Role.BRIDGE ? one : other);
    Paired broker = Paired.begin(one.role() == Role.BRIDGE ? other : one);
    Pair pair = new Pair(tools, id, infoHash, bridge, broker);
    bridge.join(pair);
    broker.join(pair);
    pair.start();
  }

  /// Joins a link that has received PAIRED with a link at another replica.
  ///
  /// @param hop the connection to that replica
  public static void join(PairTools tools, long id, Waiting waiting, Hop hop) {
    InfoHash infoHash = waiting.infoHash();
    Role role = waiting.role();
    Paired link = Paired.begin(waiting);
    Pair pair =
        role == Role.BRIDGE
            ? new Pair(tools, id, infoHash, link, hop)
            : new Pair(tools, id, infoHash, hop, link);
    link.join(pair);
    hop.join(pair, role.counterpart());
    pair.start();
  }

  private void start() {
    splices.onPairOpened();
    silence.begin(deadlines.nowNs());
    scheduleNext();
    splice.start(deadlines.nowNs());
  }

  /// Reports the readiness of one end's socket.
  void onReady(Role end, int readiness) {
    long nowNs = deadlines.nowNs();
    if (silence.begin(nowNs)) {
      scheduleNext();
    }
    if (end == Role.BRIDGE) {
      splice.onBridgeReady(readiness, nowNs);
    } else {
      splice.onBrokerReady(readiness, nowNs);
    }
  }

  // ---- how it ends

  /// Ends the direction from broker to bridge with a FIN, because the relay stops soon.
  void endToBridge() {
    splice.endToBridge(deadlines.nowNs());
  }

  @Override
  public void onHalfClosed(long nowNs) {
    halfClosedNs = nowNs;
    scheduleNext();
  }

  @Override
  public void onEnded() {
    finish();
    Flow toBroker = splice.toBroker();
    Flow failed = toBroker.state() == Flow.State.FAILED ? toBroker : splice.toBridge();
    if (failed.state() == Flow.State.FAILED) {
      boolean sourceFailed = failed.failedSide() == Flow.Side.SOURCE;
      boolean bridgeFailed = sourceFailed == (failed == toBroker);
      resetBecauseOf(bridgeFailed ? Role.BRIDGE : Role.BROKER, reasonOf(failed.errno()));
    } else {
      bridge.close(CloseReason.COMPLETED);
      broker.close(CloseReason.COMPLETED);
    }
  }

  private void resetBecauseOf(Role failed, CloseReason reason) {
    (failed == Role.BRIDGE ? bridge : broker).reset(reason);
    (failed == Role.BRIDGE ? broker : bridge).reset(CloseReason.COUNTERPART_LOST);
  }

  private static CloseReason reasonOf(int errno) {
    return switch (errno) {
      case Errno.ECONNRESET, Errno.EPIPE -> CloseReason.RESET;
      case Errno.ETIMEDOUT -> CloseReason.SILENT;
      default -> CloseReason.FAILED;
    };
  }

  /// Resets both ends.
  void end(CloseReason reason) {
    splice.close();
    finish();
    bridge.reset(reason);
    broker.reset(reason);
  }

  private void finish() {
    deadlines.cancel(deadline);
    splices.onPairEnded(splice.toBroker().deliveredBytes() + splice.toBridge().deliveredBytes());
  }

  // ---- timeouts

  private void onDeadline() {
    long nowNs = deadlines.nowNs();
    if (halfCloseDueNs() <= nowNs) {
      end(CloseReason.HALF_CLOSE_TIMEOUT);
    } else if (idleDueNs() <= nowNs) {
      end(CloseReason.IDLE_TIMEOUT);
    } else {
      Role dead = silence.dueNs() <= nowNs ? silence.check(nowNs, splice.lastMovedNs()) : null;
      if (dead == null) {
        scheduleNext();
      } else {
        splice.close();
        finish();
        resetBecauseOf(dead, CloseReason.SILENT);
      }
    }
  }

  /// Moving bytes does not reschedule the deadline. When it expires, the idle time is checked, and
  /// the deadline is set again if necessary.
  private void scheduleNext() {
    long dueNs = Math.min(silence.dueNs(), Math.min(idleDueNs(), halfCloseDueNs()));
    if (dueNs != NEVER) {
      deadlines.scheduleAt(deadline, dueNs);
    }
  }

  private long idleDueNs() {
    return timeouts.idle().isZero() ? NEVER : splice.lastMovedNs() + timeouts.idle().toNanos();
  }

  private long halfCloseDueNs() {
    return timeouts.halfClose().isZero() || !splice.isHalfClosed()
        ? NEVER
        : Math.max(halfClosedNs, splice.lastMovedNs()) + timeouts.halfClose().toNanos();
  }

  // ---- status

  long id() {
    return id;
  }

  InfoHash infoHash() {
    return infoHash;
  }

  /// The time at which the pair was opened, in milliseconds since 1970.
  long pairedMs() {
    return pairedMs;
  }

  /// Whether [LinkTally] counts the pair at this end, so that each pair is counted once. The other
  /// end can be a hop.
  boolean isCountedBy(Paired end) {
    return end == (bridge instanceof Paired ? bridge : broker);
  }

  /// The bytes that come from one end.
  Flow flowFrom(Role end) {
    return end == Role.BRIDGE ? splice.toBroker() : splice.toBridge();
  }
}
