package org.beaconrelay.endpoint.broker;

import static java.util.Comparator.comparing;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.endpoint.broker.plan.DialProblems;
import org.beaconrelay.endpoint.broker.plan.Routes;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.net.ChannelLoop;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.status.Reachability;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;
import org.beaconrelay.endpoint.tunnel.shared.SharedTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// Opens one tunnel with an enrolment certificate. It tries the relays in turn until a bridge has
/// proved its identity.
///
/// **Thread:** confined to one; blocks.
final class EnrolmentSearch {
  private final Access access;
  private final Relays relays;
  private final Reachability bridge;
  private final EnrolmentChoice choice;
  private final ChannelLoop loop;
  private final Routes routes = new Routes(ThreadLocalRandom.current());

  /// @param bridge gets a failure if no bridge waits at any relay
  EnrolmentSearch(
      Access access, Relays relays, Reachability bridge, EnrolmentChoice choice, EventLoop loop) {
    this.access = access;
    this.relays = relays;
    this.bridge = bridge;
    this.choice = choice;
    this.loop = new ChannelLoop(loop);
  }

  /// Searches until the time is up, but tries each relay at least once.
  ///
  /// @throws IOException why no bridge was found
  BrokerTunnel find(Duration atMost) throws IOException {
    long dueMs = loop.nowMs() + atMost.toMillis();
    DialProblems problems = new DialProblems(atMost.toMillis());
    while (true) {
      List<Replica> all = lookUp(problems);
      BrokerTunnel found = tryEach(all, () -> waitMs(all.size(), dueMs), problems);
      if (found != null) {
        return found;
      }
      long nowMs = loop.nowMs();
      long nextMs = Math.min(routes.nextReadyMs(nowMs), nowMs + Timeouts.LOOKUP_MS);
      if (nextMs >= dueMs
          || routes.arePausedUntil(dueMs)
          || !Waits.sleep(Duration.ofMillis(nextMs - nowMs))) {
        throw problems.cause(false, nowMs);
      }
    }
  }

  private long waitMs(int relayCount, long dueMs) {
    long leftMs = dueMs - loop.nowMs();
    return relayCount == 1
        ? Math.max(1, leftMs)
        : Math.max(Timeouts.PAIRING_HEAD_START_MS, Math.min(choice.waitMs(), leftMs));
  }

  /// Tries each relay once, and waits only briefly for a bridge there.
  ///
  /// @throws IOException why no bridge was found
  BrokerTunnel findOnce() throws IOException {
    DialProblems problems = new DialProblems(Timeouts.PAIRING_HEAD_START_MS);
    BrokerTunnel found = tryEach(lookUp(problems), () -> Timeouts.PAIRING_HEAD_START_MS, problems);
    if (found == null) {
      throw problems.cause(false, loop.nowMs());
    }
    return found;
  }

  private List<Replica> lookUp(DialProblems problems) {
    List<Replica> all = relays.lookUp();
    routes.replace(all);
    if (all.isEmpty()) {
      problems.onFailure(new IOException(DialProblems.UNRESOLVED), loop.nowMs());
    }
    return all;
  }

  private @Nullable BrokerTunnel tryEach(
      List<Replica> all, LongSupplier waitMs, DialProblems problems) {
    List<Replica> untried = new ArrayList<>(all);
    untried.retainAll(routes.ready(Set.of(), loop.nowMs()));
    // A relay that hangs costs ten seconds, so those with a tunnel go first.
    Set<PeerStatus.Peer> working = Relays.count(bridge.links()).keySet();
    untried.sort(comparing(replica -> !working.contains(replica.peer())));
    if (choice.hasFailed()) {
      Collections.shuffle(untried); // a bridge that works may wait only at another relay
    }
    while (!untried.isEmpty() && !Thread.currentThread().isInterrupted()) {
      List<Replica> tried = List.copyOf(untried); // all have failed if `connect` throws
      try (BrokerLink link = BrokerLink.connect(access, relays, loop.netty(), tried)) {
        tried = List.of(link.replica());
        BridgeTag tag = choice.hasFailed() ? choice.next(listAt(link.replica())) : BridgeTag.NONE;
        if (tag.equals(BridgeTag.NONE)) {
          pair(link, waitMs.getAsLong(), untried.size() == 1, problems);
        } else {
          link.pair(tag, Math.min(waitMs.getAsLong(), choice.patienceMs()), () -> {});
        }
        return secure(link);
      } catch (IOException e) {
        untried.removeAll(tried);
        tried.forEach(replica -> routes.onFailure(replica, e, loop.nowMs()));
        problems.onFailure(e, loop.nowMs());
      }
    }
    return null;
  }

  private List<Integer> listAt(Replica replica) {
    try {
      return BrokerLink.list(access, loop.netty(), replica).tags();
    } catch (IOException _) {
      return List.of(); // an earlier relay has no list, and other failures show in the pairing
    }
  }

  private @Nullable BrokerTunnel secure(BrokerLink link) throws IOException {
    try {
      return link.secure(choice.patienceMs(), new EnrolmentTunnel(), EnrolmentSearch::refuseShared);
    } catch (IOException e) {
      choice.onFailure();
      throw e;
    }
  }

  /// @param isLast whether there is no other relay where the bridge could wait
  private void pair(BrokerLink link, long waitMs, boolean isLast, DialProblems problems)
      throws IOException {
    AtomicBoolean waits = new AtomicBoolean(isLast);
    Runnable report =
        () -> {
          if (waits.get() && bridge.status().links() == 0) {
            bridge.onFailure(DialProblems.whileWaiting(link.isQueued()));
          }
        };
    try {
      link.pair(
          BridgeTag.NONE,
          waitMs,
          () -> loop.schedule(Duration.ofMillis(Timeouts.NO_BRIDGE_MS), report));
    } catch (RejectedException e) {
      if (e.reason() == RejectReason.WAIT_TIMEOUT) {
        choice.onWaitTimeout(link.isQueued());
      }
      throw e;
    } finally {
      waits.set(false);
      problems.onWaiting(link.isQueued());
    }
  }

  private static SharedTunnel refuseShared(SecuredLink link) {
    throw new IllegalStateException("TLS offers only the first version for this certificate");
  }
}
