package org.beaconrelay.endpoint;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.endpoint.Bridges.Access;
import org.beaconrelay.endpoint.Relays.Replica;
import org.beaconrelay.endpoint.tunnel.BrokerTunnel;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.OpenedTunnel;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.SharedBrokerTunnel;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// Opens one tunnel to a bridge. It tries all relays in turn until a bridge has proved its identity
/// or the time is up.
///
/// **Thread:** confined to one; blocks.
final class BridgeSearch {
  /// The maximum wait per relay if there are several, because the bridge may wait at another one.
  private static final Duration WAIT_AT_ONE_OF_MANY = Duration.ofSeconds(2);

  /// When a broker that still waits reports that there is no bridge. Links that a busy bridge
  /// replaces are back earlier.
  private static final long NO_BRIDGE_AFTER_MS = 1_000;

  private static final String UNRESOLVED = "the name of the relay cannot be resolved";

  private final Bridges bridges;
  private final EventLoop loop;
  private final BrokerTunnel.Owner owner;
  private final @Nullable BrokerSessions sessions;
  private final @Nullable Access enrolment;
  private final Semaphore handshakes;
  private final Duration waitTimeout;
  private final long dueNs;

  /// The first counterpart that did not prove that it is the bridge. The operator must see that,
  /// whatever later attempts return.
  private @Nullable IOException falseBridge;

  /// @param loop the event loop of the tunnel
  /// @param owner gets a tunnel that carries one connection after the other
  /// @param sessions get a tunnel that is shared; null for a search to enrol
  /// @param enrolment the access for a search to enrol, otherwise null
  BridgeSearch(
      Bridges bridges,
      EventLoop loop,
      BrokerTunnel.Owner owner,
      @Nullable BrokerSessions sessions,
      @Nullable Access enrolment) {
    this.bridges = bridges;
    this.loop = loop;
    this.owner = owner;
    this.sessions = sessions;
    this.enrolment = enrolment;
    // Enrolment does not wait for callers: they all fail if the certificate expires.
    this.handshakes = enrolment == null ? bridges.handshakes() : new Semaphore(1);
    this.waitTimeout = bridges.settings().waitTimeout();
    this.dueNs = System.nanoTime() + waitTimeout.toNanos();
  }

  /// Searches until the wait timeout.
  ///
  /// @throws IOException the last failure, if no bridge was found
  OpenedTunnel find() throws IOException {
    try {
      OpenedTunnel found = tryUntilDue();
      if (falseBridge != null) {
        bridges.observer().onProblem("delayed a connection: " + falseBridge.getMessage());
      }
      return found;
    } catch (IOException e) {
      throw falseBridge == null ? e : falseBridge;
    }
  }

  /// Tries each relay once, and waits only briefly for a bridge there.
  ///
  /// @throws IOException the last failure, if no bridge was found
  OpenedTunnel findOnce() throws IOException {
    List<Replica> untried = bridges.inOrder(bridges.relays().lookUp(), Set.of());
    IOException problem = new IOException(UNRESOLVED);
    while (!untried.isEmpty() && !Thread.currentThread().isInterrupted()) {
      try {
        return pairAtOneOf(untried, WAIT_AT_ONE_OF_MANY);
      } catch (RejectedException e) {
        boolean isAlone = e.reason() == RejectReason.WAIT_TIMEOUT;
        problem = isAlone ? new NoBridgeException(WAIT_AT_ONE_OF_MANY, e) : e;
      } catch (IOException e) {
        problem = e;
      }
    }
    throw falseBridge == null ? problem : falseBridge;
  }

  private OpenedTunnel tryUntilDue() throws IOException {
    Set<SocketAddress> used = sessions == null ? Set.of() : sessions.addresses(loop);
    Backoff backoff = new Backoff(ThreadLocalRandom.current());
    IOException problem = new IOException("no relay was tried");
    boolean tried = false;
    while (true) {
      access(); // the relays can be others when there is a certificate
      List<Replica> untried = bridges.inOrder(bridges.relays().lookUp(), used);
      Duration atOne = untried.size() == 1 ? waitTimeout : WAIT_AT_ONE_OF_MANY;
      Duration pause = Backoff.MAX_REQUESTED;
      if (untried.isEmpty()) {
        problem = new IOException(UNRESOLVED);
        pause = backoff.afterFailure(Duration.ZERO);
      }
      while (!untried.isEmpty()) {
        long startNs = System.nanoTime();
        if (tried && (startNs - dueNs >= 0 || Thread.currentThread().isInterrupted())) {
          throw problem;
        }
        tried = true;
        Duration wanted;
        try {
          return pairAtOneOf(untried, atOne);
        } catch (RejectedException e) {
          if (e.reason() == RejectReason.DRAINING && sessions != null) {
            sessions.onDraining();
          }
          boolean isAlone = e.reason() == RejectReason.WAIT_TIMEOUT;
          problem = isAlone ? new NoBridgeException(waitTimeout, e) : e;
          wanted = backoff.afterRejection(e);
        } catch (IOException e) {
          problem = e;
          wanted = backoff.afterFailure(Duration.ofNanos(System.nanoTime() - startNs));
        }
        pause = wanted.compareTo(pause) < 0 ? wanted : pause;
      }
      if (System.nanoTime() + pause.toNanos() - dueNs >= 0 || !Waits.sleep(pause)) {
        throw problem;
      }
    }
  }

