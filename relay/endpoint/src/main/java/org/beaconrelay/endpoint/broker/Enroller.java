package org.beaconrelay.endpoint.broker;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.endpoint.dial.Access;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.enrolment.BrokerEnrolment;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.UntrustedRelays;
import org.beaconrelay.machines.broker.BrokerCommands;
import org.beaconrelay.machines.broker.BrokerPlan;
import org.beaconrelay.machines.broker.EnrolmentPlan;
import org.beaconrelay.machines.broker.TriedBridges;
import org.jspecify.annotations.Nullable;

/// The part of a broker that opens tunnels with an enrolment certificate, to get certificates or to
/// try other relay settings. These tunnels carry no caller.
///
/// **Thread:** any.
public final class Enroller {
  private record Probed(RelayTrust trust, Access access) {}

  private final Access.Factory accessFactory;
  private final Duration waitTimeout;
  private final IoLoop planLoop;
  private final Relays relays;
  private final DialThreads threads;
  private final BrokerPlan plan;
  private final Events events;
  private final Consumer<String> onNoBridge;
  private final TriedBridges tried = new TriedBridges();

  /// Outlasts a search, which is too short to slow its dials down.
  private final UntrustedRelays untrusted;

  private final Set<EnrolmentDialler> searches = ConcurrentHashMap.newKeySet();

  /// Kept for the next probe, because its TLS contexts hold native memory.
  private @Nullable Probed probed;

  /// @param onNoBridge see [BrokerCommands#onNoBridge]
  Enroller(
      Access.Factory accessFactory,
      Duration waitTimeout,
      Relays relays,
      DialThreads threads,
      BrokerPlan plan,
      Events events,
      Consumer<String> onNoBridge) {
    this.accessFactory = accessFactory;
    this.waitTimeout = waitTimeout;
    this.planLoop = accessFactory.loops().all().getFirst();
    this.relays = relays;
    this.threads = threads;
    this.plan = plan;
    this.events = events;
    this.untrusted = new UntrustedRelays(events);
    this.onNoBridge = onNoBridge;
  }

  /// The time over which the bridges can take the renewals of all their brokers; zero for a few.
  public Duration renewalSpread() {
    return Duration.ofMillis(plan.spreadMs());
  }

  /// Asks a bridge for certificates, through a tunnel of its own. Blocks.
  ///
  /// @param enrolment an identity with an enrolment certificate
  /// @param request creates the request when there is a bridge
  /// @return the answer of the bridge
  /// @throws org.beaconrelay.machines.tunnel.DeniedException if the bridge refuses
  /// @throws IOException if no bridge answers
  public byte[] certify(EndpointIdentity enrolment, Broker.Request request) throws IOException {
    return ask(find(enrolment, waitTimeout.toMillis()), request);
  }

  /// Like [#certify], but waits only briefly at each relay.
  public byte[] certifyOnce(EndpointIdentity enrolment, Broker.Request request) throws IOException {
    return ask(find(enrolment, Timeouts.PAIRING_HEAD_START_MS), request);
  }

  /// Begins again when the relays change, because a search keeps the trust that it began with.
  private BrokerEnrolment find(EndpointIdentity enrolment, long timeoutMs) throws IOException {
    while (true) {
      RelayRoute route = relays.route();
      EnrolmentDialler search =
          new EnrolmentDialler(
              planLoop,
              threads,
              accessFactory.create(enrolment, route.trust()),
              new EnrolmentPlan.Limits(timeoutMs, plan.spreadMs()),
              tried,
              untrusted,
              events,
              onNoBridge);
      searches.add(search);
      try {
        if (route.equals(relays.route())) {
          return search.find();
        }
      } catch (IOException e) {
        if (searches.contains(search) && route.equals(relays.route())) {
          throw e;
        }
      } finally {
        searches.remove(search);
      }
    }
  }

  /// Makes the searches begin again. One of them can have the new relays already, so its removal
  /// tells [#find] that it has not failed.
  void onRelaysChanged() {
    planLoop.execute(untrusted::forgetAll); // the pins or CAs may have changed
    for (EnrolmentDialler search : List.copyOf(searches)) {
      searches.remove(search);
      search.onFailure(new IOException("the relays have changed"));
    }
  }

  private byte[] ask(BrokerEnrolment enrolment, Broker.Request request) throws IOException {
    try (enrolment) {
      byte[] answer = enrolment.certify(request.create());
      planLoop.execute(tried::onSuccess);
      return answer;
    }
  }

  /// Checks that other relay settings lead to a bridge. Callers and [Broker#status] are not
  /// affected. Blocks.
  ///
  /// @param enrolment an identity with an enrolment certificate
  /// @throws IOException if no bridge has proved its identity at any of these relays
  public synchronized void probe(RelayRoute route, EndpointIdentity enrolment) throws IOException {
    RelayTrust trust = route.trust();
    if (probed == null
        || !probed.access().identity().equals(enrolment)
        || !probed.trust().equals(trust)) {
      probed = new Probed(trust, accessFactory.create(enrolment, trust));
    }
    Relays other = new Relays(route, EndpointObserver.SILENT, HostNames::resolveOrLast);
    Events silent = new EventRecord(EndpointObserver.SILENT);
    new EnrolmentDialler(
            accessFactory.loops().next(),
            new DialThreads(other),
            probed.access(),
            new EnrolmentPlan.Limits(Timeouts.PAIRING_HEAD_START_MS, 0),
            new TriedBridges(),
            new UntrustedRelays(silent),
            silent,
            _ -> {})
        .find()
        .close();
  }
}
