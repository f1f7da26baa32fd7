package org.beaconrelay.app.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.RelayStartException;
import org.beaconrelay.server.ReplicaLinks;
import org.beaconrelay.server.link.LinkRecord;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.replicas.OtherReplica;
import org.beaconrelay.server.replicas.RemoteBridge;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.DelaySettings;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.ListenSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.settings.TeamSettings;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.teams.Bytes;
import org.beaconrelay.server.transport.Transport;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Two replicas under random loads, whose logs have the test's clock. The bill of a day without a
/// kill is whole, and equals what the endpoints have received.
@ExtendWith(Seeded.class)
final class TeamBillIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final LocalDate FIRST = LocalDate.parse("2026-11-01");
  private static final int DAYS = Integer.getInteger("beacon.bill.days", Seeded.cases(100));
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final String UNNAMED = "#unnamed";

  @TempDir private Path folder;
  private final AtomicLong nowMs = new AtomicLong(FIRST.toEpochDay() * DAY_MS - 60_000);
  private final InstantSource clock = () -> Instant.ofEpochMilli(nowMs.get());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<InfoHash> cas = Stream.generate(InfoHashes::random).limit(30).toList();
  private final Map<InfoHash, TeamSettings> list = new ConcurrentHashMap<>();
  private final List<LoggedRelay> replicas = new ArrayList<>();
  private final List<Tunnel> tunnels = new ArrayList<>();
  private final Set<LocalDate> daysWithKill = new HashSet<>();

  /// By day and team, as in the first columns of the bill.
  private final Map<String, Bytes> received = new ConcurrentHashMap<>();

  private record Tunnel(TestPair pair, LoggedRelay ofBridge, LoggedRelay ofBroker) {}

  /// A relay with its log.
  private final class LoggedRelay implements AllowedHashes {
    private final Relay relay = Relay.start(settings(this), this::onClosed);
    private final LogProblems problems = new LogProblems((_, _) -> {}, System::nanoTime);
    private final LinkLines lines = LinkLines.inFull();
    private final List<LinkRecord> queue = new ArrayList<>();
    private final TotalsWriter totals =
        new TotalsWriter(relay::takeDeliveredBytes, true, clock, problems);
    private final RollingFiles files;

    LoggedRelay(int number) throws RelayStartException {
      files = new RollingFiles(folder.resolve("log" + number), Retention.FOR_EVER, clock, problems);
    }

    @Override
    public boolean contains(InfoHash infoHash) {
      return true;
    }

    @Override
    public Map<InfoHash, TeamSettings> teams() {
      return Map.copyOf(list);
    }

    private synchronized void onClosed(LinkRecord link) {
      long ms = clock.millis();
      totals.onClosed(ms);
      queue.add(
          new LinkRecord(
              link.role(),
              link.infoHash(),
              link.source(),
              link.destination(),
              ms,
              ms,
              ms,
              link.pairId(),
              link.bytesFrom(),
              link.bytesTo(),
              link.reason(),
              link.tag()));
    }

    /// A round of the [LogWriter].
    synchronized void write(boolean isLast) throws IOException {
      totals.writeDue(files, isLast);
      for (LinkRecord link : queue) {
        StringBuilder line = new StringBuilder();
        lines.append(line, link);
        files.write(files.startOfSpan(link.closedMs()), line.toString().getBytes(US_ASCII));
      }
      queue.clear();
    }

    /// The bytes of the first event loop. Each loop has then counted what it has delivered.
    long movedByFirstLoop() throws Exception {
      return relay.counts(PATIENCE).loops().getFirst().movedBytes();
    }
  }

  /// Tells one replica of the bridge links of another, as a cluster does.
  private record Neighbour(ReplicaLinks own, ReplicaLinks target, Map<Offer, RemoteBridge> told)
      implements OtherReplica, Offers.Listener {
    @Override
    public void onChange(Offer offer, boolean isWithdrawn) {
      if (isWithdrawn) {
        target.remove(List.of(told.remove(offer)));
        return;
      }
      RemoteBridge bridge =
          target.newBridge(
              this, offer.ticket(), offer.place().infoHash(), offer.place().tag(), offer.sinceNs());
      told.put(offer, bridge);
      target.add(List.of(bridge));
    }

    @Override
    public InetSocketAddress hopAddress() {
      return own.hopAddress();
    }

    @Override
    public Liveness liveness() {
      return Liveness.ALIVE;
    }

    @Override
    public void onHopFailed() {}
  }

  private static RelaySettings settings(AllowedHashes hashes) {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    int off = LimitSettings.OFF;
    return new RelaySettings(
        new ListenSettings(List.of(any), null, false),
        new AccessSettings(List.of(), List.of(), hashes, List.of()),
        new EngineSettings(
            Transport.EPOLL,
            2,
            DataPath.SPLICE,
            EngineSettings.DEFAULT_PIPE_SIZE_BYTES,
            16 << 20,
            64),
        new LimitSettings(
            1_000, off, 1_000, off, new DelaySettings(0, true, true), off, off, off, 0, 0),
        TimeoutSettings.DEFAULT,
        any);
  }

  private LocalDate today() {
    return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
  }

  private void pass(long ms) throws IOException {
    nowMs.addAndGet(ms);
    for (LoggedRelay replica : replicas) {
      replica.write(false);
    }
  }

  private void start(int number) throws Exception {
    replicas.add(number, new LoggedRelay(number));
    if (replicas.size() == 2) {
      for (int i = 0; i < 2; i++) {
        ReplicaLinks own = replicas.get(i).relay.replicas();
        ReplicaLinks target = replicas.get(1 - i).relay.replicas();
        own.offers().setListener(new Neighbour(own, target, new ConcurrentHashMap<>()));
      }
    }
    pass(1);
  }

  private Tunnel open(InfoHash ca, LoggedRelay ofBridge, LoggedRelay ofBroker) throws IOException {
    TestLink bridge = TestLink.announce(ofBridge.relay.addresses().getFirst(), Role.BRIDGE, ca);
    bridge.awaitWaiting();
    TestLink broker = TestLink.announce(ofBroker.relay.addresses().getFirst(), Role.BROKER, ca);
    TestPair pair = new TestPair(bridge, broker, ca, broker.awaitPaired());
    bridge.awaitPaired();
    tunnels.add(new Tunnel(pair, ofBridge, ofBroker));
    return tunnels.getLast();
  }

  private void close(List<Tunnel> some) throws Exception {
    for (Tunnel tunnel : some) {
      tunnel.pair.close();
      tunnels.remove(tunnel);
    }
    for (LoggedRelay replica : replicas) {
      long links =
          tunnels.stream()
              .flatMap(tunnel -> Stream.of(tunnel.ofBridge, tunnel.ofBroker))
              .filter(replica::equals)
              .count();
      Patience.until(PATIENCE, links + " links", () -> replica.relay.openLinks() == links);
    }
  }

  /// Begins to move bytes, which count for the team when its endpoint has received them.
  private List<Future<?>> send(Tunnel tunnel, Role to, int bytes) {
    TestPair pair = tunnel.pair;
    TeamSettings team = list.get(pair.infoHash());
    String row = today() + "," + (team == null ? UNNAMED : team.name());
    boolean isToBroker = to == Role.BROKER;
    return List.of(
        threads.submit(
            () -> {
              (isToBroker ? pair.bridge() : pair.broker()).send(new byte[bytes]);
              return null;
            }),
        threads.submit(
            () -> {
              int count = (isToBroker ? pair.broker() : pair.bridge()).receive(bytes).length;
              return received.merge(
                  row, isToBroker ? new Bytes(count, 0) : new Bytes(0, count), Bytes::plus);
            }));
  }

  /// The logs write totals while these bytes are on their way.
  private List<Future<?>> beginLoad(Random random) throws IOException {
    List<Future<?>> load = new ArrayList<>();
    for (Tunnel tunnel : tunnels) {
      load.addAll(
          send(
              tunnel,
              random.nextBoolean() ? Role.BROKER : Role.BRIDGE,
              1 + random.nextInt(1 << random.nextInt(21))));
      pass(random.nextInt(60_000));
    }
    return load;
  }

  private void await(List<Future<?>> load) throws Exception {
    for (Future<?> part : load) {
      part.get();
    }
    for (LoggedRelay replica : replicas) {
      replica.movedByFirstLoop();
    }
  }

  /// A killed relay writes nothing more, and is killed under load.
  private void restart(int number, boolean isKill, Random random) throws Exception {
    List<Future<?>> load = isKill ? beginLoad(random) : List.of();
    LoggedRelay ended = replicas.remove(number);
    ended.relay.close();
    if (isKill) {
      daysWithKill.add(today());
    } else {
      ended.write(true);
    }
    ended.files.close();
    close(tunnels.stream().filter(one -> one.ofBridge == ended || one.ofBroker == ended).toList());
    for (Future<?> part : load) {
      try {
        part.get();
      } catch (ExecutionException e) {
        assertThat(e).hasCauseInstanceOf(IOException.class);
      }
    }
    pass(random.nextInt(1, 60_000));
    start(number);
  }

  /// Two bridge CAs can get the same name, and one can lose its name.
  private void rename(InfoHash ca, Random random) {
    if (random.nextInt(5) == 0) {
      list.remove(ca);
    } else {
      list.put(ca, new TeamSettings("team-with-a-long-name-" + random.nextInt(40), 0, 0));
    }
    replicas.forEach(replica -> replica.relay.useTeams());
  }

  /// Floods two pairs on one event loop, until one has moved to the other loop.
  private void movePair(LoggedRelay replica, Random random) throws Exception {
    Map<Boolean, List<Tunnel>> byLoop = new HashMap<>();
    List<Tunnel> together = List.of();
    while (together.size() < 2) {
      Tunnel tunnel = open(cas.get(random.nextInt(cas.size())), replica, replica);
      long before = replica.movedByFirstLoop();
      await(send(tunnel, Role.BROKER, 1));
      together =
          byLoop.computeIfAbsent(replica.movedByFirstLoop() > before, _ -> new ArrayList<>());
      together.add(tunnel);
    }
    long moves = replica.relay.count(Counter.PAIRS_MOVED);
    while (replica.relay.count(Counter.PAIRS_MOVED) == moves) {
      await(together.stream().flatMap(one -> send(one, Role.BROKER, 2 << 20).stream()).toList());
    }
  }

  private void liveOneDay(int day, Random random) throws Exception {
    // The first days make sure that a short run has each event.
    if (day == 0 || random.nextInt(25) == 0) {
      movePair(replicas.get(random.nextInt(2)), random);
    }
    int stepOfKill = day == 0 ? -1 : random.nextInt(day == 1 ? 8 : 40);
    for (int step = 0; step < 8; step++) {
      while (tunnels.size() < 20) {
        open(
            cas.get(random.nextInt(cas.size())),
            replicas.get(random.nextInt(2)),
            replicas.get(random.nextInt(2)));
      }
      await(beginLoad(random));
      Tunnel tunnel = tunnels.get(random.nextInt(tunnels.size()));
      if (step == stepOfKill || random.nextInt(40) == 0) {
        restart(random.nextInt(2), step == stepOfKill, random);
      } else if (random.nextBoolean()) {
        rename(tunnel.pair.infoHash(), random);
      } else {
        close(List.of(tunnel));
      }
    }
    await(beginLoad(random));
    pass(DAY_MS - nowMs.get() % DAY_MS + random.nextInt(1_000));
  }

  @Test
  @Tag("long")
  void aTeamsBytesAreThoseOfItsEndpointsUnlessARelayWasKilled(Random random) throws Exception {
    cas.forEach(ca -> rename(ca, random));
    start(0);
    start(1);
    pass(60_000);
    for (int day = 0; day < DAYS; day++) {
      liveOneDay(day, random);
    }

    Outcome bill =
        Outcome.of(
            "report",
            "transparency",
            "--from=" + FIRST,
            "--to=" + today().minusDays(1),
            "--by=team",
            "--csv",
            folder.resolve("log0").toString(),
            folder.resolve("log1").toString());
    assertThat(bill.err()).isEmpty();
    Map<String, Bytes> billed = new HashMap<>();
    for (String row : bill.out().lines().skip(1).toList()) {
      String[] cells = row.split(",", -1);
      boolean hasKill = daysWithKill.contains(LocalDate.parse(cells[0]));
      assertThat(cells[4]).as(row).isEqualTo(hasKill ? "incomplete" : "whole");
      if (!hasKill) {
        billed.put(
            cells[0] + "," + cells[1],
            new Bytes(Long.parseLong(cells[2]), Long.parseLong(cells[3])));
      }
    }
    billed.values().removeIf(Bytes.NONE::equals);
    daysWithKill.forEach(day -> received.keySet().removeIf(row -> row.startsWith(day.toString())));
    assertThat(billed).isNotEmpty().isEqualTo(received);
    System.out.printf(
        "%d days, %d with a kill, %d exact rows%n", DAYS, daysWithKill.size(), billed.size());
  }

  @AfterEach
  void stop() throws IOException {
    for (Tunnel tunnel : tunnels) {
      tunnel.pair.close();
    }
    for (LoggedRelay replica : replicas) {
      replica.relay.close();
      replica.files.close();
    }
    threads.close();
  }
}
