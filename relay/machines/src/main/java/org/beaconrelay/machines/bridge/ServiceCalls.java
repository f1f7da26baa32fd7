package org.beaconrelay.machines.bridge;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.session.LocalSocket;

/// The part of a bridge that carries out the plan's decision on each OPEN: it connects to the
/// service, or sends the refusal. It reports the result to the broker, the counters and the access
/// log.
///
/// **Thread:** the loop of the plan, except where a method says otherwise.
final class ServiceCalls {
  private final Loop loop;
  private final Events events;
  private final AccessListener listener;

  /// The callbacks that wait for DNS, by service. Each service has one lookup at a time.
  private final Map<Service, List<Consumer<Boolean>>> lookups = new HashMap<>();

  private volatile ServiceTable<?> table = ServiceTable.empty();

  ServiceCalls(Loop loop, Events events, AccessListener listener) {
    this.loop = loop;
    this.events = events;
    this.listener = listener;
  }

  /// Any thread.
  ServiceTable<?> table() {
    return table;
  }

  void use(ServiceTable<?> next) {
    table = next;
  }

  /// The service of a request that has just passed [#checkAccess].
  Service serviceOf(TunnelPeer.Request request) {
    return requireNonNull(table.find(request.service()));
  }

  /// @param result gets whether the service has an address
  void lookUp(Service service, Consumer<Boolean> result) {
    List<Consumer<Boolean>> waiting = lookups.computeIfAbsent(service, _ -> new ArrayList<>());
    waiting.add(result);
    if (waiting.size() == 1) {
      service.lookUp(isFound -> loop.execute(() -> endLookup(service, isFound)));
    }
  }

  private void endLookup(Service service, boolean isFound) {
    requireNonNull(lookups.remove(service)).forEach(result -> result.accept(isFound));
  }

  /// @param lookupNs how long the request has waited in [#lookUp]
  /// @param isForbidden whether the connection has lost its access meanwhile; asked on another loop
  /// @param onConnected gets the socket to the service
  /// @param onEnd runs when the attempt has failed, or that socket is closed
  void connect(
      TunnelPeer.Request request,
      Service service,
      long lookupNs,
      BooleanSupplier isForbidden,
      Consumer<LocalSocket> onConnected,
      Runnable onEnd) {
    long beganNs = loop.turnNs() - lookupNs;
    service.connect(
        request.open(),
        request.loop(),
        leg -> { // on the loop of the request
          if (leg == null) {
            loop.execute(onEnd);
            report(request, Refusal.UNREACHABLE);
            request.answer().onRefused(Refusal.UNREACHABLE.told);
            return;
          }
          events.onOpened();
          long connectNs = Math.max(0, request.loop().turnNs() - beganNs);
          listener.onOpened(request.peer(), service, request.open(), leg, connectNs);
          loop.execute(() -> onConnected.accept(leg));
          leg.socket().whenClosed(() -> loop.execute(onEnd));
          // The plan gets the socket first, so it resets it if the broker loses the service after
          // this check.
          if (isForbidden.getAsBoolean()) {
            leg.reset(ResetReason.DENIED);
            request.answer().onRefused(Refusal.NOT_ALLOWED.told);
          } else {
            request.answer().onConnected(leg);
          }
        });
  }

  /// Refuses a request, unless its broker has access to the service.
  ///
  /// @return whether it has
  boolean checkAccess(TunnelPeer.Request request) {
    BrokerAccess.Objection objection = request.peer().access.mayOpen(request.open().service());
    if (objection != null) {
      events.onProblem(objection.problem());
      refuse(request, objection.reason());
    }
    return objection == null;
  }

  /// Any thread.
  void refuse(TunnelPeer.Request request, Refusal reason) {
    report(request, reason);
    request.loop().execute(() -> request.answer().onRefused(reason.told));
  }

  private void report(TunnelPeer.Request request, Refusal reason) {
    events.onDecision(() -> reason.explain(request.peer().toString(), request.open()));
    events.onRefused(reason.told.countedAs());
    listener.onRefused(
        request.peer(),
        request.peer().access.meaningOf(request.open().service()),
        request.open(),
        reason);
  }
}
