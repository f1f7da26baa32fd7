package org.beaconrelay.server;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.LogManager;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.link.CaTraffic;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.LinkObserver;
import org.beaconrelay.server.link.LinkRecord;
import org.beaconrelay.server.link.LinkWalk;
import org.beaconrelay.server.link.RelayTools;
import org.beaconrelay.server.link.Surveys;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.linux.TcpSockets;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Histogram;
import org.beaconrelay.server.metrics.ShardTiming;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.teams.DeliveredBytes;
import org.beaconrelay.server.teams.TeamStatus;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.server.transport.Acceptor;
import org.beaconrelay.server.transport.EventLoops;
import org.beaconrelay.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/// A running relay.
///
/// **Thread:** any except a shard's thread, because calls wait for the shards.
public final class Relay implements AutoCloseable {
  private static final Duration DRAIN_POLL = Duration.ofMillis(20);

  /// How long a draining relay without a drain timeout stays open for rejected links to read their
  /// REJECTED frame: each may stay for a second (docs/protocol.md, section 4).
  private static final Duration REJECTION_TIME = Duration.ofSeconds(1);

  /// How long before the drain timeout the pairs are half-closed.
  private static final Duration HALF_CLOSE_LEAD_TIME = Duration.ofSeconds(5);

  /// The number of link records that a shard returns at once, so that its other descriptors do not
  /// wait.
  private static final int RECORDS_PER_BATCH = 256;

  /// The pause of the shard between two batches of records.
  private static final Duration BATCH_PAUSE = Duration.ofMillis(2);

  private final EventLoops loops;
  private final RelayTools tools;
  private final Router router = new Router();
  private final List<Shard> shards;
  private final List<Acceptor> acceptors = new ArrayList<>();
  private volatile RelaySettings settings;
  private @Nullable ReplicaLinks replicas;
  private boolean closed;

  /// @param loops from [#createLoops]; the relay closes them
  public Relay(RelaySettings settings, EventLoops loops, @Nullable LinkObserver observer) {
    this.settings = settings;
    this.loops = loops;
    this.tools = RelayTools.create(settings, observer);
    this.shards =
        IntStream.range(0, loops.loops().size())
            .mapToObj(i -> new Shard(tools, router, loops.loops().get(i), i))
            .toList();
    router.init(shards);
  }

  /// Preloads on another thread what takes a large part of the start and needs no settings: the C
  /// library's functions, and the JDK's logging, which Netty uses. Code that needs them earlier
  /// waits for them.
  public static void prepare() {
    Thread.ofPlatform()
        .daemon()
        .name("beacon-prepare")
        .start(
            () -> {
              Syscalls _ = new Syscalls();
              LogManager _ = LogManager.getLogManager();
            });
  }

  /// Starts a relay.
  ///
  /// @param observer receives the records of closed links; if null, none are created
  /// @throws RelayStartException if it cannot listen on an address; then it listens on none
  public static Relay start(RelaySettings settings, @Nullable LinkObserver observer)
      throws RelayStartException {
    Relay relay = new Relay(settings, createLoops(settings.engine()), observer);
    try {
      relay.bind(new HashMap<>());
      relay.startListening();
    } catch (RelayStartException e) {
      relay.close();
      throw e;
    }
    return relay;
  }

  /// The first of the four steps of [#start]. The constructor, [#bind] and [#startListening]
  /// follow.
  ///
  /// @throws RelayStartException if the transport cannot be used. A kernel can allow one ring of
  ///   io_uring, and refuse a later one for lack of locked memory.
  public static EventLoops createLoops(EngineSettings engine) throws RelayStartException {
    Transport transport = engine.transport();
    String fault = transport.fault();
    if (fault == null) {
      try {
        return transport.start(engine.eventLoops());
      } catch (IllegalStateException e) { // Netty has closed the loops that it got
        fault = Objects.requireNonNullElse(e.getCause(), e).getMessage();
      }
    }
    throw new RelayStartException(
        "cannot use %s for %d event loops: %s"
            .formatted(transport.label(), engine.eventLoops(), fault));
  }

