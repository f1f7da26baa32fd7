package org.beaconrelay.machines.bridge;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Backoff;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.UntrustedRelays;
import org.beaconrelay.machines.tunnel.BridgeTunnel;
import org.beaconrelay.protocol.RejectReason;

/// The pool of links that a bridge keeps waiting at one relay, for one bridge CA. Each link is
/// replaced as soon as it is paired or closed, unless the pool has more than its [PoolSize].
///
/// **Thread:** the loop of the plan.
public final class LinkPool {
  static final String REJECTED = "rejected a broker: ";

  /// Limits the links that are opened at the same time. If all links of a large pool reconnected to
  /// a restarted relay at once, many would time out after the relay had done half of their work.
  /// Enough for 1,000 links in 8 s if the relay is 100 ms away.
  public static final int CONCURRENT_DIALS = 64;

  /// Limits the paired links whose counterpart has not proved yet that it is a broker. Anyone who
  /// knows the info_hash can open such links. With too few, stalled handshakes of strangers delay
  /// brokers. With too many, strangers hold the bridge's descriptors and TLS buffers.
  public static final int MAX_UNPROVED = 256;

  /// A position in the pool, which one link after another fills. It keeps the backoff between them.
  static final class Slot {
    final Backoff backoff;
    final boolean probes;

    Slot(Backoff backoff, boolean probes) {
      this.backoff = backoff;
      this.probes = probes;
    }
  }

  final Route route;
  final int authority;
  final Loop loop;
  final BridgePlan.PoolEvents owner;
  final BridgeLimits limits;
  private final BridgeCommands commands;
  private final Events events;
  private final RandomGenerator random;
  private final UntrustedRelays untrusted;
  private final int minSize;
  private final PoolSize size;
  private final Alarm alarm;

  /// The slots that wait for a permit to dial.
  private final Queue<Slot> due = new ArrayDeque<>();

  private int slots;
  private int permits = CONCURRENT_DIALS;
  private final Set<WaitingLink> dialling = new LinkedHashSet<>();

  /// These three collections have the oldest link first.
  private final SequencedSet<WaitingLink> waiting = new LinkedHashSet<>();

  private final Queue<WaitingLink> paired = new ArrayDeque<>();
  private final SequencedMap<WaitingLink, Long> unprovedSinceMs = new LinkedHashMap<>();

  private int failedHandshakesInARow;
  private boolean isStopped;

  LinkPool(
      Route route,
      int authority,
      Loop loop,
      BridgeLimits limits,
      BridgeCommands commands,
      Events events,
      RandomGenerator random,
      UntrustedRelays untrusted,
      BridgePlan.PoolEvents owner) {
    this.loop = loop;
    this.limits = limits;
    this.commands = commands;
    this.events = events;
    this.owner = owner;
    this.route = route;
    this.authority = authority;
    this.random = random;
    this.untrusted = untrusted;
    this.minSize = limits.pool();
    this.size = new PoolSize(minSize);
    this.alarm = new Alarm(loop, this::reconcile);
    reconcile(loop.nowMs());
  }

  private void reconcile(long nowMs) {
    while (!paired.isEmpty() && makeRoomForHandshake(nowMs)) {
      secure(paired.remove(), nowMs);
    }
    resize(nowMs);
    while (!isStopped && permits > 0 && !due.isEmpty()) {
      if (nowMs < untrusted.nextDialMs(route)) {
        alarm.addDeadline(untrusted.nextDialMs(route));
        return;
      }
      untrusted.onDial(route, nowMs);
      permits--;
      WaitingLink link = new WaitingLink(this, due.remove(), nowMs);
      dialling.add(link);
      link.dialling = commands.dial(link);
    }
  }

  private void resize(long nowMs) {
    alarm.addDeadline(size.reconcile(nowMs));
    for (; slots < size.wanted(); slots++) {
      due.add(new Slot(new Backoff(random), slots == 0));
    }
    if (slots > size.wanted()) {
      due.removeIf(this::dropIfSurplus);
    }
    if (slots > minSize && size.wanted() == minSize) {
      for (WaitingLink link : List.copyOf(waiting)) { // the relay pairs the oldest last
        if (waiting.size() > minSize && dropIfSurplus(link.slot)) {
          waiting.remove(link);
          link.close();
        }
      }
    }
  }

  private boolean dropIfSurplus(Slot slot) {
    boolean isSurplus = slots > size.wanted() && !slot.probes;
    slots -= isSurplus ? 1 : 0;
    return isSurplus;
  }

  /// Whether another handshake may begin. At [#MAX_UNPROVED], it closes the oldest one after a
  /// grace period: a real broker needs only two round trips.
  private boolean makeRoomForHandshake(long nowMs) {
    if (unprovedSinceMs.size() < MAX_UNPROVED) {
      return true;
    }
    long dueMs = unprovedSinceMs.firstEntry().getValue() + Timeouts.HANDSHAKE_GRACE_MS;
    if (nowMs < dueMs) {
      alarm.addDeadline(dueMs);
      return false;
    }
    WaitingLink oldest = unprovedSinceMs.firstEntry().getKey();
    reject(oldest, REJECTED + "no answer in time");
    oldest.close();
    return true;
  }

