package org.beaconrelay.machines.broker;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.UntrustedRelays;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;

/// The table of a broker's pending connection attempts to relays. It decides when to begin another
/// one, and at which address. A slow attempt does not hold up the others: after its *head start*,
/// the next address is dialled in parallel.
///
/// **Thread:** the loop of the plan.
final class Dials {
  /// The plan that gets the results of the dials, and reconciles after each.
  interface Owner {
    void onSuccess(Dial dial);

    void onFailure(Dial dial, IOException problem);

    void onListed(BridgeList list);

    void reconcile();
  }

  /// A tunnel that an event loop needs.
  ///
  /// @param target the bridge that is wanted
  /// @param used the routes that already have a tunnel
  record Demand(Dial.Host host, BridgeTag target, Dial.Purpose purpose, Set<Route> used) {}

  private final Loop loop;
  private final BrokerCommands commands;
  private final long waitTimeoutMs;
  private final int maxHandshakes;
  private final Events events;
  private final Owner owner;
  private final DialTimeouts timeouts;
  private final Alarm alarm;
  private final Routes routes;
  private final UntrustedRelays untrusted;
  private final RouteLookups lookups;
  private final DialProblems problems;
  private final DialOutlook outlook;
  private final Set<Dial> running = new LinkedHashSet<>();

  /// How often only one relay was asked for its list.
  private int singleLists;

  /// @param maxHandshakes see [BrokerLimits]
  /// @param spreadMs see [DialJitter#spreadMs]
  /// @param alarm makes the owner reconcile
  Dials(
      Loop loop,
      BrokerCommands commands,
      long waitTimeoutMs,
      int maxHandshakes,
      Events events,
      RandomGenerator random,
      UntrustedRelays untrusted,
      Owner owner,
      LongSupplier spreadMs,
      Alarm alarm) {
    this.loop = loop;
    this.commands = commands;
    this.waitTimeoutMs = waitTimeoutMs;
    this.maxHandshakes = maxHandshakes;
    this.events = events;
    this.owner = owner;
    this.timeouts = new DialTimeouts(waitTimeoutMs, spreadMs);
    this.alarm = alarm;
    this.untrusted = untrusted;
    this.routes = new Routes(random, untrusted);
    this.lookups = new RouteLookups(routes, commands, alarm);
    this.problems = new DialProblems(waitTimeoutMs);
    this.outlook = new DialOutlook(running, routes, problems);
  }

  Routes routes() {
    return routes;
  }

  DialOutlook outlook() {
    return outlook;
  }

  // ---- new dials

  /// Begins a dial for the demand, unless one is still within its head start. Each route gets at
  /// most one.
  ///
  /// @param atEach true to dial all routes at once
  void reconcile(Demand demand, boolean atEach, long nowMs) {
    int missing = atEach ? Math.max(1, routes.size()) : 1;
    Set<Route> skipped =
        new HashSet<>(demand.purpose().needsOtherRoute() ? demand.used() : Set.of());
    for (Dial dial : running) {
      if (dial.isFor(demand.host(), demand.target())) {
        skipped.add(dial.route());
        if (nowMs < dial.headStartEndMs) {
          missing--;
          alarm.addDeadline(dial.headStartEndMs);
        }
      }
    }
    if (missing <= 0 || !hasFreshRoutes(nowMs)) {
      return;
    }
    for (Route route : routes.ready(demand.used(), nowMs)) {
      if (missing > 0 && !skipped.contains(route) && handshakesAt(route) < maxHandshakes) {
        begin(route, demand.host(), demand.purpose(), demand.target(), nowMs);
        missing--;
      }
    }
    if (missing > 0) {
      alarm.addDeadline(routes.nextReadyMs(nowMs));
    }
  }

  /// Asks which bridges wait.
  ///
  /// @param atEach false to ask only one relay, and another one the next time
  /// @return false if it has to be called again, because the relays are being looked up
  boolean askForLists(Dial.Host on, boolean atEach, long nowMs) {
    if (!hasFreshRoutes(nowMs)) {
      return false;
    }
    List<Route> asked =
        routes.ready(Set.of(), nowMs).stream().filter(route -> !awaitsListOf(route)).toList();
    if (!atEach && !asked.isEmpty()) {
      asked = List.of(asked.get(Math.floorMod(singleLists++, asked.size())));
    }
    asked.forEach(route -> begin(route, on, Dial.Purpose.LIST, BridgeTag.LIST, nowMs));
    return true;
  }

  /// Tells the operator that no bridge answers.
  void reportNoBridge(long nowMs) {
    commands.onNoBridge(outlook.state(nowMs));
  }

  boolean awaitsList() {
    return runs(dial -> dial.purpose == Dial.Purpose.LIST);
  }

  private boolean awaitsListOf(Route route) {
    return runs(dial -> dial.purpose == Dial.Purpose.LIST && dial.route().equals(route));
  }

  boolean seeksAnyBridge() {
    return runs(dial -> dial.target.equals(BridgeTag.NONE));
  }

  /// [Alarm#LONG_AGO] if no dial runs.
  long latest(ToLongFunction<Dial> timeMs) {
    return running.stream().mapToLong(timeMs).max().orElse(Alarm.LONG_AGO);
  }

  boolean runs(Predicate<Dial> which) {
    for (Dial dial : running) {
      if (which.test(dial)) {
        return true;
      }
    }
    return false;
  }

