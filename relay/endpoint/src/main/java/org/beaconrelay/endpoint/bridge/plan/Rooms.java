package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.CallerRefusal;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Limits the connections to services to `--max-connections`. A connection within the limit *has
/// room*; further ones queue in the order of their arrival. While several brokers are connected,
/// each may use at most 90 % of the limit.
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class Rooms {
  /// The connections of one broker that can wait at the same time; further ones are refused at
  /// once.
  static final int MAX_WAITING = 1_024;

  private static final String ADVICE = "Raise --max-connections if you need more";
  private static final int RESERVE_DIVISOR = 10;

  /// A connection that a broker wants.
  static final class Request {
    final Guest guest;
    final String service;
    final OpenRequest open;
    final Loop loop;
    final Answer answer;
    private long number;
    private long deadlineMs;
    private long displacesMs;

    /// Null until the service is connected, and after the connection was displaced.
    private @Nullable LocalSocket socket;

    /// @param loop the loop of the request's tunnel
    Request(Guest guest, String service, OpenRequest open, Loop loop, Answer answer) {
      this.guest = guest;
      this.service = service;
      this.open = open;
      this.loop = loop;
      this.answer = answer;
    }
  }

  private final BridgePlan plan;
  private final Events events;
  private final int limit;
  private final int share;
  private final Alarm alarm;

  /// The brokers whose connections wait.
  private final Set<BrokerQuota> queued = new LinkedHashSet<>();

  private long count;
  private final AtomicInteger open = new AtomicInteger();

  Rooms(BridgePlan plan) {
    this.plan = plan;
    this.events = plan.events;
    this.limit = plan.limits.maxConnections();
    this.share = limit - limit / RESERVE_DIVISOR;
    this.alarm = new Alarm(plan.loop, this::reconcile);
  }

  /// The connections that have room. Any thread.
  int open() {
    return open.get();
  }

  List<LocalSocket> sockets() {
    return plan.guests.quotas().stream()
        .flatMap(quota -> quota.open.stream())
        .map(request -> request.socket)
        .filter(Objects::nonNull)
        .toList();
  }

  void add(Request request, long nowMs) {
    BrokerQuota quota = request.guest.quota();
    if (hasRoomFor(quota)) {
      enter(request);
      dial(request);
    } else if (!request.answer.mayWait()) {
      reportFull("brokers use other bridges");
      plan.refuse(request, Refusal.TOO_MANY);
    } else if (quota.waiting.size() >= MAX_WAITING) {
      refuse(request);
    } else {
      reportFull("others wait");
      events.onDecision(
          () -> "queues a connection of %s: %d are open".formatted(request.guest, open.get()));
      request.number = count++;
      request.deadlineMs = nowMs + Timeouts.ROOM_MS;
      request.displacesMs = nowMs + Timeouts.DISPLACE_MS;
      quota.waiting.add(request);
      queued.add(quota);
      alarm.addDeadline(request.displacesMs);
    }
  }

  boolean hasRoomFor(BrokerQuota quota) {
    return quota.waiting.isEmpty() && open.get() < limit && isBelowShare(quota);
  }

  private boolean isBelowShare(BrokerQuota quota) {
    return quota.open.size() < share || !plan.guests.areSeveral();
  }

  void reconcile(long nowMs) {
    while (open.get() < limit && !queued.isEmpty()) {
      BrokerQuota next =
          queued.stream()
              .filter(this::isBelowShare)
              .min(comparingLong(quota -> quota.waiting.element().number))
              .orElse(null);
      if (next == null) {
        break;
      }
      Request request = take(next);
      if (plan.hasAccess(request)) { // access can have ended while the connection waited
        enter(request);
        dialIfAwaited(request);
      }
    }
    for (BrokerQuota quota : List.copyOf(queued)) {
      while (!quota.waiting.isEmpty() && quota.waiting.element().deadlineMs <= nowMs) {
        refuse(take(quota));
      }
      if (!quota.waiting.isEmpty()) {
        displaceIfDue(quota, nowMs);
      }
    }
  }

  private Request take(BrokerQuota quota) {
    Request first = quota.waiting.remove();
    if (quota.waiting.isEmpty()) {
      queued.remove(quota);
    }
    return first;
  }

  /// Resets a connection of another broker that exceeds its share. A broker can exceed its share
  /// while it is the only one.
  private void displaceIfDue(BrokerQuota quota, long nowMs) {
    Request first = quota.waiting.element();
    if (first.displacesMs <= nowMs) {
      first.displacesMs = nowMs + Timeouts.DISPLACE_MS;
      askIfAwaited(
          first,
          isAwaited -> {
            if (quota.waiting.peek() != first) {
              return;
            }
            if (isAwaited) {
              displaceFor(quota);
            } else {
              take(quota);
              reconcile(plan.loop.nowMs());
            }
          });
    }
    alarm.addDeadline(Math.min(first.deadlineMs, first.displacesMs));
  }

  private void displaceFor(BrokerQuota quota) {
    plan.guests.quotas().stream()
        .filter(other -> isBelowShare(quota) && other != quota && other.open.size() > share)
        .flatMap(other -> other.open.reversed().stream())
        .filter(request -> request.socket != null)
        .findFirst()
        .ifPresent(this::displace);
  }

  private void displace(Request request) {
    LocalSocket socket = requireNonNull(request.socket);
    request.socket = null;
    events.onProblem("closed a connection: its broker has left no room for others. " + ADVICE);
    socket.socket().execute(() -> socket.reset(ResetReason.DISPLACED));
  }

  private void reportFull(String consequence) {
    events.onProblem(
        "%d connections are open, so %s. %s"
            .formatted(open.get() < limit ? share : limit, consequence, ADVICE));
  }

  private void refuse(Request request) {
    events.onProblem(
        "refused a connection: %d are open, and it has waited %d s, or %d others wait. %s"
            .formatted(open.get(), Timeouts.ROOM_MS / 1_000, MAX_WAITING, ADVICE));
    plan.refuse(request, Refusal.TOO_MANY);
  }

  /// Refuses the connections of a guest's session that wait for one of these services, because its
  /// broker has another bridge with room.
  void withdraw(Guest guest, ServiceOffer services) {
    BrokerQuota quota = guest.quota();
    for (Iterator<Request> all = quota.waiting.iterator(); all.hasNext(); ) {
      Request request = all.next();
      // An earlier broker calls the default service by the empty name.
      boolean isMeant =
          services.names().contains(request.service)
              || services.names().contains(request.open.service());
      if (request.guest.session == guest.session && isMeant) {
        all.remove();
        plan.refuse(request, Refusal.TOO_MANY);
      }
    }
    if (quota.waiting.isEmpty()) {
      queued.remove(quota);
    }
  }

  /// Drops the queued connections, so that none of them starts when the open ones are closed.
  void close() {
    queued.forEach(quota -> quota.waiting.clear());
    queued.clear();
  }

  // ---- a connection that has room

  private void enter(Request request) {
    if (open.incrementAndGet() >= share) {
      plan.notices.onChange();
    }
    request.guest.quota().open.add(request);
  }

  /// Only the loop of a connection knows whether its caller has gone meanwhile.
  private void askIfAwaited(Request request, Consumer<Boolean> then) {
    request.loop.execute(
        () -> {
          boolean isAwaited = request.answer.isAwaited();
          plan.loop.execute(() -> then.accept(isAwaited));
        });
  }

  private void dialIfAwaited(Request request) {
    askIfAwaited(
        request,
        isAwaited -> {
          if (isAwaited && !plan.isClosed()) {
            dial(request);
          } else {
            leave(request);
          }
        });
  }

  private void dial(Request request) {
    plan.commands.connect(
        request.service, request.open, request.loop, socket -> onResult(request, socket));
  }

  /// Runs on the loop of the request.
  private void onResult(Request request, @Nullable LocalSocket socket) {
    if (socket == null) {
      plan.loop.execute(() -> leave(request));
      events.onDecision(() -> Refusal.UNREACHABLE.explain(request.guest, request.open));
      events.onRefused(CallerRefusal.SERVICE_UNREACHABLE);
      plan.accesses.onRefused(request.guest, request.open, Refusal.UNREACHABLE);
      request.answer.onRefused(RefuseReason.SERVICE_UNREACHABLE);
      return;
    }
    events.onOpened();
    plan.accesses.onOpened(request.guest, request.service, request.open, socket);
    plan.loop.execute(() -> request.socket = socket);
    socket.socket().whenClosed(() -> plan.loop.execute(() -> leave(request)));
    request.answer.onConnected(socket);
  }

  private void leave(Request request) {
    if (open.getAndDecrement() >= share) {
      plan.notices.onChange();
    }
    request.guest.quota().open.remove(request);
    reconcile(plan.loop.nowMs());
  }
}
