package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Comparator.comparingInt;

import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Route;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.TunnelFailures;

/// The tunnels of a bridge and their brokers. Admits each broker, and checks its access again at
/// intervals.
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class Guests {
  /// The idle tunnels that a broker may keep even while the relay allows the bridge no further
  /// link.
  private static final int KEPT_IDLE_TUNNELS = 8;

  private record BrokerKey(int authority, String subject) {}

  private final BridgePlan plan;
  private final ServiceOffer offer;
  private final MemoryBudget memory;
  private final Alarm checkAlarm;
  private final Alarm sweepAlarm;

  /// The guests whose tunnel is open.
  private final Set<Guest> open = new LinkedHashSet<>();

  private final Map<BrokerKey, BrokerQuota> quotas = new LinkedHashMap<>();
  private volatile int count;

  Guests(BridgePlan plan, ServiceOffer offer, MemoryBudget memory) {
    this.plan = plan;
    this.offer = offer;
    this.memory = memory;
    this.checkAlarm = new Alarm(plan.loop, this::checkAll);
    this.sweepAlarm = new Alarm(plan.loop, this::sweep);
  }

  List<Guest> all() {
    return List.copyOf(open);
  }

  /// The number of open tunnels. Any thread.
  int count() {
    return count;
  }

  /// Whether more than one broker is connected.
  boolean areSeveral() {
    return quotas.size() > 1;
  }

  Collection<BrokerQuota> quotas() {
    return quotas.values();
  }

  // ---- admission

  /// The handshake of a tunnel is done.
  void add(Guest guest, AcceptedTunnel tunnel) {
    guest.tunnel = tunnel;
    boolean enrols = guest.credentials.enrols();
    if (plan.isClosed()) {
      close(guest);
      return;
    }
    if (enrols && guest.isShared()) {
      plan.onRejected("it asked for a session with a certificate that is only for enrolment");
      close(guest);
      return;
    }
    BrokerQuota quota =
        quotas.computeIfAbsent(
            new BrokerKey(guest.authority, guest.credentials.subject()),
            _ -> new BrokerQuota(plan.limits, memory));
    sweepAlarm.addDeadline(plan.loop.nowMs() + Timeouts.SWEEP_MS);
    if (!quota.add(guest)) {
      plan.onRejected(
          enrols
              ? "too many enrolments use its invitation at the same time"
              : "it has too many tunnels. " + BrokerQuota.ADVICE);
      reset(guest);
      return;
    }
    guest.quota = quota;
    open.add(guest);
    count = open.size();
    tunnel.chargeTo(quota.budget);
    tunnel.socket().whenClosed(() -> plan.post(() -> remove(guest)));
    if (enrols || guest.isShared()) {
      resetAfter(Timeouts.BROKER_HELLO_MS, guest, () -> guest.session == null);
    }
    check(List.of(guest));
    if (plan.limits.revokes()) {
      checkAlarm.addDeadline(plan.loop.nowMs() + Timeouts.ACCESS_CHECK_MS);
    }
  }

  private void remove(Guest guest) {
    open.remove(guest);
    count = open.size();
    guest.quota().remove(guest);
    plan.events.onDecision(() -> explainEnd(guest));
    TunnelFailures.report(guest.tunnel().failure(), plan.events);
  }

  /// The failure of an unshared tunnel is a raw exception, whose message can have received bytes.
  private static String explainEnd(Guest guest) {
    String why = guest.isShared() ? ": " + TunnelFailures.text(guest.tunnel().failure()) : "";
    return "the tunnel of %s through %s has ended%s"
        .formatted(guest, guest.link.route().name(), why);
  }

  static void close(Guest guest) {
    Socket socket = guest.link.socket();
    socket.execute(socket::close);
  }

  private static void reset(Guest guest) {
    Socket socket = guest.link.socket();
    socket.execute(socket::reset);
  }

  private void resetAfter(long delayMs, Guest guest, BooleanSupplier condition) {
    plan.loop.schedule(
        Duration.ofMillis(delayMs),
        () -> {
          if (condition.getAsBoolean()) {
            reset(guest);
          }
        });
  }

  // ---- access checks

  private void check(List<Guest> guests) {
    guests.forEach(guest -> guest.isBeingChecked = true);
    plan.commands.check(guests);
  }

  /// A session keeps the access of its newest tunnel, even after that tunnel has closed.
  private void checkAll(long nowMs) {
    Set<Guest> all = new LinkedHashSet<>(open);
    plan.sessions.all().forEach(session -> all.add(session.guest));
    all.removeIf(guest -> guest.state == Guest.State.DENIED);
    for (Guest guest : all) {
      if (++guest.uncheckedRounds * Timeouts.ACCESS_CHECK_MS > Timeouts.UNCHECKED_MS) {
        plan.events.onProblem(
            "ended the connections of %s: its record could not be read for %d s"
                .formatted(guest, Timeouts.UNCHECKED_MS / 1_000));
        guest.state = Guest.State.DENIED;
        plan.sessions.endAllOf(guest);
        if (guest.isShared()) {
          close(guest); // a reset could discard the QUIT
        } else {
          reset(guest);
        }
      }
    }
    List<Guest> due = all.stream().filter(guest -> !guest.isBeingChecked).toList();
    if (!due.isEmpty()) {
      check(due);
    }
    if (!all.isEmpty()) {
      checkAlarm.addDeadline(nowMs + Timeouts.ACCESS_CHECK_MS);
    }
  }

  void onAllowed(Guest guest, String name, Set<String> allowed) {
    guest.isBeingChecked = false;
    guest.uncheckedRounds = 0;
    if (guest.state != Guest.State.UNCHECKED) {
      return;
    }
    boolean enrols = guest.credentials.enrols();
    guest.state = Guest.State.ADMITTED;
    guest.name = name;
    guest.services = enrols ? guest.services : offer.limitedTo(allowed);
    plan.events.onDecision(
        () ->
            "admits %s through %s: %s, %s"
                .formatted(
                    guest,
                    guest.link.route().name(),
                    guest.link.version().alpn(),
                    enrols ? "only to enrol" : accessOf(guest)));
    guest.tunnel().offer(enrols ? ServiceOffer.ENROLMENT : guest.services);
    plan.notices.tell(guest);
    // A bridge that stops still enrols: its links can be the newest at a relay for a minute.
    if (plan.isStopping() && !enrols) {
      guest.tunnel().stop(); // after SERVICES, which must be the first frame, and before HELLO
      if (!guest.isShared()) {
        plan.stepAside();
      }
    }
  }

  private static String accessOf(Guest guest) {
    return guest.services.names().isEmpty() ? "no service" : "services: " + guest.services;
  }

  void onDenied(Guest guest, DeniedException denial) {
    guest.isBeingChecked = false;
    guest.state = Guest.State.DENIED;
    if (denial.reason() == DenyReason.EXPIRED
        && guest.session != null
        && guest.session.guest != guest
        && guest.session.guest.link.isCertified()) {
      close(guest); // its connections continue with the new certificate
      return;
    }
    plan.events.onProblem(String.valueOf(denial.getMessage()));
    plan.events.onDecision(() -> "ends a tunnel: " + denial.getMessage());
    plan.accesses.onDenied(guest, denial);
    guest.tunnel().deny(denial.reason());
    plan.sessions.endAllOf(guest);
  }

  void onCheckFailed(Guest guest, String why) {
    guest.isBeingChecked = false;
    if (guest.state == Guest.State.UNCHECKED) {
      plan.onRejected(why);
      close(guest);
    } else {
      plan.events.onProblem("cannot check the certificate of a broker: " + why);
    }
  }

  // ---- closing tunnels

  /// Ends tunnels whose certificates expire, and drops unused quotas. A shared tunnel asks for its
  /// own replacement, so it is closed here only if it is idle after the expiry.
  private void sweep(long nowMs) {
    for (Guest guest : open) {
      if (!guest.isShared() && guest.link.isExpiring()) {
        guest.tunnel().retire(false);
      } else if (guest.isShared() && !guest.link.isCertified() && guest.tunnel().isIdle()) {
        closeIdle(guest);
      }
    }
    for (Iterator<BrokerQuota> all = quotas.values().iterator(); all.hasNext(); ) {
      BrokerQuota quota = all.next();
      if (quota.isUnused()) {
        all.remove();
        quota.budget.close();
      }
    }
    plan.rooms.reconcile(nowMs); // the last broker can use all connections
    plan.notices.onChange();
    if (!quotas.isEmpty()) {
      sweepAlarm.addDeadline(nowMs + Timeouts.SWEEP_MS);
    }
  }

  private void closeIdle(Guest guest) {
    guest.tunnel().retire(false);
    resetAfter(Timeouts.RETIRE_MS, guest, guest.tunnel()::isIdle);
  }

  /// A relay is draining. Lets the brokers move to another relay while this one still works.
  void onDraining(Route relay) {
    open.stream()
        .filter(guest -> guest.isAdmitted() && guest.link.route().equals(relay))
        .forEach(guest -> guest.tunnel().retire(true));
  }

  /// A relay allows this bridge no further link. The broker with the most idle tunnels there has to
  /// give up half of them, so that others can connect.
  void onAddressLimit(Route relay) {
    List<Guest> most =
        open.stream()
            .filter(guest -> guest.link.route().equals(relay) && guest.tunnel().isIdle())
            .collect(Collectors.groupingBy(Guest::quota, LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .max(comparingInt(List::size))
            .orElse(List.of());
    most.stream().skip(Math.max(KEPT_IDLE_TUNNELS, most.size() / 2)).forEach(this::closeIdle);
  }
}