  /// Each route has its own limit, so that a silent relay cannot block dials to the others.
  private int handshakesAt(Route route) {
    return (int)
        running.stream()
            .filter(dial -> dial.route().equals(route) && dial.state != Dial.State.WAITING)
            .count();
  }

  private void begin(
      Route route, Dial.Host on, Dial.Purpose purpose, BridgeTag target, long nowMs) {
    long waitMs = Math.max(waitTimeoutMs, Timeouts.PAIRING_HEAD_START_MS);
    Dial dial = new Dial(this, route, on, waitMs, purpose, target);
    dial.startMs = nowMs;
    dial.enter(Dial.State.CONNECTING, timeouts, nowMs);
    alarm.addDeadline(dial.headStartEndMs);
    running.add(dial);
    untrusted.onDial(route, nowMs);
    events.onDecision(() -> "dials %s: %s".formatted(dial, purpose.reason));
    dial.dialling = commands.dial(dial);
  }

  /// Ends dials that are no longer needed, when they are overdue.
  void cancelOverdue(Predicate<Dial> which, long nowMs) {
    for (Dial dial : List.copyOf(running)) {
      if (which.test(dial)) {
        cancelIfOverdue(dial, nowMs);
      }
    }
  }

  private void cancelIfOverdue(Dial dial, long nowMs) {
    if (nowMs < dial.overdueMs) {
      alarm.addDeadline(dial.overdueMs);
    } else if (dial.state != Dial.State.GREETING) {
      cancel(dial);
    }
  }

  private void cancel(Dial dial) {
    events.onDecision(() -> "cancels the dial of " + dial);
    running.remove(dial);
    requireNonNull(dial.dialling).cancel();
  }

  void cancelAll() {
    List.copyOf(running).forEach(this::cancel);
  }

  // ---- the addresses of the relays

  private boolean hasFreshRoutes(long nowMs) {
    // Thousands of brokers in a queue must not each ask the name server every second.
    return lookups.areFresh(runs(Dial::queues) ? pairingMs(nowMs) : Timeouts.LOOKUP_MS, nowMs);
  }

  void onRoutes(List<? extends Route> found, long nowMs) {
    lookups.onRoutes(found, nowMs);
    if (found.isEmpty()) {
      problems.onFailure(new IOException(DialProblems.UNRESOLVED), nowMs);
    }
  }

  /// The certificate or the relays have changed, so earlier answers no longer count.
  void forgetAnswers() {
    routes.resumeAll();
    // Their answers would be for the old certificate.
    running.stream()
        .filter(dial -> dial.state == Dial.State.CONNECTING || dial.state == Dial.State.ANNOUNCING)
        .toList()
        .forEach(this::cancel);
    lookups.expire();
  }

  // ---- the steps of a dial

  /// Runs an event on the loop, and then lets the owner reconcile. Any thread.
  void post(Runnable event) {
    loop.execute(
        () -> {
          event.run();
          owner.reconcile();
        });
  }

  void onStep(Dial dial, Dial.State next) {
    long nowMs = loop.nowMs();
    measure(dial);
    dial.enter(next, timeouts, nowMs);
    if (next != Dial.State.ANNOUNCING) {
      untrusted.forget(dial.route());
    }
    if (next == Dial.State.WAITING) {
      problems.onWaiting(dial.isQueued);
      events.onDecision(() -> (dial.isQueued ? "queues at " : "waits at ") + dial);
    }
  }

  /// The current step of a dial has succeeded.
  private void measure(Dial dial) {
    timeouts.onStep(dial.state, loop.nowMs() - dial.sinceMs, loop.nowMs());
  }

  /// How long a dial may wait for a bridge that is probably there.
  long pairingMs(long nowMs) {
    return timeouts.headStartMs(Dial.State.WAITING, runs(Dial::queues), nowMs);
  }

  void onFailure(Dial dial, IOException problem) {
    if (!running.remove(dial)) {
      return;
    }
    long nowMs = loop.nowMs();
    events.onDecision(() -> "the dial of %s has failed: %s".formatted(dial, problem.getMessage()));
    untrusted.onFailure(dial.route(), problem, nowMs);
    if (dial.purpose == Dial.Purpose.LIST) {
      return; // the next list comes soon enough
    }
    // That one bridge is missing or denies the broker says nothing about the relay.
    boolean isOfBridge =
        dial.tag().kind() == BridgeTag.Kind.VALUE
            && (problem instanceof DeniedException denied
                ? denied.reason().isFinal()
                : DialProblems.isWaitTimeout(problem));
    if (!isOfBridge) {
      routes.onFailure(dial.route(), problem, nowMs);
    }
    if ((!dial.purpose.isBackground() && !isOfBridge) || problem instanceof DeniedException) {
      problems.onFailure(problem, nowMs);
    }
    owner.onFailure(dial, problem);
  }

  void onListed(Dial dial, BridgeList list) {
    if (running.remove(dial)) {
      measure(dial);
      untrusted.forget(dial.route());
      events.onDecision(
          () -> "%s lists %s".formatted(dial.route().name(), KnownBridges.namesOf(list.tags())));
      owner.onListed(list);
    }
  }

  void onSuccess(Dial dial) {
    running.remove(dial);
    measure(dial);
    routes.onSuccess(dial.route());
    IOException delay = problems.onSuccess(loop.nowMs());
    if (delay != null && dial.purpose != Dial.Purpose.ENROL) {
      events.onProblem("delayed a connection: " + delay.getMessage());
    }
    owner.onSuccess(dial);
  }
}
