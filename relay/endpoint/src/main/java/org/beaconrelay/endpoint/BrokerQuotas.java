package org.beaconrelay.endpoint;

import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.x500.X500Principal;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.protocol.EnrolmentMark;
import org.beaconrelay.protocol.InfoHash;
import org.jspecify.annotations.Nullable;

/// The quotas of all brokers that are connected to a bridge.
///
/// **Thread:** any.
final class BrokerQuotas {
  private record Key(InfoHash bridgeCa, X500Principal subject) {}

  private final Bridge.Settings settings;
  private final EventRecord events;
  private final MemoryBudget memory = MemoryBudget.ofProcess();
  private final Map<Key, BrokerQuota> quotas = new ConcurrentHashMap<>();

  BrokerQuotas(Bridge.Settings settings, EventRecord events) {
    this.settings = settings;
    this.events = events;
  }

  /// Counts a tunnel.
  ///
  /// @return the quota of its broker; null if that has too many tunnels
  synchronized @Nullable BrokerQuota add(
      AcceptedTunnel tunnel, InfoHash bridgeCa, X509Certificate broker) {
    BrokerQuota quota =
        quotas.computeIfAbsent(
            new Key(bridgeCa, broker.getSubjectX500Principal()),
            _ ->
                new BrokerQuota(
                    settings.maxTunnelsPerBroker(),
                    settings.maxConnections(),
                    memory,
                    () -> quotas.size() > 1,
                    events));
    return quota.add(tunnel, EnrolmentMark.isOn(broker)) ? quota : null;
  }

  /// Returns the tunnels of the broker that has the most of these.
  List<AcceptedTunnel> mostOf(Set<AcceptedTunnel> tunnels) {
    return quotas.values().stream()
        .map(quota -> quota.tunnels().filter(tunnels::contains).toList())
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of());
  }

  synchronized void forgetUnused() {
    quotas.forEach(
        (key, quota) -> {
          if (quota.isUnused()) {
            quotas.remove(key);
            quota.budget().close();
          }
        });
  }

  /// See [MemoryBudget#connections].
  int sharedConnections() {
    return memory.connections();
  }
}
