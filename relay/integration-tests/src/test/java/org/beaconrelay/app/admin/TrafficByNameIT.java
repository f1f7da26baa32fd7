package org.beaconrelay.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.Metrics;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.testing.DelayedPath;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The traffic that real bridges and brokers show, beside what callers and services have counted.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("system")
final class TrafficByNameIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<String> BROKERS = List.of("shop", "batch");
  private static final List<String> SERVICES = List.of("app", "files");
  private static final int CALLS = 200;
  private static final int FAULTS = 3;

  /// Of the relay, the admin ports and the listeners.
  private final Map<String, InetSocketAddress> addresses = new HashMap<>();

  @TempDir private Path folder;
  private Processes processes;
  private DelayedPath path;

  @BeforeEach
  void start() throws IOException {
    processes = new Processes(folder);
    path = new DelayedPath(address("relay"), Duration.ofMillis(2));
  }

  @AfterEach
  void stop() throws IOException {
    processes.close();
    path.close();
  }

  private InetSocketAddress address(String name) {
    return addresses.computeIfAbsent(
        name, _ -> new InetSocketAddress(InetAddress.getLoopbackAddress(), StablePorts.next()));
  }

  private String at(String name) {
    return "127.0.0.1:" + address(name).getPort();
  }

  private BeaconProcess startRelay() throws IOException {
    return processes.command("relay", "--tls=off").startReady("--listen=" + at("relay"));
  }

  private void startBridge(String app, String files) throws IOException {
    processes
        .command("bridge", "--relay=127.0.0.1:" + path.port(), "--relay-tls=off")
        .with("--service=app=" + app, "--service=files=" + files)
        .with("--identity=" + folder.resolve("id"), "--access-log=" + folder.resolve("access.log"))
        .startReady("--admin=" + at("bridge"));
  }

  private void startBroker(String name, String allowed) throws IOException {
    Outcome invitation =
        Outcome.of("invite", name, "--services=" + allowed, "--identity=" + folder.resolve("id"));
    processes
        .command(
            "broker",
            "--invite=" + InvitationFile.of(folder, invitation.out()),
            "--wait-timeout=2m")
        .with(SERVICES.stream().map(to -> "--listen=" + at(name + to) + "=" + to).toList())
        .startReady("--admin=" + at(name));
  }

  private Metrics metrics(String process) throws IOException {
    return Metrics.read(URI.create("http://" + at(process)));
  }

  /// Bytes that were on their way are sent again, and must count once.
  @Test
  @ExtendWith(Seeded.class)
  void allCountsAgreeWhileLinksAreCutAndRelaysKilled(Random random) throws Exception {
    BeaconProcess relay = startRelay();
    Map<String, Long> sent = new HashMap<>();
    try (CountingService app = new CountingService();
        CountingService files = new CountingService();
        ExecutorService callers = Executors.newFixedThreadPool(8)) {
      startBridge(app.address(), files.address());
      for (String broker : BROKERS) {
        startBroker(broker, "app,files");
      }
      // On a busy host, the other calls can end before the first fault.
      Socket held = CountingService.connect(address("shopapp"));
      assertThat(CountingService.answers(held, 1)).isTrue();
      List.of("shop", "app", "shopapp").forEach(name -> sent.put(name, 2L));
      List<Future<?>> calls = new ArrayList<>();
      for (int i = 1; i < CALLS; i++) {
        String broker = BROKERS.get(random.nextInt(BROKERS.size()));
        String to = SERVICES.get(random.nextInt(SERVICES.size()));
        int[] requests = random.ints(1 + random.nextInt(8), 1, 20_000).toArray();
        for (String name : List.of(broker, to, broker + to)) {
          sent.merge(name, IntStream.of(requests).asLongStream().sum(), Long::sum);
        }
        InetSocketAddress listener = address(broker + to);
        calls.add(callers.submit(() -> call(CountingService.connect(listener), requests)));
      }
      for (int fault = 1; fault <= FAULTS; fault++) {
        await(calls.get(fault * CALLS / (FAULTS + 1) + random.nextInt(10)));
        if (fault % 2 == 0) {
          relay.kill();
          relay = startRelay();
        } else {
          path.cut();
        }
      }
      calls.add(callers.submit(() -> call(held, 1)));
      for (Future<?> call : calls) {
        await(call);
      }
      Patience.until(PATIENCE, "all have ended", () -> closedLines().size() == CALLS);
      assertThat(sent).containsEntry("app", counted(app)).containsEntry("files", counted(files));
    }

    Map<String, Long> logged = new HashMap<>();
    for (JsonObject line : closedLines()) {
      long bytes = line.get("bytes_to_service").getAsLong();
      assertThat(line.get("bytes_from_service").getAsLong()).isEqualTo(2 * bytes);
      String broker = line.get("broker").getAsString();
      String to = line.get("service").getAsString();
      List.of(broker, to, broker + to).forEach(name -> logged.merge(name, bytes, Long::sum));
    }
    assertThat(logged).isEqualTo(sent);

    metrics("bridge"); // in which the series of the brokers begin at 0
    Metrics atBridge = metrics("bridge");
    assertThat(atBridge.get("beacon_endpoint_connection_moves_total")).isPositive();
    String ofService = "beacon_endpoint_service_bytes_total{direction=\"WAY\",service=\"NAME\"}";
    String ofBroker = "beacon_bridge_broker_bytes_total{broker=\"NAME\",direction=\"WAY\"}";
    for (String broker : BROKERS) {
      assertBytes(atBridge, ofBroker, broker, sent.getOrDefault(broker, 0L));
      for (String to : SERVICES) {
        assertBytes(atBridge, ofService, to, sent.getOrDefault(to, 0L));
        assertBytes(metrics(broker), ofService, to, sent.getOrDefault(broker + to, 0L));
      }
    }
    for (String time : List.of("bridge_service_connect", "endpoint_service_first_byte")) {
      String count = "beacon_" + time + "_seconds_count{service=\"NAME\"}";
      assertThat(SERVICES.stream().mapToDouble(to -> atBridge.get(count.replace("NAME", to))).sum())
          .isEqualTo(CALLS);
    }
  }

  private void await(Future<?> call) throws InterruptedException {
    try {
      call.get();
    } catch (ExecutionException e) {
      List<JsonObject> cut =
          closedLines().stream().filter(line -> !line.toString().contains("completed")).toList();
      throw new AssertionError(processes.killAndReadAll() + cut, e);
    }
  }

  private static Socket call(Socket caller, int... requests) throws IOException {
    try (caller) {
      for (int bytes : requests) {
        assertThat(CountingService.answers(caller, bytes)).isTrue();
      }
      caller.shutdownOutput();
      assertThat(caller.getInputStream().read()).isEqualTo(-1);
      return caller;
    }
  }

  private static long counted(CountingService by) {
    return by.ended.stream().mapToLong(end -> Long.parseLong(end.replaceFirst(".*:", ""))).sum();
  }

  private List<JsonObject> closedLines() {
    try {
      return Files.readAllLines(folder.resolve("access.log")).stream()
          .filter(line -> line.contains("\"closed\"") && line.endsWith("}"))
          .map(line -> JsonParser.parseString(line).getAsJsonObject())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertBytes(Metrics metrics, String pattern, String name, long toService) {
    String sample = pattern.replace("NAME", name);
    assertThat(metrics.get(sample.replace("WAY", "to_service")))
        .as(sample)
        .isEqualTo((double) toService);
    assertThat(metrics.get(sample.replace("WAY", "from_service")))
        .as(sample)
        .isEqualTo(2.0 * toService);
  }

  @Test
  void namesWhoWaitsAndWhoIsRefused() throws Exception {
    startRelay();
    try (LoopbackServer mute = LoopbackServer.start(LoopbackServer.READING)) {
      startBridge(mute.address(), mute.address());
      startBroker("shop", "app");
      try (Socket refused = CountingService.connect(address("shopfiles"));
          Socket caller = CountingService.connect(address("shopapp"))) {
        assertThat(CountingService.answers(refused, 1)).isFalse();
        caller.getOutputStream().write(new byte[2_048]);
        for (String process : List.of("bridge", "shop")) {
          awaitOfApp(process, "bytes_to_service", 2_048);
          awaitOfApp(process, "waiting", 1);
          assertThat(statusOfApp(process).get("silent_ms").isJsonNull()).isTrue();
          assertThat(metrics(process).samples())
              .containsEntry("beacon_endpoint_service_waiting_callers{service=\"app\"}", 1.0)
              .containsEntry("beacon_endpoint_service_connections{service=\"app\"}", 1.0)
              .hasEntrySatisfying(
                  "beacon_endpoint_service_connections_refused_total{service=\"files\"}",
                  count -> assertThat(count).isPositive());
        }
        assertThat(Outcome.of("status", "--admin=" + at("bridge")).out())
            .contains("by service     app: 2.0 KiB to the service, 0 B from it; 1 open, 1 opened")
            .contains("answers        app: 1 waiting, the oldest for ")
            .containsPattern("by broker +shop: 2.0 KiB .* [1-9] refused; round trip \\d+ ms");
        caller.setSoLinger(true, 0);
      }
      awaitOfApp("bridge", "unanswered", 1);
      awaitOfApp("shop", "unanswered", 1);
    }
  }

  private void awaitOfApp(String process, String field, long value) {
    Patience.until(
        PATIENCE,
        "%s has %s %d".formatted(process, field, value),
        () -> statusOfApp(process).get(field).getAsLong() == value);
  }

  private JsonObject statusOfApp(String process) {
    return JsonParser.parseString(Outcome.of("status", "--json", "--admin=" + at(process)).out())
        .getAsJsonObject()
        .getAsJsonObject("traffic")
        .getAsJsonArray("services")
        .get(0)
        .getAsJsonObject();
  }
}