  /// Binds all addresses. It accepts no link yet, and does not change the inherited sockets.
  ///
  /// @param inherited descriptors of sockets that listen already, and [share][TcpSockets#share]
  ///   their ports. The sockets that the relay uses are removed from the map.
  public void bind(Map<SocketAddress, Integer> inherited) throws RelayStartException {
    Set<SocketAddress> taken = Set.copyOf(inherited.keySet());
    for (InetSocketAddress address : settings.listen().addresses()) {
      Shard shard = shards.get(acceptors.size() % shards.size());
      TcpSockets socket = new TcpSockets();
      Integer known = inherited.remove(address);
      TcpSockets.TcpOptions options = settings.timeouts().tcpOptions();
      int fd;
      if (known != null) {
        fd = known;
      } else if (taken.stream()
          .anyMatch(
              other -> other instanceof InetSocketAddress ip && Addresses.overlap(address, ip))) {
        fd = socket.listenBeside(address, options);
      } else {
        fd = socket.listen(address, options);
      }
      acceptors.add(new Acceptor(socket, check(fd, address, "--listen"), shard.io().loop(), shard));
    }
    if (settings.hops() != null && tools.offers() != null) {
      replicas = openHops(settings.hops(), tools.offers());
    }
  }

  /// Accepts links.
  public void startListening() throws RelayStartException {
    for (int i = 0; i < acceptors.size(); i++) {
      Acceptor acceptor = acceptors.get(i);
      int fd = new TcpSockets().adopt(acceptor.listenFd(), settings.timeouts().tcpOptions());
      check(fd, acceptor.address(), "--listen");
      await(shards.get(i % shards.size()), acceptor::start);
    }
    if (replicas != null) {
      await(shards.getFirst(), replicas::start);
    }
  }

  private ReplicaLinks openHops(InetSocketAddress address, Offers offered)
      throws RelayStartException {
    Shard shard = shards.getFirst();
    HopIntake intake = new HopIntake(shard.io(), shard.counters(), tools.budget(), offered, router);
    TcpSockets socket = new TcpSockets();
    int fd = socket.listenForBoth(address, settings.timeouts().tcpOptions());
    check(fd, address, "--cluster-listen");
    return new ReplicaLinks(
        router, offered, intake, new Acceptor(socket, fd, shard.io().loop(), intake));
  }

  /// @param fd a listening socket, or `-errno`
  private static int check(int fd, InetSocketAddress address, String option)
      throws RelayStartException {
    if (fd < 0) {
      throw RelayStartException.cannotListen(address, -fd, option);
    }
    return fd;
  }

  /// The addresses that it listens on, in the order of the settings, with the actual port instead
  /// of port 0.
  public List<InetSocketAddress> addresses() {
    return acceptors.stream().map(Acceptor::address).toList();
  }

  /// The descriptors of its listening sockets.
  public Map<SocketAddress, Integer> sockets() {
    return acceptors.stream().collect(Collectors.toMap(Acceptor::address, Acceptor::listenFd));
  }

  /// Accepts no more links. Another process has [#sockets].
  public void stopListening() {
    for (int i = 0; i < acceptors.size(); i++) {
      await(shards.get(i % shards.size()), acceptors.get(i)::close);
    }
  }

  /// The bridge links of this relay and its replicas.
  ///
  /// @throws IllegalStateException if the settings have no address for hops
  public ReplicaLinks replicas() {
    if (replicas == null) {
      throw new IllegalStateException("a relay without replicas");
    }
    return replicas;
  }

  /// The number of open links.
  public int openLinks() {
    return tools.budget().openCount();
  }

  /// The number of links that have not announced yet, or are being rejected.
  public int pendingLinks() {
    return tools.admission().pendingCount();
  }

  /// The number of source addresses that have an account. An address keeps its account for a second
  /// after its last link.
  public int knownSources() {
    return tools.admission().sourceCount();
  }

  /// The largest number of open links that one source address has.
  public int mostLinksOfOneSource() {
    return tools.admission().mostLinksOfOneSource();
  }

  /// The value of a counter, summed over all shards.
  public long count(Counter counter) {
    return shards.stream().mapToLong(shard -> shard.counters().get(counter)).sum();
  }

