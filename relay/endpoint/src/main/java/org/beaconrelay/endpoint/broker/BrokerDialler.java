package org.beaconrelay.endpoint.broker;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.beaconrelay.endpoint.broker.plan.BridgeReport;
import org.beaconrelay.endpoint.broker.plan.BrokerCommands;
import org.beaconrelay.endpoint.broker.plan.BrokerPlan;
import org.beaconrelay.endpoint.broker.plan.DefaultService;
import org.beaconrelay.endpoint.broker.plan.Dial;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.net.ChannelLoop;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.status.Reachability;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.TunnelFailures;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.protocol.BridgeTag;
import org.jspecify.annotations.Nullable;

/// Executes the commands of a [BrokerPlan] on virtual threads, and keeps the tunnels for the
/// status.
///
/// **Thread:** any. **Owns:** its threads.
final class BrokerDialler implements BrokerCommands, BrokerTunnel.Owner {
  private final List<Listener> listeners;
  private final Relays relays;
  private final Reachability bridge;
  private final EventRecord events;
  private final Supplier<BrokerPlan> plan;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable ServiceOffer> lastOffer = new AtomicReference<>();
  private volatile Access access;

  /// @param bridge its links are the open tunnels
  BrokerDialler(
      List<Listener> listeners,
      Access access,
      Relays relays,
      Reachability bridge,
      EventRecord events,
      Supplier<BrokerPlan> plan) {
    this.listeners = listeners;
    this.access = access;
    this.relays = relays;
    this.bridge = bridge;
    this.events = events;
    this.plan = plan;
  }

  Access access() {
    return access;
  }

  /// Uses this access for new tunnels, even if it belongs to another bridge CA.
  void use(Access next) {
    access = next;
    if (next.enrols()) {
      plan.get().onEnrolling();
    } else {
      plan.get().onAccess();
    }
  }

  /// Stops the dial threads, and waits for them. The plan must be closed first.
  void close() {
    Waits.stop(List.copyOf(threads));
  }

  // ---- commands

  @Override
  public void lookUp() {
    Thread.ofVirtual()
        .name("beacon-broker-lookup")
        .start(
            () -> {
              List<Replica> found = List.of();
              try {
                found = relays.lookUp();
              } finally {
                plan.get().onRoutes(found); // otherwise the plan would never ask again
              }
            });
  }

  @Override
  public Dialling dial(Dial dial) {
    Attempt attempt = new Attempt(dial);
    threads.add(attempt.thread);
    attempt.thread.start();
    return attempt;
  }

  @Override
  public void onNoBridge(String problem) {
    bridge.onFailure(problem);
  }

  private final class Attempt implements Dialling {
    final Thread thread = Thread.ofVirtual().name("beacon-broker-dial").unstarted(this::run);
    private final Dial dial;
    private final AtomicBoolean isPairedOrCancelled = new AtomicBoolean();

    Attempt(Dial dial) {
      this.dial = dial;
    }

    @Override
    public void cancel() {
      if (isPairedOrCancelled.compareAndSet(false, true)) {
        thread.interrupt();
      }
    }

    private void run() {
      try {
        EventLoop loop = ChannelLoop.unwrap(dial.loop());
        if (dial.tag().equals(BridgeTag.LIST)) {
          dial.onListed(BrokerLink.list(access, loop, (Replica) dial.route()));
        } else {
          openTunnel(loop);
        }
      } catch (IOException e) {
        dial.onFailure(e);
      } catch (RuntimeException e) { // otherwise the plan would wait for this dial for ever
        dial.onFailure(new IOException(ErrorText.of(e), e));
      } finally {
        threads.remove(thread);
      }
    }

    private void openTunnel(EventLoop loop) throws IOException {
      try (BrokerLink link =
          BrokerLink.connect(access, relays, loop, List.of((Replica) dial.route()))) {
        dial.onConnected();
        link.pair(dial.tag(), dial.waitMs(), () -> dial.onWaiting(link.isQueued()));
        if (isPairedOrCancelled.compareAndSet(false, true)) {
          dial.onPaired();
          secure(link);
        }
      }
    }

    private void secure(BrokerLink link) throws IOException {
      Channel channel = link.channel();
      BrokerTunnel single =
          link.secure(
              dial.greetingMs(),
              BrokerDialler.this,
              secured -> dial.onSharedTunnel(secured, offer -> onAccepted(channel, offer)));
      if (single != null) {
        onAccepted(channel, single.offer().resultNow());
        dial.onSingleTunnel(single);
        channel
            .closeFuture()
            .addListener(
                _ -> {
                  plan.get().onEnd(single);
                  TunnelFailures.report(single.failure(), events);
                });
      }
    }
  }

  private void onAccepted(Channel tunnel, ServiceOffer offer) {
    DefaultService defaultService = plan.get().defaultService();
    defaultService.learn(offer);
    bridge.onLinkOpened(tunnel);
    ServiceOffer earlier = lastOffer.getAndSet(offer);
    boolean takesOnlyService =
        listeners.stream().anyMatch(listener -> listener.service().isEmpty());
    if (takesOnlyService && earlier != null && !earlier.equals(offer)) {
      reportChange(earlier, offer, defaultService);
    }
    if (listeners.stream().anyMatch(listener -> !offer.has(listener.service()))) {
      new ChannelLoop(tunnel.eventLoop())
          .schedule(Duration.ofMillis(Timeouts.QUICK_LIST_MS), () -> reportMissing(offer));
    }
  }

  private void reportChange(
      ServiceOffer earlier, ServiceOffer offer, DefaultService defaultService) {
    if (defaultService.isMistakenBy(offer)) {
      events.onProblem(defaultService.explain(offer));
    } else if (!earlier.hasSameDefault(offer) && !defaultService.isMistakenBy(earlier)) {
      events.onProblem(
          "another bridge of this CA offers other services: %s instead of %s, and callers get either"
                  .formatted(offer, earlier)
              + " bridge. Name the service in --service and --listen");
    }
  }

  /// Runs when the broker has had time to find the other bridges.
  private void reportMissing(ServiceOffer offer) {
    List<BridgeReport> all = plan.get().bridges();
    for (Listener listener : listeners) {
      String service = listener.service();
      if (!offer.has(service) && all.stream().noneMatch(other -> other.offer().has(service))) {
        events.onProblem(
            "--listen wants the service \"%s\", but the bridge offers %s"
                .formatted(service, offer));
      }
    }
  }

  // ---- events of `beacon-tunnel/1`

  @Override
  public OpenRequest requestFor(Call call, ServiceOffer offer) {
    return plan.get().defaultService().requestFor(call.request(), offer);
  }

  @Override
  public void onIdle(BrokerTunnel tunnel) {
    plan.get().onIdle(tunnel);
  }

  @Override
  public void onNotStarted(Call call) {
    plan.get().onNotStarted(call);
  }

  @Override
  public void onRefused(RefuseReason reason) {
    events.onClosed(reason.countedAs(), reason.text());
  }

  @Override
  public void onProblem(String problem) {
    events.onProblem(problem);
  }

  @Override
  public void onEnd(BrokerTunnel tunnel) {
    plan.get().onEnd(tunnel);
  }
}
