package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.LinkRecord;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.DeadlineGate;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.ProcessFigures;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;

/// A relay in the test's process. Closing it verifies that nothing has leaked, so close all
/// endpoints before.
final class TestRelay implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final ProcessFigures PROCESS = new ProcessFigures(ProcessHandle.current().pid());

  static {
    FirstSocket.use();
  }

  private final ConcurrentLinkedQueue<LinkRecord> records = new ConcurrentLinkedQueue<>();
  private final int socketsBefore = PROCESS.openKernelObjects();
  private final DeadlineGate gate = new DeadlineGate();
  private final TestSettings settings;
  private final Relay relay;
  private boolean stopped;

  private TestRelay(TestSettings settings) throws RelayStartException {
    this.settings = settings;
    RelaySettings chosen = settings.toSettings();
    if (settings.holdsDeadlines) {
      relay = new Relay(chosen, gate.start(settings.transport, settings.eventLoops), records::add);
      relay.bind(new HashMap<>());
      relay.startListening();
    } else {
      relay = Relay.start(chosen, records::add);
    }
  }

  static TestRelay start() throws RelayStartException {
    return start(_ -> {});
  }

  /// @param change modifies the settings
  static TestRelay start(Consumer<TestSettings> change) throws RelayStartException {
    TestSettings settings = new TestSettings();
    change.accept(settings);
    return new TestRelay(settings);
  }

  /// Like [#start(Consumer)], but no timeout strikes until [#releaseDeadlines].
  static TestRelay startHeld(Consumer<TestSettings> change) throws RelayStartException {
    return start(change.andThen(settings -> settings.holdsDeadlines = true));
  }

  /// Lets timeouts strike, also the timeouts that have expired already.
  void releaseDeadlines() {
    gate.release();
  }

  /// Takes back [#releaseDeadlines].
  void holdDeadlines() {
    gate.hold();
  }

  /// @param change modifies the settings of the running relay
  void reload(Consumer<TestSettings> change) {
    change.accept(settings);
    RelaySettings next = settings.toSettings();
    relay.use(next.access(), next.limits());
  }

  Relay relay() {
    return relay;
  }

  InetSocketAddress address() {
    return relay.addresses().getFirst();
  }

  /// Opens a link that sends nothing.
  TestLink connect() throws Exception {
    return TestLink.connect(address());
  }

  /// Opens a link and announces.
  TestLink announce(Role role, InfoHash infoHash, byte... earlyData) throws Exception {
    return TestLink.announce(address(), role, infoHash, earlyData);
  }

  /// Opens a link and waits until it has received WAITING.
  TestLink waiting(Role role, InfoHash infoHash) throws Exception {
    TestLink link = announce(role, infoHash);
    link.awaitWaiting();
    return link;
  }

  TestPair pair() throws Exception {
    return TestPair.open(address());
  }

  TestLink waiting(Role role) throws Exception {
    return waiting(role, InfoHashes.random());
  }

  /// Waits until `count` links are open.
  void awaitLinks(int count) {
    Patience.until(PATIENCE, count + " links are open", () -> relay.openLinks() == count);
  }

  /// Waits until no link is open.
  void awaitNoLinks() {
    awaitLinks(0);
  }

  /// Waits until `count` links are closed, and returns the reasons.
  List<CloseReason> awaitCloseReasons(int count) {
    return awaitRecords(count).stream().map(link -> Objects.requireNonNull(link.reason())).toList();
  }

  /// Waits until `count` links are closed.
  List<LinkRecord> awaitRecords(int count) {
    Patience.until(PATIENCE, count + " links have ended", () -> records.size() >= count);
    return List.copyOf(records);
  }

  CaRanking busiestCas(int limit) {
    try {
      return relay.busiestCas(limit, PATIENCE, _ -> {});
    } catch (TimeoutException | InterruptedException e) {
      throw new AssertionError("an event loop is stuck", e);
    }
  }

  /// Stops the relay and resets all open links.
  void stop() {
    stopped = true;
    relay.close();
  }

  /// The waiting links and pipes, after each shard has run what was submitted before.
  ShardStatus status() {
    try {
      return relay.counts(PATIENCE).held();
    } catch (TimeoutException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    auditAndStop();
    Patience.until(
        PATIENCE,
        "descriptors are back at " + socketsBefore,
        () -> PROCESS.openKernelObjects() <= socketsBefore);
  }

  /// Like [#close], without the count of descriptors, which covers the whole process.
  void auditAndStop() {
    try {
      awaitNoLinks();
      if (!stopped) {
        assertThat(relay.census(PATIENCE).faults())
            .as("differences found by the self-audit")
            .isEmpty();
        assertThat(status().waitingLinks()).as("waiting links").isZero();
        assertThat(status().leasedPipes()).as("leased pipes").isZero();
        assertThat(busiestCas(Integer.MAX_VALUE).busiest())
            .as("bridge CAs")
            .allMatch(ca -> ca.pairs() == 0);
        assertThat(relay.pendingLinks()).as("pending links").isZero();
      }
      long closed = Arrays.stream(CloseReason.values()).mapToLong(relay::closedCount).sum();
      assertThat(closed).as("links closed").isEqualTo(relay.count(Counter.LINKS_OPENED));
      assertThat(relay.count(Counter.PAIRS_CLOSED))
          .as("pairs closed")
          .isEqualTo(relay.count(Counter.PAIRS_OPENED));
      assertThat(relay.count(Counter.BUGS)).as("bugs").isZero();
    } catch (TimeoutException | InterruptedException e) {
      throw new AssertionError("an event loop is stuck", e);
    } finally {
      relay.close();
    }
  }
}