  private void secure(WaitingLink link, long nowMs) {
    link.state = WaitingLink.State.SECURING;
    unprovedSinceMs.put(link, nowMs);
    requireNonNull(link.dialling).secure();
    link.slot.backoff.afterSuccess();
    if (waiting.size() >= minSize) {
      size.shrink();
    }
    long leftMs = link.startMs + minSize * Timeouts.STRANGER_INTERVAL_MS - nowMs;
    if (failedHandshakesInARow >= minSize && leftMs > 0) {
      refillAfter(Duration.ofMillis(leftMs), link.slot, 0);
    } else {
      due.add(link.slot);
    }
  }

  /// @param keptPermits the permits to release after the pause
  private void refillAfter(Duration pause, Slot slot, int keptPermits) {
    loop.schedule(
        pause,
        () -> {
          permits += keptPermits;
          due.add(slot);
          reconcile(loop.nowMs());
        });
  }

  // ---- the steps of a link

  /// @return whether the link was dialling or waiting
  private boolean advance(WaitingLink link, WaitingLink.State next) {
    if (dialling.remove(link)) {
      permits++;
    } else if (!waiting.remove(link)) {
      return false; // the pool has closed it
    }
    link.state = next;
    return true;
  }

  private void onTrusted() {
    if (untrusted.forget(route)) {
      owner.onDialsAllowed();
    }
  }

  void onWaiting(WaitingLink link) {
    if (link.state == WaitingLink.State.DIALLING && advance(link, WaitingLink.State.WAITING)) {
      onTrusted();
      waiting.add(link);
      link.waitingMs = loop.nowMs();
      events.onDecision(() -> "links that wait at %s: %d".formatted(route.name(), waiting.size()));
      reconcile(loop.nowMs());
    }
  }

  void onPaired(WaitingLink link) {
    boolean hasWaited = link.state == WaitingLink.State.WAITING;
    if (advance(link, WaitingLink.State.PAIRED)) {
      if (!hasWaited) {
        onTrusted();
      }
      link.pairedMs = loop.nowMs();
      link.waitingMs = hasWaited ? link.waitingMs : link.pairedMs;
      paired.add(link);
      events.onDecision(() -> "%s has paired a link".formatted(route.name()));
      reconcile(loop.nowMs());
    }
  }

  void onFailure(WaitingLink link, IOException problem) {
    boolean wasWaiting = link.state == WaitingLink.State.WAITING;
    if (!advance(link, WaitingLink.State.DONE)) {
      return;
    }
    events.onDecision(
        () -> "a link to %s has failed: %s".formatted(route.name(), problem.getMessage()));
    size.shrink();
    if (wasWaiting) {
      owner.onLinkLost();
    }
    if (untrusted.onFailure(route, problem, loop.nowMs())) {
      owner.onDialsAllowed();
    }
    Backoff backoff = link.slot.backoff;
    if (problem instanceof RejectedException rejected) {
      refillAfter(backoff.afterRejection(rejected), link.slot, 0);
      if (rejected.reason() == RejectReason.DRAINING) {
        owner.onDraining(route);
      }
    } else {
      // A failed dial keeps its permit. So a few links try a relay that is down, not the whole
      // pool.
      int keptPermits = wasWaiting ? 0 : 1;
      permits -= keptPermits;
      Duration lasted = Duration.ofMillis(loop.nowMs() - link.startMs);
      refillAfter(backoff.afterFailure(lasted), link.slot, keptPermits);
      if (wasWaiting && link.probes()) {
        List.copyOf(waiting).forEach(this::renew); // they use the same path
      }
    }
    reconcile(loop.nowMs());
  }

  void onSecured(WaitingLink link) {
    link.state = WaitingLink.State.DONE;
    unprovedSinceMs.remove(link);
    failedHandshakesInARow = 0;
    long nowMs = loop.nowMs();
    boolean hasQueued = link.pairedMs - link.waitingMs <= Timeouts.PAIRED_AT_ONCE_MS;
    size.onTunnel(hasQueued, nowMs - link.pairedMs, nowMs);
    owner.onSecured(hasQueued);
    reconcile(nowMs);
  }

  void onHandshakeFailed(WaitingLink link, String problem) {
    if (link.state == WaitingLink.State.SECURING) {
      reject(link, problem);
      reconcile(loop.nowMs());
    }
  }

  /// Any thread.
  BridgeTunnel newTunnel(TunnelPeer peer) {
    return new BridgeTunnel(peer.link, events, limits.counters(), limits.tag(), peer::onHello);
  }

  private void reject(WaitingLink link, String problem) {
    link.state = WaitingLink.State.DONE;
    unprovedSinceMs.remove(link);
    failedHandshakesInARow++;
    size.shrink();
    owner.onRejected(problem);
  }

  // ---- calls from the plan

  /// Begins the dials that [UntrustedRelays] has held back.
  void resume() {
    alarm.addDeadline(loop.nowMs());
  }

  /// Replaces the link that has waited longest. The relay pairs the new one first.
  void renewOldest() {
    if (!waiting.isEmpty()) {
      renew(waiting.getFirst());
      reconcile(loop.nowMs());
    }
  }

  private void renew(WaitingLink link) {
    waiting.remove(link);
    link.close();
    due.add(link.slot);
  }

  /// Closes the links that have not begun their handshake.
  void stop() {
    isStopped = true;
    for (Collection<WaitingLink> links : List.of(dialling, waiting, paired)) {
      links.forEach(WaitingLink::close);
      links.clear();
    }
  }
}
