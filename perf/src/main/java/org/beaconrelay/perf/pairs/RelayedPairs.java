package org.beaconrelay.perf.pairs;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.tls.RelayTrust;

/// Pairs through a Beacon relay or two of its replicas. Both ends prove their role as endpoints do.
///
/// A relay may give a broker any waiting link of its bridge. The pair_id shows which one it was.
///
/// **Owns:** the links that wait for a broker.
public final class RelayedPairs implements PairSource {
  /// By default, so many bridge CAs share the pairs, which keeps each below
  /// `--max-waiting-per-hash`.
  public static final int TENANTS = 8;

  /// Links that only wait get another bridge CA after so many, for the same reason.
  private static final int WAITING_PER_TENANT = 100;

  private final InetSocketAddress bridgesAt;
  private final InetSocketAddress brokersAt;
  private final RelayTrust trust;
  private final List<Tenant> tenants = new ArrayList<>();
  private final AtomicInteger prepared = new AtomicInteger();
  private final Set<SocketChannel> unpaired = ConcurrentHashMap.newKeySet();
  private final Map<Long, CompletableFuture<SocketChannel>> bridgesByPairId =
      new ConcurrentHashMap<>();
  private final Queue<Tenant> placesToWait = new ArrayDeque<>();
  private final AtomicLong roundTripNs = new AtomicLong();
  private volatile boolean hasProved;

  /// @param bridgesAt the relay that bridges dial
  /// @param brokersAt the relay that brokers dial: the same, or a replica
  /// @param bridgeCas how many share the pairs
  public RelayedPairs(
      InetSocketAddress bridgesAt, InetSocketAddress brokersAt, RelayTrust trust, int bridgeCas)
      throws IOException {
    this.bridgesAt = bridgesAt;
    this.brokersAt = brokersAt;
    this.trust = trust;
    while (tenants.size() < bridgeCas) {
      tenants.add(Tenant.create(trust));
    }
  }

  /// The settings that change the cost of pairs, for [MeasuredRun#settings]. They are known after
  /// the first pair.
  public Map<String, String> settings() {
    return Map.of(
        "tls",
        trust instanceof RelayTrust.Plain ? "off" : "on",
        "proof",
        hasProved ? "on" : "off",
        "bridge-cas",
        String.valueOf(tenants.size()));
  }

  /// From an announce to its answer, because a proxy on the way may accept connections itself.
  @Override
  public Duration roundTrip() {
    return Duration.ofNanos(roundTripNs.get());
  }

  @Override
  public Pending prepare() throws IOException {
    Tenant tenant = tenants.get(Math.floorMod(prepared.getAndIncrement(), tenants.size()));
    GeneratorLink bridge = waiting(tenant);
    unpaired.add(bridge.channel());
    Thread.startVirtualThread(() -> awaitBroker(bridge));
    return new Announcement(GeneratorLink.connect(tenant.broker(), brokersAt));
  }

  private GeneratorLink waiting(Tenant tenant) throws IOException {
    GeneratorLink link = GeneratorLink.connect(tenant.bridge(), bridgesAt);
    try {
      roundTripNs.accumulateAndGet(
          link.announce(), (least, next) -> least == 0 ? next : Math.min(least, next));
      hasProved = link.hasProved();
      return link;
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private void awaitBroker(GeneratorLink bridge) {
    try {
      bridgeOf(bridge.awaitBroker()).complete(bridge.channel());
    } catch (IOException _) {
      // The link is closed. A broker notices if it finds no bridge.
    } finally {
      unpaired.remove(bridge.channel());
    }
  }

  private CompletableFuture<SocketChannel> bridgeOf(long pairId) {
    return bridgesByPairId.computeIfAbsent(pairId, _ -> new CompletableFuture<>());
  }

  @Override
  public SocketChannel openWaiting() throws IOException {
    return waiting(nextPlaceToWait()).channel().setOption(StandardSocketOptions.SO_LINGER, 0);
  }

  private synchronized Tenant nextPlaceToWait() throws IOException {
    if (placesToWait.isEmpty()) {
      placesToWait.addAll(Collections.nCopies(WAITING_PER_TENANT, Tenant.create(trust)));
    }
    return placesToWait.remove();
  }

  @Override
  public void close() throws IOException {
    for (SocketChannel bridge : unpaired) {
      bridge.close();
    }
  }

  /// A broker that is connected but has not announced. A bridge waits for it.
  private final class Announcement implements Pending {
    private final GeneratorLink broker;

    Announcement(GeneratorLink broker) {
      this.broker = broker;
    }

    @Override
    public PairSockets join() throws IOException {
      broker.announce();
      long pairId = broker.awaitPaired();
      try {
        SocketChannel bridge =
            Waits.await(bridgeOf(pairId), Duration.ofMillis(GeneratorLink.TIMEOUT_MS));
        return new PairSockets(bridge, broker.channel(), pairId);
      } finally {
        bridgesByPairId.remove(pairId);
      }
    }

    @Override
    public void close() throws IOException {
      broker.close();
    }
  }
}