  /// The number of links that a limit or list has refused.
  public long count(LinkRefusal refusal) {
    return shards.stream().mapToLong(shard -> shard.access().refusedCount(refusal)).sum();
  }

  /// The number of links closed for a reason.
  public long closedCount(CloseReason reason) {
    return shards.stream().mapToLong(shard -> shard.closed().get(reason)).sum();
  }

  /// The histogram of a duration, summed over all shards.
  public Histogram timing(ShardTiming timing) {
    Histogram sum = timing.newHistogram();
    shards.forEach(shard -> sum.addAll(shard.timings().get(timing)));
    return sum;
  }

  /// Whether all event loops respond in time.
  ///
  /// @throws InterruptedException if the thread is interrupted while it waits
  public boolean responds(Duration atMost) throws InterruptedException {
    try {
      for (Shard shard : shards) {
        ask(shard, atMost, () -> true);
      }
      return true;
    } catch (TimeoutException _) {
      return false;
    }
  }

  /// Counts the links, pairs and bytes of all shards one by one, and compares them with the shards'
  /// counters.
  ///
  /// @throws TimeoutException if a shard does not answer in time, because its event loop is blocked
  public Census census(Duration atMost) throws TimeoutException, InterruptedException {
    long openedBefore = count(Counter.LINKS_OPENED);
    long closedBefore = closedCount();
    List<Future<Census>> asked = askAll(Shard::census);
    Census census = Census.NOTHING;
    for (int i = 0; i < shards.size(); i++) {
      census = census.plus(awaitCensus(shards.get(i), asked.get(i), atMost));
    }
    int counted = openLinks();
    int found = census.links() + census.onTheWay();
    // The shards are not counted at the same moment, so compare only if no link was opened or
    // closed meanwhile.
    boolean isQuiet = openedBefore == count(Counter.LINKS_OPENED) && closedBefore == closedCount();
    return isQuiet && found != counted
        ? census.withFault(
            "open links of all shards: %d found, %d counted".formatted(found, counted))
        : census;
  }

  /// The figures that a [#census] would find, taken from the counters. Its time does not grow with
  /// the links, and it finds no faults.
  ///
  /// @param atMost how long to wait for each shard
  public Census counts(Duration atMost) throws TimeoutException, InterruptedException {
    List<Future<Census>> asked = askAll((shard, answer) -> answer.complete(shard.counts()));
    Census census = Census.NOTHING;
    for (Future<Census> each : asked) {
      census = census.plus(answer(each, atMost));
    }
    return census;
  }

  /// Submits a question to all shards at once, and measures how long each takes to begin.
  private List<Future<Census>> askAll(BiConsumer<Shard, CompletableFuture<Census>> question)
      throws TimeoutException {
    List<Future<Census>> asked = new ArrayList<>();
    for (Shard shard : shards) {
      long postedNs = System.nanoTime();
      CompletableFuture<Census> answer = new CompletableFuture<>();
      submit(
          shard,
          () -> {
            shard.timings().get(ShardTiming.LOOP_DELAY).record(System.nanoTime() - postedNs);
            question.accept(shard, answer);
          });
      asked.add(answer);
    }
    return asked;
  }

  /// Waits longer than `atMost` while the shard makes progress: a busy one with many links is slow.
  private static Census awaitCensus(Shard shard, Future<Census> answer, Duration atMost)
      throws TimeoutException, InterruptedException {
    while (true) {
      long counted = shard.countedLinks();
      try {
        return answer(answer, atMost);
      } catch (TimeoutException e) {
        if (shard.countedLinks() == counted) {
          throw e;
        }
      }
    }
  }

  private long closedCount() {
    return shards.stream().mapToLong(shard -> shard.closed().sum()).sum();
  }

