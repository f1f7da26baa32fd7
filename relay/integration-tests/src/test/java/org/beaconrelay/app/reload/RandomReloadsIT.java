package org.beaconrelay.app.reload;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.beaconrelay.app.commands.prove.ReadyLine;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.reload.CheckedCallers.Caller;
import org.beaconrelay.app.reload.Routes.Target;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Random reloads of two relays, a bridge and a broker, under callers that compare every byte. Each
/// fifth file has a mistake. `-Dbeacon.reloads=1000` makes more of them.
@ExtendWith(Seeded.class)
@Tag("system")
final class RandomReloadsIT {
  private static final int RELOADS = Integer.getInteger("beacon.reloads", 40);
  private static final int RELOADS_PER_MISTAKE = 5;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final CheckedCallers callers = new CheckedCallers();
  private final List<ReloadedProcess> relays = new ArrayList<>();
  private final Map<ReloadedProcess, Integer> mistakes = new HashMap<>();

  /// One connection through each listener that leads to a service.
  private final Map<String, Caller> held = new HashMap<>();

  private Processes processes;
  private HttpServer health;
  private RandomEdits edits;
  private ReloadedProcess bridge;
  private ReloadedProcess broker;
  private int resets;

  @BeforeEach
  void start(Random random) throws Exception {
    processes = new Processes(folder);
    health = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    health.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    health.start();
    Processes.Command relay =
        processes.command("relay", "--listen=127.0.0.1:0", "--require-proof=off");
    for (String name : List.of("relay-1", "relay-2")) {
      relays.add(new ReloadedProcess(relay, folder.resolve(name), RandomEdits.firstOfRelay()));
    }
    EndpointFiles files = EndpointFiles.make(folder);
    List<String> services = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      services.add(callers.startService());
    }
    edits =
        new RandomEdits(
            random,
            services,
            freeAddress(),
            "http://127.0.0.1:%d/".formatted(health.getAddress().getPort()),
            List.of(freeAddress(), freeAddress(), freeAddress(), socket("a"), socket("b")),
            List.of(awaitRelay(relays.get(0)), awaitRelay(relays.get(1))));
    bridge = startEndpoint("bridge", files, edits.firstOfBridge());
    broker = startEndpoint("broker", files, edits.firstOfBroker());
    bridge.process.awaitReady();
    broker.process.awaitReady();
    callers.expect(routes());
    callers.confirm();
  }

  private static String freeAddress() {
    return "127.0.0.1:" + StablePorts.next();
  }

  private String socket(String name) {
    return "unix:" + folder.resolve(name);
  }

  private static RandomEdits.Relay awaitRelay(ReloadedProcess relay) throws IOException {
    ReadyLine ready = relay.process.awaitReady();
    return new RandomEdits.Relay(ready.value("listen"), ready.certificateSha256());
  }

  private ReloadedProcess startEndpoint(String role, EndpointFiles files, ConfigLines first)
      throws IOException {
    return new ReloadedProcess(
        processes.command(role).with(files.options(role)), folder.resolve(role), first);
  }

  @AfterEach
  void close() throws IOException {
    callers.close();
    processes.close();
    health.stop(0);
  }

  @Test
  void callersNoticeOnlyWhatIsWithdrawnAndNothingGrows() throws Exception {
    Caller lasting = callers.newCaller(edits.listeners().getFirst());
    startLoad(lasting, edits.random().nextLong());
    List<ReloadedProcess> all = List.of(relays.get(0), relays.get(1), bridge, broker);
    Map<ReloadedProcess, Footprint> warm = new LinkedHashMap<>();
    for (int number = 0; number < RELOADS; number++) {
      if (number == Math.max(RELOADS / 10, Math.min(20, RELOADS / 2))) {
        returnToFirstFiles();
        for (ReloadedProcess each : all) {
          warm.put(each, Footprint.of(each.process.figures(), folder));
        }
      }
      reloadOne(number);
    }
    returnToFirstFiles();
    for (Map.Entry<ReloadedProcess, Footprint> each : warm.entrySet()) {
      System.out.printf("%s, warm: %s%n", each.getKey().name, each.getValue());
      Footprint last = each.getValue().assertNoGrowth(each.getKey().process.figures(), folder);
      System.out.printf("%s, last: %s%n", each.getKey().name, last);
    }
    callers.finish();
    lasting.finish();
    for (Caller caller : held.values()) {
      caller.finish();
    }
    for (ReloadedProcess each : all) {
      each.assertAnnouncedAll();
    }
    System.out.printf(
        "%d reloads; %s; %d open connections withdrawn%n", RELOADS, callers.figures(), resets);
  }

  /// Callers that run during the reloads.
  private void startLoad(Caller lasting, long seed) {
    String steady = edits.listeners().getFirst();
    callers.repeat(PAUSE, () -> assertThat(lasting.exchange(16 << 10)).isTrue());
    callers.repeat(PAUSE, () -> callers.call(steady, 4 << 10));
    Random own = new Random(seed);
    List<String> others = edits.listeners().subList(1, edits.listeners().size());
    callers.repeat(
        PAUSE,
        () -> callers.call(others.get(own.nextInt(others.size())), 1 + own.nextInt(16 << 10)));
  }

  private Routes routes() {
    return new Routes(bridge.inUse(), broker.inUse());
  }

  private void reloadOne(int number) throws Exception {
    // A period of 3 and one of 5 give each role its share of the mistakes.
    boolean isMistake = number % RELOADS_PER_MISTAKE == RELOADS_PER_MISTAKE - 1;
    List<ReloadedProcess> roles = List.of(bridge, broker, edits.pick(relays));
    ReloadedProcess chosen = isMistake ? roles.get(number % roles.size()) : edits.pick(roles);
    ConfigLines before = chosen.inUse();
    ConfigLines next =
        chosen.equals(bridge)
            ? edits.ofBridge(routes())
            : chosen.equals(broker) ? edits.ofBroker(routes()) : edits.ofRelay(before);
    String text = next.text();
    try {
      if (isMistake) {
        RandomEdits.Mistake mistake =
            edits.spoil(next, mistakes.merge(chosen, 1, Integer::sum) - 1);
        text = mistake.text();
        chosen.assertRefuses(text, mistake.cause());
        assertInEffect(chosen);
      } else {
        apply(chosen, next);
      }
    } catch (AssertionError | IOException e) {
      throw new AssertionError(
          "reload %d, of %s, from\n%sto\n%swith the logs in %s: %s"
              .formatted(number, chosen.name, before.text(), text, folder, e.getMessage()),
          e);
    }
  }

  private void apply(ReloadedProcess chosen, ConfigLines next) throws Exception {
    callers.expect(
        new Routes(
            chosen.equals(bridge) ? next : bridge.inUse(),
            chosen.equals(broker) ? next : broker.inUse()));
    chosen.assertApplies(next);
    callers.confirm();
    assertInEffect(chosen);
  }

  /// Both footprints of a process are taken with the same options.
  private void returnToFirstFiles() throws Exception {
    for (ReloadedProcess relay : relays) {
      apply(relay, RandomEdits.firstOfRelay());
    }
    apply(bridge, edits.firstOfBridge());
    apply(broker, edits.firstOfBroker());
  }

  private void assertInEffect(ReloadedProcess reloaded) throws IOException {
    if (relays.contains(reloaded)) {
      assertGuest(reloaded);
    }
    for (String listener : edits.listeners()) {
      assertNewCaller(listener);
    }
    for (String listener : edits.listeners()) {
      assertHeldCaller(listener);
    }
    callers.assertNoProblem();
  }

  private static void assertGuest(ReloadedProcess relay) throws IOException {
    InetAddress guest = InetAddress.ofLiteral(RandomEdits.GUEST);
    try (TestLink link = TestLink.connectFrom(guest, relay.process.readyLine().address())) {
      link.secure().send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
      if (RandomEdits.admitsGuest(relay.inUse())) {
        link.accepted().awaitWaiting();
      } else {
        assertThat(link.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      }
    }
  }

  private void assertNewCaller(String listener) throws IOException {
    boolean isOpen = !routes().service(listener).isEmpty();
    if (listener.startsWith("unix:")) {
      Path file = Path.of(listener.substring("unix:".length()));
      assertThat(Files.exists(file)).as("%s exists", file).isEqualTo(isOpen);
      if (isOpen) {
        int mode = (int) Files.getAttribute(file, "unix:mode") & 0777;
        assertThat(Integer.toOctalString(mode)).isEqualTo(routes().mode());
      }
    }
    if (isOpen && routes().target(listener).equals(Target.NONE)) {
      callers.inBackground(() -> callers.call(listener, 100)); // it may wait for such a bridge
    } else {
      callers.call(listener, 100);
    }
  }

  private void assertHeldCaller(String listener) throws IOException {
    Caller caller = held.remove(listener);
    if (caller != null && !caller.hasAccess()) {
      long endNs = System.nanoTime() + PATIENCE.toNanos();
      while (caller.exchange(1) && Waits.sleep(PAUSE)) {
        assertThat(endNs - System.nanoTime())
            .as("the connection at %s ends", listener)
            .isPositive();
      }
      resets++;
      caller = null;
    }
    if (!routes().target(listener).equals(Target.NONE)) {
      Caller open = caller == null ? callers.newCaller(listener) : caller;
      assertThat(open.exchange(1000)).isTrue();
      held.put(listener, open);
    }
  }
}
