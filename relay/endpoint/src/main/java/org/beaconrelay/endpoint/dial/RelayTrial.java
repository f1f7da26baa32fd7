package org.beaconrelay.endpoint.dial;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.endpoint.net.ErrorText;

/// A test of relays before an endpoint uses them. It tries all their addresses at once, and passes
/// with the first that works. It reports nothing to the endpoint's status.
///
/// **Thread:** confined to one; blocks. **Owns:** a virtual thread for each name and address.
public final class RelayTrial {
  /// Longer than a link waits for TCP, so that this has its own message.
  private static final Duration TIMEOUT = Duration.ofSeconds(9);

  /// The step that has to succeed at one address. Blocks until it is done or interrupted.
  public interface Attempt {
    void run(Replica replica) throws IOException, InterruptedException;
  }

  private final RelayRoute route;
  private final Attempt attempt;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("beacon-relay-trial").factory());

  /// The latest one of each relay.
  private final SortedMap<String, String> problems = new ConcurrentSkipListMap<>();

  private RelayTrial(RelayRoute route, Attempt attempt) {
    this.route = route;
    this.attempt = attempt;
  }

  /// @param failure the start of the message if no attempt succeeds
  /// @throws IOException then, with the cause for each relay
  public static void run(RelayRoute route, String failure, Attempt attempt)
      throws IOException, InterruptedException {
    RelayTrial trial = new RelayTrial(route, attempt);
    try {
      trial.awaitAny(route.relays(), relay -> () -> trial.tryRelay(relay));
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(failure + ": " + trial.causes(), e);
    } finally {
      trial.threads.shutdownNow(); // does not wait, because a lookup can hang
    }
  }

  private <T> T awaitAny(List<T> places, Function<T, Callable<T>> task)
      throws InterruptedException, ExecutionException, TimeoutException {
    return threads.invokeAny(
        places.stream().map(task).toList(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private HostPort tryRelay(HostPort relay)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    List<Replica> replicas;
    try {
      replicas = Relays.replicasOf(relay, route.proxies().get(relay), HostNames::resolveOrLast);
    } catch (IOException e) {
      note(relay, e);
      throw e;
    }
    return awaitAny(replicas, replica -> () -> tryReplica(replica)).relay();
  }

  private Replica tryReplica(Replica replica) throws IOException, InterruptedException {
    try {
      attempt.run(replica);
      return replica;
    } catch (IOException | RuntimeException | Error e) {
      Failures.reportIfUnchecked(e);
      note(replica.relay(), e);
      throw e;
    }
  }

  private void note(HostPort relay, Throwable problem) {
    if (!Thread.currentThread().isInterrupted()) { // otherwise the trial has ended the attempt
      problems.put(relay.toString(), ErrorText.of(problem));
    }
  }

  private String causes() {
    return route.relays().stream()
        .map(
            relay ->
                "relay %s: %s"
                    .formatted(relay, problems.getOrDefault(relay.toString(), "no answer in time")))
        .collect(Collectors.joining("; "));
  }
}