  private Access access() throws IOException {
    return enrolment == null ? bridges.awaitCertificate(dueNs) : enrolment;
  }

  /// Pairs with a bridge at the first replica that answers. Holds a handshake permit, but not while
  /// it waits for a bridge.
  ///
  /// @param untried loses the replicas that were tried
  /// @param atMost maximum wait at this replica, from the moment it has the permit
  private OpenedTunnel pairAtOneOf(List<Replica> untried, Duration atMost) throws IOException {
    try (HandshakePermit permit = HandshakePermit.acquire(handshakes, dueNs)) {
      long untilNs = Math.min(dueNs, System.nanoTime() + atMost.toNanos());
      Access using = access();
      DialledLink link = connect(using.dialler(), untried);
      boolean found = false;
      try {
        awaitReady(link);
        long waitMs = Math.max(1, (untilNs - System.nanoTime()) / 1_000_000);
        announce(link, waitMs, permit, untried.isEmpty());
        OpenedTunnel tunnel = secure(using, link);
        bridges.onFound(link.replica());
        found = true;
        return tunnel;
      } finally {
        if (!found) {
          link.close();
        }
      }
    }
  }

  private DialledLink connect(LinkDialler dialler, List<Replica> untried) throws IOException {
    AtomicReference<@Nullable IOException> last = new AtomicReference<>();
    try {
      DialledLink link =
          DialledLink.connect(
              dialler, loop, untried, (replica, problem) -> last.set(failure(replica, problem)));
      untried.remove(link.replica());
      return link;
    } catch (IOException e) {
      untried.clear();
      IOException named = last.get();
      throw named == null ? e : named;
    }
  }

  private void awaitReady(DialledLink link) throws IOException {
    try {
      link.awaitReady();
    } catch (IOException e) {
      throw failure(link.replica(), e);
    }
  }

  private IOException failure(Replica replica, Throwable problem) {
    onFailure(bridges.relays().at(replica), problem);
    return new IOException("%s: %s".formatted(replica.peer(), ErrorText.of(problem)), problem);
  }

  private void onFailure(Reachability relay, Throwable problem) {
    if (!Thread.currentThread().isInterrupted() && !loop.isShuttingDown()) {
      relay.onFailure(ErrorText.of(problem));
    }
  }

  /// @param isLast whether there is no other relay where the bridge could wait
  private void announce(DialledLink link, long waitMs, HandshakePermit permit, boolean isLast)
      throws IOException {
    Reachability relay = bridges.relays().at(link.replica());
    AtomicBoolean waits = new AtomicBoolean(isLast);
    try {
      link.awaitPaired(
          waitMs,
          () -> {
            permit.close();
            relay.onConnected();
            loop.schedule(
                () -> reportNoBridge(waits.get()), NO_BRIDGE_AFTER_MS, TimeUnit.MILLISECONDS);
          });
      relay.onConnected();
    } catch (RejectedException e) {
      if (e.reason() != RejectReason.WAIT_TIMEOUT) {
        relay.onFailure(String.valueOf(e.getMessage()));
      }
      throw e;
    } catch (IOException e) {
      onFailure(relay, e);
      throw e;
    } finally {
      waits.set(false);
    }
  }

  private void reportNoBridge(boolean waits) {
    if (waits && bridges.reachability().status().links() == 0) {
      bridges.reachability().onFailure(NoBridgeException.STATE);
    }
  }

  private OpenedTunnel secure(Access using, DialledLink link) throws IOException {
    BrokerTunnel single = new BrokerTunnel(link.channel(), owner);
    SharedBrokerTunnel shared =
        sessions == null ? null : new SharedBrokerTunnel(link.channel(), sessions);
    try {
      boolean isShared = link.secure(using.endToEnd(), single, shared);
      OpenedTunnel tunnel = isShared && shared != null ? shared : single;
      ServiceOffer offer = Waits.await(tunnel.offer(), using.endToEnd().timeout());
      if (!using.enrols()) {
        bridges.check(offer);
      }
      return tunnel;
    } catch (DeniedException e) {
      throw e;
    } catch (IOException e) {
      IOException problem =
          new IOException(
              "relay %s: the peer did not prove that it is the bridge: %s"
                  .formatted(link.replica().relay(), ErrorText.of(e)),
              e);
      falseBridge = falseBridge == null ? problem : falseBridge;
      throw problem;
    }
  }
}
