package org.beaconrelay.endpoint;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.endpoint.Relays.Replica;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// The waiting links of a bridge at one replica. Each link is replaced as soon as it is paired or
/// closed.
///
/// **Thread:** any. **Owns:** one virtual thread per waiting link, and the link until it is paired.
final class WaitingPool {
  /// The minimum average interval between new links while no counterpart is a broker. It limits the
  /// load that strangers can cause. It must be short: brokers that arrive while no link waits queue
  /// at the relay, which serves the newest first.
  private static final Duration STRANGER_INTERVAL = Duration.ofMillis(20);

  /// Limits the links that are opened at the same time. If all links of a large pool reconnected to
  /// a restarted relay at once, many would time out after the relay had done half of their work.
  /// Enough for 1,000 links in 8 s if the relay is 100 ms away.
  static final int CONCURRENT_HANDSHAKES = 64;

  private final Replica replica;
  private final Bridge.Settings settings;
  private final LinkDialler dialler;
  private final UnprovedLinks unproved;
  private final BridgeLinks bridge;
  private final Reachability relay;
  private final List<Thread> threads;

  /// The links that the relay has accepted, the oldest first.
  private final Queue<DialledLink> waiting = new ConcurrentLinkedQueue<>();

  private final Set<DialledLink> renewed = ConcurrentHashMap.newKeySet();
  private final Semaphore handshakes = new Semaphore(CONCURRENT_HANDSHAKES);

  /// @param unproved takes the paired links
  /// @param relay gets the results of the links
  WaitingPool(
      Replica replica,
      Bridge.Settings settings,
      LinkDialler dialler,
      UnprovedLinks unproved,
      Reachability relay,
      BridgeLinks bridge) {
    this.replica = replica;
    this.settings = settings;
    this.dialler = dialler;
    this.unproved = unproved;
    this.relay = relay;
    this.bridge = bridge;
    this.threads =
        IntStream.range(0, settings.pool())
            .mapToObj(
                i ->
                    Thread.ofVirtual()
                        .name("beacon-bridge-link")
                        .unstarted(() -> keepWaiting(i == 0)))
            .toList();
  }

  void start() {
    threads.forEach(Thread::start);
  }

  /// Closes the waiting links, but not the paired ones.
  void stop() {
    Waits.stop(threads);
  }

  /// Replaces the link that has waited longest. The relay pairs the newest link first, so a broker
  /// meets this bridge soon, also if others wait at the same relay.
  void renewOldest() {
    DialledLink oldest = waiting.poll();
    if (oldest != null) {
      renewed.add(oldest);
      oldest.close();
    }
  }

  /// @param probes see [DialledLink#probeOften]
  private void keepWaiting(boolean probes) {
    Backoff backoff = new Backoff(ThreadLocalRandom.current());
    try {
      while (true) {
        // After a failure the permit is kept during the pause. So a few links try a relay that is
        // down, and not the whole pool.
        try (HandshakePermit permit = HandshakePermit.acquire(handshakes)) {
          Thread.sleep(waitOnce(backoff, permit, probes));
        }
      }
    } catch (InterruptedException e) {
      // Stopped.
    }
  }

  /// @param permit is released as soon as the relay has accepted or rejected the link
  /// @return the delay before the next link
  private Duration waitOnce(Backoff backoff, HandshakePermit permit, boolean probes)
      throws InterruptedException {
    long startNs = System.nanoTime();
    try {
      DialledLink link = dialler.dial(replica);
      if (probes) {
        link.probeOften();
      }
      boolean paired = false;
      try {
        link.awaitPaired(0, () -> onWaiting(link, permit));
        permit.close();
        relay.onConnected();
        bridge.onWaiting();
        unproved.add(link);
        paired = true;
        bridge.onPaired(link, unproved);
        backoff.afterSuccess();
        return pauseAfterPairing(since(startNs));
      } catch (IOException e) {
        if (renewed.remove(link)) {
          return Duration.ZERO;
        }
        if (probes && waiting.contains(link)) {
          renewAll(); // they have taken the same way
        }
        throw e;
      } finally {
        waiting.remove(link);
        renewed.remove(link);
        relay.onLinkClosed(link.channel());
        if (!paired) {
          link.close();
        }
      }
    } catch (RejectedException e) {
      permit.close();
      Duration pause = backoff.afterRejection(e);
      if (e.reason() == RejectReason.DRAINING) {
        bridge.onDraining(replica);
      } else if (e.reason() == RejectReason.ADDRESS_LIMIT && waiting.isEmpty()) {
        bridge.onAddressLimit(replica);
      }
      if (e.reason() != RejectReason.WAIT_TIMEOUT) {
        onFailure(e.getMessage());
      }
      return pause;
    } catch (IOException e) {
      onFailure(ErrorText.of(e));
      return backoff.afterFailure(since(startNs));
    }
  }

  private void renewAll() {
    for (int left = waiting.size(); left > 0; left--) {
      renewOldest();
    }
  }

  private Duration pauseAfterPairing(Duration lasted) {
    Duration left = STRANGER_INTERVAL.multipliedBy(settings.pool()).minus(lasted);
    boolean strangersOnly = unproved.failuresInARow() >= settings.pool();
    return strangersOnly && left.isPositive() ? left : Duration.ZERO;
  }

  private static Duration since(long startNs) {
    return Duration.ofNanos(System.nanoTime() - startNs);
  }

  // ---- the relay

  private void onWaiting(DialledLink link, HandshakePermit permit) {
    permit.close();
    waiting.add(link);
    relay.onLinkOpened(link.channel());
    bridge.onWaiting();
  }

  private void onFailure(@Nullable String why) {
    if (!Thread.currentThread().isInterrupted()) {
      relay.onFailure(String.valueOf(why));
    }
  }
}
