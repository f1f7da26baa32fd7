package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.session.BridgeSession;
import org.beaconrelay.endpoint.tunnel.shared.SessionId;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;

/// The sessions of a bridge: which tunnel may continue which session, and on which event loop each
/// session runs.
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class Sessions {
  /// What the plan knows of one session.
  static final class Row {
    final SessionId id;
    final ServedSession served;

    /// The guest of the session's newest tunnel.
    Guest guest;

    ServedSession.State state = ServedSession.State.IN_USE;

    Row(SessionId id, ServedSession served, Guest guest) {
      this.id = id;
      this.served = served;
      this.guest = guest;
    }
  }

  private final BridgePlan plan;
  private final RandomGenerator ids;
  private final Map<SessionId, Row> rows = new LinkedHashMap<>();

  /// The number of sessions on each loop.
  private final Map<Loop, Integer> load = new LinkedHashMap<>();

  private final Set<Row> needTunnel = new LinkedHashSet<>();
  private final AtomicInteger inUse = new AtomicInteger();

  Sessions(BridgePlan plan, List<? extends Loop> loops, RandomGenerator ids) {
    this.plan = plan;
    this.ids = ids;
    loops.forEach(loop -> load.put(loop, 0));
  }

  Collection<Row> all() {
    return rows.values();
  }

  /// The number of sessions with tunnels or connections. Any thread.
  int inUse() {
    return inUse.get();
  }

  /// Whether a session of this bridge CA has connections, but no active tunnel.
  boolean needTunnel(int authority) {
    return needTunnel.stream().anyMatch(row -> row.guest.authority == authority);
  }

  /// Finds the session of a tunnel, or begins one.
  void onHello(Guest guest, List<SessionId> wanted) {
    if (!guest.isAdmitted() || plan.isClosed() || !guest.quota().tunnels.contains(guest)) {
      Guests.close(guest);
      return;
    }
    Row row =
        wanted.stream()
            .map(rows::get)
            .filter(known -> known != null && mayContinue(guest, known.guest))
            .findFirst()
            .orElse(null);
    boolean continues = row != null;
    if (!needTunnel.contains(row)) {
      plan.stepAside();
    }
    if (row == null) {
      if (!guest.quota().addSession()) {
        plan.events.onProblem(
            "rejected %s: it has too many sessions. %s".formatted(guest, BrokerQuota.ADVICE));
        Guests.close(guest);
        return;
      }
      row = begin(guest);
    }
    row.guest = guest;
    guest.session = row;
    plan.events.onDecision(
        () -> "%s %s a session".formatted(guest, continues ? "continues" : "begins"));
    row.served.add((SharedBridgeTunnel) guest.tunnel(), guest, row.id, continues);
  }

  private boolean mayContinue(Guest guest, Guest owner) {
    return guest.authority == owner.authority
        && guest.link.version() == owner.link.version()
        && (!plan.limits.revokes()
            || guest.credentials.subject().equals(owner.credentials.subject()));
  }

  private Row begin(Guest guest) {
    SessionId id = SessionId.of(ids);
    BrokerQuota quota = guest.quota();
    Loop loop = Collections.min(load.entrySet(), Map.Entry.comparingByValue()).getKey();
    ServedSession served =
        new ServedSession(
            loop,
            new BridgeSession(
                guest.link.flowControl(), loop, quota.budget, plan.events, plan.limits.counters()),
            state -> plan.post(() -> onState(id, state, loop, quota)));
    Row row = new Row(id, served, guest);
    rows.put(id, row);
    load.merge(loop, 1, Integer::sum);
    inUse.incrementAndGet();
    if (plan.isStopping()) {
      served.stop(plan.stopDueMs());
    }
    return row;
  }

  /// @param quota counts this session; it is the quota of the session's first tunnel
  private void onState(SessionId id, ServedSession.State state, Loop loop, BrokerQuota quota) {
    Row row = requireNonNull(rows.get(id));
    inUse.addAndGet((state.isInUse() ? 1 : 0) - (row.state.isInUse() ? 1 : 0));
    row.state = state;
    plan.events.onDecision(() -> "a session of %s %s".formatted(row.guest, state.text));
    needTunnel.remove(row);
    if (state == ServedSession.State.NEEDS_TUNNEL) {
      needTunnel.add(row);
    } else if (state == ServedSession.State.ENDED) {
      rows.remove(id);
      load.merge(loop, -1, Integer::sum);
      quota.removeSession();
    }
  }

  /// Ends the guest's session with its connections and tunnels, unless the session has a newer
  /// guest.
  void endAllOf(Guest guest) {
    if (guest.session != null && guest.session.guest == guest) {
      guest.session.served.end(ResetReason.DENIED);
    }
  }
}
