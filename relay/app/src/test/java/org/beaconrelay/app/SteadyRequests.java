package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A service, and 100 requests a second to it through a broker. Each is a connection of its own,
/// and some take seconds. Give the test class the extension [Stalls].
final class SteadyRequests implements AutoCloseable {
  private static final long INTERVAL_NS = 10_000_000;

  /// Every hundredth request takes this long, the others a hundredth of it.
  private static final int LONG_REQUEST_MS = 3_000;

  private static final int TIMEOUT_MS = 20_000;

  private final ServerSocket service;
  private final Thread load = Thread.ofPlatform().unstarted(this::askOverAndOver);
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger answered = new AtomicInteger();
  private volatile InetSocketAddress broker = new InetSocketAddress(0);
  private volatile boolean finished;

  private SteadyRequests(ServerSocket service) {
    this.service = service;
  }

  /// Starts the service.
  static SteadyRequests open() throws IOException {
    ServerSocket service = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());
    SteadyRequests requests = new SteadyRequests(service);
    Thread.ofVirtual().start(requests::serve);
    return requests;
  }

  /// The address of the service.
  String service() {
    return "127.0.0.1:" + service.getLocalPort();
  }

  void startThrough(InetSocketAddress first) {
    broker = first;
    load.start();
  }

  void continueThrough(InetSocketAddress next) {
    broker = next;
  }

  /// The number of requests that have been answered.
  int answered() {
    return answered.get();
  }

  /// Begins no more requests, and waits for the last answer.
  ///
  /// @param parts whose messages can explain a failure
  void assertNoneFailed(BeaconProcess... parts) throws InterruptedException {
    finished = true;
    load.join();
    assertThat(failures)
        .as(() -> Stream.of(parts).map(BeaconProcess::err).collect(Collectors.joining("\n")))
        .isEmpty();
    assertThat(answered).hasValueGreaterThan(300);
  }

  private void serve() {
    while (!service.isClosed()) {
      try {
        Socket connection = service.accept();
        Thread.ofVirtual().start(() -> answer(connection));
      } catch (IOException e) {
        return; // closed
      }
    }
  }

  /// Answers after as many milliseconds as the request says.
  private void answer(Socket connection) {
    try (connection) {
      String request =
          new BufferedReader(
                  new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII))
              .readLine();
      Thread.sleep(Integer.parseInt(request));
      connection.getOutputStream().write("done".getBytes(StandardCharsets.US_ASCII));
      sent.incrementAndGet();
    } catch (IOException | InterruptedException | NumberFormatException e) {
      // The caller notices that there is no answer.
    }
  }

  private void ask(int number) {
    int tookMs = number % 100 == 0 ? LONG_REQUEST_MS : LONG_REQUEST_MS / 100;
    InetSocketAddress to = broker;
    try (Socket caller = new Socket(to.getAddress(), to.getPort())) {
      caller.setSoTimeout(TIMEOUT_MS);
      caller.getOutputStream().write((tookMs + "\n").getBytes(StandardCharsets.US_ASCII));
      String answer = new String(caller.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      if (answer.equals("done")) {
        answered.incrementAndGet();
      } else {
        failures.add("request %d of %d ms: \"%s\"".formatted(number, tookMs, answer));
      }
    } catch (IOException e) {
      failures.add(
          "request %d of %d ms: %s, when the service had sent %s answers and %s had arrived"
              .formatted(number, tookMs, e, sent, answered));
    }
  }

  private @Nullable Void fail(Throwable defect) {
    failures.add(defect.toString());
    return null;
  }

  private void askOverAndOver() {
    Stalls stalls = Stalls.current();
    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 1; !finished; i++) {
        int number = i;
        Future<?> request =
            CompletableFuture.runAsync(() -> ask(number), callers).exceptionally(this::fail);
        if (stalls != null) {
          Future<?> _ = stalls.watch(request, Stalls.AGE).exceptionally(this::fail);
        }
        LockSupport.parkNanos(INTERVAL_NS);
      }
    }
  }

  @Override
  public void close() throws IOException {
    finished = true;
    service.close();
  }
}
