package org.beaconrelay.endpoint;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.testing.Patience;

/// Records the events of an endpoint.
public final class RecordingObserver implements EndpointObserver {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final CountDownLatch ready = new CountDownLatch(1);
  private final ConcurrentLinkedQueue<String> problems = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> changes = new ConcurrentLinkedQueue<>();

  @Override
  public void onReady() {
    ready.countDown();
  }

  @Override
  public void onChange(boolean isLost, String change) {
    changes.add(change);
    if (isLost) {
      problems.add(change);
    }
  }

  @Override
  public void onProblem(String problem) {
    problems.add(problem);
  }

  void awaitReady() throws InterruptedException {
    if (!ready.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("not ready, but: " + problems);
    }
  }

  boolean isReady() {
    return ready.getCount() == 0;
  }

  /// Includes lost connections.
  public List<String> problems() {
    return List.copyOf(problems);
  }

  public List<String> changes() {
    return List.copyOf(changes);
  }

  void forgetChanges() {
    changes.clear();
  }

  void awaitChange(String text) {
    Patience.until(
        PATIENCE,
        "a change with: " + text,
        () -> changes.stream().anyMatch(change -> change.contains(text)));
  }

  /// Waits for a problem that contains this text.
  String awaitProblem(String text) {
    try {
      Patience.until(
          PATIENCE,
          "a problem with: " + text,
          () -> problems.stream().anyMatch(problem -> problem.contains(text)));
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; there were " + problems, e);
    }
    return problems.stream().filter(problem -> problem.contains(text)).findFirst().orElseThrow();
  }
}
