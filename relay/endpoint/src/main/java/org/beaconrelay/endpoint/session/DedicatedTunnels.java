package org.beaconrelay.endpoint.session;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/// Gives each large transfer of `beacon-tunnel/2` a tunnel of its own. With the [FixedLimit], the
/// connections of a shared tunnel have 10 MB/s together if the peer is 100 ms away.
///
/// **Thread:** the loop of its session.
final class DedicatedTunnels implements LargeTransfers {
  /// A connection that moves this much in a second is a large transfer.
  private static final long LARGE_BYTES = 1 << 20;

  /// A large transfer that moves less in a second has ended.
  private static final long QUIET_BYTES = 1 << 16;

  private static final int MAX_TUNNELS = 8;

  /// A connection owns a tunnel only until it leaves, even if it comes back.
  private record Owner(Connection connection, int attempt) {
    boolean hasLeft() {
      return connection.tunnel == null || connection.attempt != attempt;
    }
  }

  private final BrokerSession session;
  private final Map<SessionTunnel, Owner> owners = new HashMap<>();

  /// The large transfers that wait for a tunnel.
  private final SequencedSet<Connection> waiting = new LinkedHashSet<>();

  DedicatedTunnels(BrokerSession session) {
    this.session = session;
  }

  @Override
  public void find() {
    owners.values().removeIf(Owner::hasLeft);
    waiting.clear();
    for (Connection connection : session.connections.values()) {
      long moved = connection.takeMovedBytes();
      SessionTunnel in = connection.tunnel;
      if (in == null || !connection.isAttached()) {
        continue;
      }
      Owner owner = owners.get(in);
      if (owner != null && owner.connection() == connection) {
        if (moved < QUIET_BYTES) {
          owners.remove(in);
        }
      } else if (moved >= LARGE_BYTES && in.size() > 1) {
        waiting.add(connection);
      }
    }
  }

  @Override
  public boolean wantsTunnel() {
    return !waiting.isEmpty()
        && session.tunnels.stream().filter(this::isDedicated).count() < MAX_TUNNELS;
  }

  @Override
  public void onSpareTunnel(SessionTunnel tunnel) {
    if (!waiting.isEmpty()) {
      Connection transfer = waiting.removeFirst();
      session.move(transfer, tunnel);
      if (transfer.tunnel == tunnel) {
        owners.put(tunnel, new Owner(transfer, transfer.attempt));
      }
    }
  }

  @Override
  public boolean isDedicated(SessionTunnel tunnel) {
    Owner owner = owners.get(tunnel);
    return owner != null && !owner.hasLeft();
  }
}
