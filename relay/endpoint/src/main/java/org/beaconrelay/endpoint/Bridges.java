package org.beaconrelay.endpoint;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.beaconrelay.endpoint.PeerStatus.Peer;
import org.beaconrelay.endpoint.Relays.Replica;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.protocol.EnrolmentMark;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// What a broker knows of its bridges, and of the relays at which they wait. Every [BridgeSearch]
/// uses and updates it.
///
/// **Thread:** any.
final class Bridges {
  /// Limits concurrent handshakes during a burst of callers. The value is an estimate, not a
  /// measured optimum.
  static final int HANDSHAKES_PER_PROCESSOR = 16;

  private static final Duration SUSPICION = Duration.ofSeconds(10);

  /// How the bridges of one CA are reached. An attempt uses the same from its announce to its
  /// end-to-end handshake.
  ///
  /// @param enrols whether it can only enrol: see [EnrolmentMark]
  record Access(LinkDialler dialler, EndToEndTls endToEnd, boolean enrols) {}

  /// A relay through which a tunnel was lost.
  private record Lost(SocketAddress address, long atNs) {}

  private final Broker.Settings settings;
  private final boolean shares;
  private final EndpointObserver observer;
  private final EventLoopGroup loops;
  private final Relays relays;
  private final Reachability reachability;
  private final Semaphore handshakes =
      new Semaphore(HANDSHAKES_PER_PROCESSOR * Runtime.getRuntime().availableProcessors());
  private final AtomicReference<@Nullable ServiceOffer> lastOffer = new AtomicReference<>();
  private volatile @Nullable Replica lastGood;
  private volatile @Nullable Lost lastLost;
  private volatile Access access;

  /// @param shares whether tunnels can be shared
  /// @throws IllegalArgumentException if the key does not match the certificate
  /// @throws IOException if the authorities for the relay cannot be loaded
  Bridges(Broker.Settings settings, EventLoopGroup loops, EndpointObserver observer, boolean shares)
      throws IOException {
    this.settings = settings;
    this.shares = shares;
    this.observer = observer;
    this.loops = loops;
    this.relays = new Relays(observer, HostNames::resolve);
    this.reachability = new Reachability(new Peer("bridge", "", ""), observer);
    this.access = newAccess(settings.identity(), settings.trust());
    relays.use(settings.relays(), settings.proxies());
  }

  Broker.Settings settings() {
    return settings;
  }

  EndpointObserver observer() {
    return observer;
  }

  Relays relays() {
    return relays;
  }

  /// Whether a bridge can be reached. Its links are the open tunnels.
  Reachability reachability() {
    return reachability;
  }

  /// Limits the searches that do a handshake at the same time.
  Semaphore handshakes() {
    return handshakes;
  }

  // ---- access

  /// @param identity can have an enrolment certificate
  Access newAccess(EndpointIdentity identity, RelayTrust trust) throws IOException {
    boolean enrols = EnrolmentMark.isOn(identity.certificate());
    return new Access(
        new LinkDialler(loops, trust, Role.BROKER, identity),
        new EndToEndTls(
            Role.BROKER,
            identity,
            InstantSource.system(),
            false,
            settings.requirePostQuantum(),
            shares && !enrols), // certificates are issued through a tunnel of the first version
        enrols);
  }

  Access access() {
    return access;
  }

  /// Uses this access for new tunnels, also one of another bridge CA.
  synchronized void use(Access next) {
    access = next;
    notifyAll();
  }

  /// Waits until this broker has a certificate.
  synchronized Access awaitCertificate(long dueNs) throws IOException {
    try {
      while (access.enrols()) {
        long leftNs = dueNs - System.nanoTime();
        if (leftNs <= 0) {
          throw new IOException("this broker has no certificate yet");
        }
        TimeUnit.NANOSECONDS.timedWait(this, leftNs);
      }
      return access;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    }
  }

  /// Whether this broker has no certificate yet.
  boolean enrols() {
    return access.enrols();
  }

  /// See [EndpointIdentity#expiring].
  X509Certificate expiring() {
    return access.endToEnd().expiring();
  }

  // ---- the best relay

  /// How many tunnels each event loop should have: two, if they can lead through different relays.
  /// Then one of them can fail.
  int tunnelsPerLoop() {
    return Math.clamp(relays.status().size(), 1, 2);
  }

  /// A bridge was found here.
  void onFound(Replica replica) {
    lastGood = replica;
  }

  /// A tunnel through this relay was lost. For some time, others are tried first: a relay that
  /// stands still accepts connections, but does not answer.
  void onLost(SocketAddress relay) {
    lastLost = new Lost(relay, System.nanoTime());
  }

  private boolean isSuspect(Replica replica) {
    Lost lost = lastLost;
    return lost != null
        && replica.address().equals(lost.address())
        && System.nanoTime() - lost.atNs() < SUSPICION.toNanos();
  }

  /// The one that was good last comes first. Those that are used, or were just lost, come last.
  List<Replica> inOrder(List<Replica> replicas, Set<SocketAddress> used) {
    List<Replica> ordered = new ArrayList<>(replicas);
    Replica first = lastGood;
    if (first != null && ordered.remove(first)) {
      ordered.addFirst(first);
    }
    ordered.sort(Comparator.comparing(replica -> used.contains(replica.address())));
    ordered.sort(Comparator.comparing(this::isSuspect));
    return ordered;
  }

  // ---- services

  /// All bridges of one CA must offer the same services, because a caller can get any of them.
  void check(ServiceOffer offer) {
    ServiceOffer earlier = lastOffer.getAndSet(offer);
    if (earlier != null && !earlier.equals(offer)) {
      observer.onProblem(
          "another bridge of this CA offers other services: %s instead of %s, and callers get either"
                  .formatted(offer, earlier)
              + " bridge. Start all of them with the same --service names");
    }
    for (Listener listener : settings.listen()) {
      if (!offer.has(listener.service())) {
        observer.onProblem(
            "--listen wants the service \"%s\", but the bridge offers %s"
                .formatted(listener.service(), offer));
      }
    }
  }
}
