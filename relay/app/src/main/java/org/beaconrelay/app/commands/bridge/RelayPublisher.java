package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.beaconrelay.app.endpoint.ChosenRelays;
import org.beaconrelay.app.endpoint.RelayDefaults;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.InvitedBroker;

/// The task that saves the relay options of a bridge for its brokers, once the bridge has connected
/// with them. All bridges of the identity hand out what is saved there, so wrong options would
/// reach the brokers.
///
/// **Thread:** confined to one at a time. **Owns:** a virtual thread.
final class RelayPublisher {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

  /// How long a reload waits for a relay that may be down.
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(3);

  /// The options that the bridge uses.
  ///
  /// @param tried ends when all its relays have connected, and there was a try to save them
  private record InUse(ChosenRelays config, CountDownLatch tried) {}

  private final BridgeIdentity identity;
  private final Consumer<IOException> onFailure;
  private final Consumer<String> onWarning;
  private final Semaphore changes = new Semaphore(0);

  private volatile InUse inUse;

  /// The options that the following fields are about.
  private ChosenRelays config;

  /// The relays to which this process has ever connected with these options.
  private final Set<String> connected = new HashSet<>();

  private boolean hasProposed;
  private boolean isReady;
  private boolean isUnsaved;

  /// The options that were saved when this bridge last looked.
  private Map<String, String> known = Map.of();

  RelayPublisher(
      BridgeIdentity identity,
      ChosenRelays config,
      Consumer<IOException> onFailure,
      Consumer<String> onWarning) {
    this.identity = identity;
    this.config = config;
    this.inUse = new InUse(config, new CountDownLatch(1));
    this.onFailure = onFailure;
    this.onWarning = onWarning;
  }

  /// See [BridgeIdentity#proposeRelay].
  void propose() {
    hasProposed = true;
    try {
      known = identity.relay(); // in case the write fails
      identity.proposeRelay(config.passedOn());
      known = identity.relay();
    } catch (IOException e) {
      onFailure.accept(e);
    }
  }

  /// Returns the observer for the bridge. It passes on all events except `onReady`: see [#follow].
  EndpointObserver observer(EndpointObserver next) {
    return new EndpointObserver() {
      @Override
      public void onReady() {}

      @Override
      public void onChange(boolean isLost, String change) {
        next.onChange(isLost, change);
      }

      @Override
      public void onProblem(String problem) {
        next.onProblem(problem);
      }

      @Override
      public void onDecision(Supplier<String> decision) {
        next.onDecision(decision);
      }
    };
  }

  /// Makes a reload publish other options, so that an invitation after it has them. Any thread.
  void prepare(ChosenRelays next, Change change) {
    CountDownLatch tried = new CountDownLatch(1);
    change.onCommit(
        () -> {
          inUse = new InUse(next, tried);
          changes.release();
        });
    change.afterCommit(() -> Waits.uninterruptibly(tried, RELOAD_TIMEOUT));
  }

  /// Begins again as after a restart, if the options have changed.
  void use(ChosenRelays next) {
    if (!next.equals(config)) {
      config = next;
      connected.clear();
      isUnsaved = false;
      propose();
    }
  }

  /// Publishes each relay when the bridge has connected to it.
  ///
  /// @param onReady runs after the first one, so that an invitation after `ready` has these options
  void follow(Bridge bridge, Runnable onReady) {
    bridge.relays().onAccepting(changes::release);
    Thread.ofVirtual()
        .name("beacon-bridge-publisher")
        .start(Failures.retrying(() -> run(bridge, onReady)));
  }

  private void run(Bridge bridge, Runnable onReady) {
    if (!hasProposed) {
      propose();
    }
    try {
      // After a take-over, a late write could replace the options of the next process.
      while (!bridge.isStopping()) {
        InUse now = inUse; // first: the bridge has these options already
        use(now.config());
        publish(bridge.relays().accepting().stream().map(HostPort::toString).toList());
        if (working().equals(config.route().relays())) {
          now.tried().countDown();
        }
        if (!isReady && !connected.isEmpty()) {
          isReady = true;
          onReady.run();
        }
        boolean _ =
            changes.tryAcquire(
                (isUnsaved ? RETRY_INTERVAL : Waits.FOREVER).toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private List<HostPort> working() {
    return config.route().relays().stream()
        .filter(relay -> connected.contains(relay.toString()))
        .toList();
  }

  /// Saves the options if one of these relays is connected for the first time, or the last try has
  /// failed. Nothing is withdrawn until all relays have connected: the others may be down, or have
  /// a wrong port or pin.
  void publish(List<String> connectedNow) {
    boolean isNew = connected.addAll(connectedNow) && !working().isEmpty();
    if (!isNew && !isUnsaved) {
      return;
    }
    isUnsaved = true;
    List<HostPort> working = working();
    Map<String, String> options = config.passedOn(working);
    try {
      boolean isComplete = working.equals(config.route().relays());
      Map<String, String> before = identity.relay();
      Map<String, String> saved = isComplete ? options : RelayDefaults.merge(options, before);
      if (!isNew && !before.equals(known) && !before.equals(saved)) {
        isUnsaved = false; // a late write could restore a pin that was withdrawn
        onWarning.accept(
            "the relay options of this bridge stay unsaved, because another bridge may have saved"
                + " newer ones. To save them, restart this one");
        return;
      }
      known = before;
      identity.setRelay(saved);
      known = saved;
      isUnsaved = false;
      if (!before.isEmpty() && !before.equals(saved)) {
        warnOfInvitations();
      }
      if (!pins(options).containsAll(pins(saved))) {
        onWarning.accept(
            "brokers keep trusting an earlier --relay-pin until this bridge has connected to "
                + config.route().relays().stream()
                    .filter(relay -> !working.contains(relay))
                    .map(HostPort::toString)
                    .collect(Collectors.joining(", ")));
      }
    } catch (IOException e) {
      if (isNew) {
        onFailure.accept(e);
      }
    }
  }

  private void warnOfInvitations() throws IOException {
    for (InvitedBroker broker : identity.all()) {
      if (broker.reusable() && broker.isActive(Instant.now())) {
        onWarning.accept(
            "the relay options have changed, but the invitation %s has the earlier ones, and its brokers start with those. Replace it: beacon invite %1$s --again"
                .formatted(broker.name()));
      }
    }
  }

  private static Set<String> pins(Map<String, String> options) {
    String pins = options.getOrDefault(EndpointOptions.RELAY_PIN.key(), "");
    return Set.copyOf(List.of(pins.split(",", -1)));
  }
}
