package org.beaconrelay.cluster;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.beaconrelay.cluster.LinkMessage.Alive;
import org.beaconrelay.cluster.LinkMessage.Offered;
import org.beaconrelay.cluster.LinkMessage.Withdrawn;
import org.beaconrelay.server.ReplicaLinks;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.OtherReplica;
import org.beaconrelay.server.replicas.RemoteBridge;

/// The connection to another member. Each side first sends all bridge links that wait at it, and
/// then every change. A member's offers are valid until the connection ends, so nothing has to be
/// repeated or compared.
///
/// **Thread:** one that receives, one that sends, and any for the rest. **Owns:** its socket.
final class ReplicaSession implements OtherReplica {
  private static final long ALIVE_INTERVAL_MS = 500;

  /// After this time without a message, other members are preferred.
  private static final long SUSPECT_NS = 1_500_000_000L;

  /// After a failed hop, no other hop goes to the member for this long.
  private static final long PAUSE_NS = 900_000_000L;

  /// Maximum number of unsent changes. If a slow member is further behind, the connection is
  /// closed, and the next one starts with all links.
  private static final int MAX_UNSENT = 1 << 16;

  /// Links of one member that are kept: more than a relay has descriptors for.
  private static final int MAX_LINKS = 1 << 20;

  private static final int BATCH = 1_000;

  /// How long changes are collected and then sent together, because a write costs much more than a
  /// change.
  private static final Duration BATCH_TIME = Duration.ofMillis(2);

  private final MemberConnection connection;
  private final ReplicaLinks links;
  private final BlockingQueue<Change> unsent = new LinkedBlockingQueue<>(MAX_UNSENT);
  private final Map<Long, RemoteBridge> known = new ConcurrentHashMap<>();
  private volatile long heardNs = System.nanoTime();
  private volatile long pausedUntilNs = System.nanoTime();
  private volatile boolean behind;
  private volatile boolean isDistrusted;

  private record Change(Offer offer, boolean withdrawn) {}

  ReplicaSession(MemberConnection connection, ReplicaLinks links) {
    this.connection = connection;
    this.links = links;
  }

  // ---- receive

  /// Receives until the connection ends. Then the links of the member are forgotten.
  ///
  /// @return why it has ended
  String receive() {
    try {
      while (true) {
        receiveSome();
      }
    } catch (EOFException _) {
      return "it has left";
    } catch (SocketTimeoutException _) {
      return "no message for %d s".formatted(MemberConnection.SILENCE_MS / 1_000);
    } catch (IOException e) {
      return isDistrusted
          ? "its certificate is no longer accepted"
          : String.valueOf(e.getMessage());
    } finally {
      close();
      links.remove(known.values());
    }
  }

  private void receiveSome() throws IOException {
    List<RemoteBridge> added = new ArrayList<>();
    List<RemoteBridge> removed = new ArrayList<>();
    do {
      switch (LinkMessage.read(connection.in())) {
        case Offered offered -> {
          RemoteBridge bridge = bridgeOf(offered);
          if (known.putIfAbsent(offered.ticket().id(), bridge) == null) {
            added.add(bridge);
          }
        }
        case Withdrawn(long id) -> {
          RemoteBridge bridge = known.remove(id);
          if (bridge != null) {
            removed.add(bridge);
          }
        }
        case Alive() -> {}
      }
    } while (connection.in().available() > 0 && added.size() + removed.size() < BATCH);
    heardNs = System.nanoTime();
    if (known.size() > MAX_LINKS) {
      throw new UnfitMemberException("has more than %d waiting links".formatted(MAX_LINKS));
    }
    links.add(added);
    links.remove(removed);
  }

  private RemoteBridge bridgeOf(Offered offered) {
    long waitedNs = TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(offered.waitedMs()));
    return links.newBridge(
        this, offered.ticket(), offered.infoHash(), offered.tag(), System.nanoTime() - waitedNs);
  }

  // ---- send

  /// Queues a change. Never blocks.
  void tell(Offer offer, boolean withdrawn) {
    if (!unsent.offer(new Change(offer, withdrawn))) {
      behind = true;
    }
  }

  /// Sends all links and then every change, until the connection ends. Changes must be queued
  /// before this call, so that none is missed. Some are therefore sent twice.
  void send() {
    try {
      for (Offer offer : links.offers().all()) {
        write(offer);
      }
      while (!behind) {
        connection.out().flush();
        Change change = unsent.poll(ALIVE_INTERVAL_MS, TimeUnit.MILLISECONDS);
        if (change == null) {
          new Alive().write(connection.out());
        } else {
          Thread.sleep(BATCH_TIME);
        }
        while (change != null) {
          write(change);
          change = unsent.poll();
        }
      }
    } catch (IOException _) {
      // The receiving thread reports why the connection has ended.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      close();
    }
  }

  private void write(Change change) throws IOException {
    if (change.withdrawn()) {
      new Withdrawn(change.offer().ticket().id()).write(connection.out());
    } else {
      write(change.offer());
    }
  }

  private void write(Offer offer) throws IOException {
    long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - offer.sinceNs());
    new Offered(
            offer.ticket(),
            offer.place().infoHash(),
            (int) Math.min(waitedMs, 0xFFFF_FFFFL),
            offer.place().tag())
        .write(connection.out());
  }

  /// See [Cluster#endDistrusted].
  void closeIfDistrusted(ClusterTls tls, Duration delay, long nowNs) {
    if (connection.trust().hasEnded(tls, delay, nowNs)) {
      isDistrusted = true;
      close();
    }
  }

  /// Ends the connection. Idempotent.
  void close() {
    try {
      connection.socket().close();
    } catch (IOException _) {
      // The descriptor is released anyway.
    }
  }

  // ---- the member

  long id() {
    return connection.hello().id();
  }

  /// Whether this side has opened the connection.
  boolean isDialled() {
    return connection.dialled();
  }

  /// Where the member accepts connections of the cluster.
  InetSocketAddress address() {
    return new InetSocketAddress(connection.socket().getInetAddress(), connection.hello().port());
  }

  /// The number of bridge links that wait at the member.
  int knownLinks() {
    return known.size();
  }

  /// The bridge links that wait at the member, read one at a time.
  Stream<RemoteBridge> knownBridges() {
    return known.values().stream();
  }

  @Override
  public InetSocketAddress hopAddress() {
    return new InetSocketAddress(
        connection.socket().getInetAddress(), connection.hello().hopPort());
  }

  @Override
  public Liveness liveness() {
    long nowNs = System.nanoTime();
    if (nowNs - pausedUntilNs < 0) {
      return Liveness.GONE;
    }
    return nowNs - heardNs < SUSPECT_NS ? Liveness.ALIVE : Liveness.SUSPECT;
  }

  @Override
  public void onHopFailed() {
    pausedUntilNs = System.nanoTime() + PAUSE_NS;
  }
}