  /// The bridge CAs that move the most bytes, and the sum of all others. Its time grows with the
  /// bridge CAs, not with their pairs, and it delays no event loop.
  ///
  /// @param limit the most bridge CAs to list
  /// @param atMost how long to wait for each answer of a shard
  /// @param onEach gets every bridge CA, listed or not, on the calling thread
  public CaRanking busiestCas(int limit, Duration atMost, Consumer<CaTraffic> onEach)
      throws TimeoutException, InterruptedException {
    List<CaRanking.Source> sources = new ArrayList<>();
    for (Shard shard : shards) {
      sources.add((from, rows) -> ask(shard, atMost, () -> shard.traffic(from, rows)));
    }
    return CaRanking.of(sources, limit, onEach);
  }

  /// The named teams, in the order of their names. It asks no event loop, and reads one team at a
  /// time: a copy of a long list would outlive the young generation, and its collection would pause
  /// the event loops.
  public Stream<TeamStatus> eachTeam() {
    return tools.teams().eachStatus();
  }

  /// The bytes since the last call. Only the log of a relay with a [LinkObserver] may call it.
  public DeliveredBytes takeDeliveredBytes() {
    return tools.teams().takeDeliveredBytes();
  }

  /// The pseudonym of a bridge CA in [#busiestCas].
  public long pseudonym(InfoHash infoHash) {
    return tools.pseudonyms().of(infoHash);
  }

  /// Passes to a consumer, once, the record of every link that is open now and still open at its
  /// turn. Neither many links nor a slow consumer delay an event loop.
  ///
  /// @param consumer called on the calling thread
  /// @throws TimeoutException if a shard does not answer in time, because its event loop is blocked
  public void forEachLink(Duration atMost, Consumer<LinkRecord> consumer)
      throws TimeoutException, InterruptedException {
    try (Surveys.Survey survey = tools.surveys().begin(atMost)) {
      for (Shard shard : shards) {
        walk(shard, survey, atMost, consumer);
      }
      for (Shard shard : shards) {
        ask(shard, atMost, () -> true); // links that were on their way have arrived then
      }
      survey.takeMoved(consumer);
    }
  }

  private static void walk(
      Shard shard, Surveys.Survey survey, Duration atMost, Consumer<LinkRecord> consumer)
      throws TimeoutException, InterruptedException {
    LinkWalk walk = new LinkWalk();
    submit(shard, () -> shard.beginWalk(walk));
    try {
      for (boolean hasMore = true; hasMore; ) {
        List<LinkRecord> some = new ArrayList<>();
        hasMore = ask(shard, atMost, () -> shard.survey(walk, survey, RECORDS_PER_BATCH, some));
        some.forEach(consumer);
        survey.takeMoved(consumer);
        Thread.sleep(hasMore ? BATCH_PAUSE : Duration.ZERO);
      }
    } finally {
      shard.executeUnlessStopped(() -> shard.endWalk(walk));
    }
  }

  /// The settings of now.
  public RelaySettings settings() {
    return settings;
  }

  /// Applies other networks, limits for each address, and rates. Links of a source that is now
  /// denied are rejected; for its pairs, see [#endDeniedPairs]. Call it before [#close].
  ///
  /// @param access its other values are the same as at the start
  /// @param limits the same
  public synchronized void use(AccessSettings access, LimitSettings limits) {
    LimitSettings before = settings.limits();
    settings = settings.with(access, limits);
    tools.admission().use(RelayTools.sourceLimits(limits), System.nanoTime());
    if (tools.sources().use(access, System.nanoTime())) {
      awaitAll(Shard::endRemovedLinks);
    }
    if (limits.bytesPerSecond() != before.bytesPerSecond()
        || limits.bytesPerSecondPerPair() != before.bytesPerSecondPerPair()) {
      tools.teams().useRates(limits, Deadlines.clockNs());
      awaitAll(Shard::useTeams);
    }
  }

  /// Applies [AllowedHashes#teams] to open links and pairs too, and waits for that. A lower limit
  /// on links ends none.
  public synchronized void useTeams() {
    AllowedHashes hashes = settings.access().allowedHashes();
    if (hashes != null && !closed) {
      tools.teams().useList(hashes.teams());
      awaitAll(Shard::useTeams);
      tools.teams().forgetLeaving();
    }
  }

  /// Counts the pairs that are about to end, because a source is denied or their info_hash is no
  /// longer listed. It waits for the shards, and can miss a pair that moves between two.
  public synchronized long pairsWithoutAccess() {
    LongAdder count = new LongAdder();
    if (!closed) {
      awaitAll((shard, onEnd) -> shard.countPairsWithoutAccess(count, onEnd));
    }
    return count.sum();
  }

  /// Lets the shards end the pairs of sources that have been denied for the drain timeout. Call it
  /// regularly after [#use]. It does not wait for them.
  ///
  /// @param nowNs by [System#nanoTime]
  public void endDeniedPairs(long nowNs) {
    if (tools.sources().expire(nowNs)) {
      endRemovedLinks();
    }
  }

  /// Lets the shards end the links whose info_hash [may not stay][AllowedHashes#mayStay]. Call it
  /// after that has changed. It does not wait for them.
  public void endRemovedLinks() {
    shards.forEach(shard -> shard.executeUnlessStopped(() -> shard.endRemovedLinks(() -> {})));
  }

  /// Rejects new and waiting links, and lets pairs finish until the drain timeout has passed, or
  /// without a limit if there is none. Shortly before the timeout it ends one direction of each
  /// pair, which tells the endpoints to continue at another relay (docs/protocol.md, section 8).
  /// The relay listens until [#close], to send DRAINING to new links.
  ///
  /// @return whether all links are closed
  /// @throws InterruptedException if the thread is interrupted while it waits
  public boolean drain() throws InterruptedException {
    long startNs = System.nanoTime();
    awaitAll(Shard::drain);
    long drainedNs = System.nanoTime();
    Duration timeout = settings.timeouts().drain();
    if (timeout.isZero()) {
      while (hasOpenPairs()) {
        Thread.sleep(DRAIN_POLL);
      }
      awaitNoLinks(drainedNs + REJECTION_TIME.toNanos());
    } else {
      awaitNoLinks(startNs + timeout.minus(HALF_CLOSE_LEAD_TIME).toNanos());
      awaitAll(Shard::endToBridges);
      awaitNoLinks(startNs + timeout.toNanos());
    }
    return openLinks() == 0;
  }

  private void awaitNoLinks(long untilNs) throws InterruptedException {
    while (openLinks() > 0 && System.nanoTime() - untilNs < 0) {
      Thread.sleep(DRAIN_POLL);
    }
  }

  private boolean hasOpenPairs() {
    return count(Counter.PAIRS_OPENED) > count(Counter.PAIRS_CLOSED);
  }

  /// Stops the relay and resets all open links. Idempotent.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    stopListening();
    if (replicas != null) {
      await(shards.getFirst(), replicas::stop);
    }
    awaitAll(Shard::stop);
    // Links that are still on their way arrive first, because a shard runs actions in order.
    shards.forEach(shard -> await(shard, shard::closeTimers));
    tools.crypto().close(); // before the loops, which take its results
    loops.close();
  }

  private static <T> T ask(Shard shard, Duration atMost, Supplier<T> question)
      throws TimeoutException, InterruptedException {
    FutureTask<T> task = new FutureTask<>(question::get);
    submit(shard, task);
    return answer(task, atMost);
  }

  private static void submit(Shard shard, Runnable action) throws TimeoutException {
    try {
      shard.execute(action);
    } catch (RejectedExecutionException _) {
      throw new TimeoutException("the relay has stopped");
    }
  }

  private static <T> T answer(Future<T> future, Duration atMost)
      throws TimeoutException, InterruptedException {
    try {
      return future.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /// Lets all shards do a task of several steps at the same time, and waits for all of them.
  ///
  /// @param task gets a callback to run when it is done
  private void awaitAll(BiConsumer<Shard, Runnable> task) {
    List<CompletableFuture<Boolean>> ends = new ArrayList<>();
    for (Shard shard : shards) {
      CompletableFuture<Boolean> end = new CompletableFuture<>();
      await(shard, () -> task.accept(shard, () -> end.complete(true)));
      ends.add(end);
    }
    ends.forEach(CompletableFuture::join);
  }

  /// Waits until a shard has run an action, even if the calling thread is interrupted.
  private static void await(Shard shard, Runnable action) {
    CompletableFuture.runAsync(action, shard::execute).join();
  }
}
