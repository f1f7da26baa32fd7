package org.beaconrelay.server;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.Admission;
import org.beaconrelay.server.admission.LinkBudget;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.link.AccessRules;
import org.beaconrelay.server.link.CaAccounts;
import org.beaconrelay.server.link.CaTraffic;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.Link;
import org.beaconrelay.server.link.LinkList;
import org.beaconrelay.server.link.LinkOwner;
import org.beaconrelay.server.link.LinkRecord;
import org.beaconrelay.server.link.LinkTally;
import org.beaconrelay.server.link.LinkTools;
import org.beaconrelay.server.link.LinkWalk;
import org.beaconrelay.server.link.OpeningTools;
import org.beaconrelay.server.link.Pair;
import org.beaconrelay.server.link.PairTools;
import org.beaconrelay.server.link.RelayTools;
import org.beaconrelay.server.link.ShardIo;
import org.beaconrelay.server.link.Surveys;
import org.beaconrelay.server.link.Waiting;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.TcpInfo;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.metrics.ShardTiming;
import org.beaconrelay.server.metrics.Timings;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.rendezvous.MatchResult;
import org.beaconrelay.server.rendezvous.Rendezvous;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.splice.PipePool;
import org.beaconrelay.server.splice.ShardSplices;
import org.beaconrelay.server.teams.RecentTeams;
import org.beaconrelay.server.teams.Team;
import org.beaconrelay.server.teams.Teams;
import org.beaconrelay.server.time.Deadline;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.server.transport.Acceptor;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.server.transport.TlsBuffers;
import org.jspecify.annotations.Nullable;

/// An event loop with its links, pairs, pipes and counters. Start reading here: the methods are in
/// the order in which a link passes them.
///
/// A link can meet three shards: one for its handshake, the owner of its info_hash, which only
/// matches, and one with little load for its pair. The [Balancer] can move the pair again.
///
/// **Thread:** its loop's, except where a method says otherwise.
final class Shard implements Acceptor.Handler, LinkOwner {
  private static final Logger LOGGER = System.getLogger(Shard.class.getName());

  /// The interval for removing the accounts of source addresses without links, whose token buckets
  /// are full again after a second, and the accounts of bridge CAs without pairs.
  private static final long FORGET_NS = 1_000_000_000L;

  private final Router router;
  private final ShardIo io;
  private final LinkBudget budget;
  private final Admission admission;
  private final Teams teams;
  private final RecentTeams recentTeams;
  private final @Nullable Offers offers;
  private final TimeoutSettings timeouts;
  private final Counters<Counter> counters = new Counters<>(Counter.class);
  private final Timings timings = new Timings();
  private final AccessRules access;
  private final Rendezvous rendezvous;
  private final ShardSplices splices;
  private final LinkTools linkTools;
  private final OpeningTools openingTools;
  private final PairTools pairTools;
  private final AcceptBrake brake;
  private final Counters<CloseReason> closed = new Counters<>(CloseReason.class);
  private final LinkList links;
  private final ShardLoad load = new ShardLoad();
  private final Balancer balancer;
  private final SplittableRandom pairIds = new SplittableRandom(new SecureRandom().nextLong());
  private final @Nullable RemotePairing remote;
  private final CaAccounts cas = new CaAccounts(this::forgetLater);
  private final Deadline forgetDue = new Deadline(this::forget);
  private final Turns turns;

  /// The questions that the next [#census] answers, and whether one is under way.
  private final List<CompletableFuture<Census>> censusQuestions = new ArrayList<>();

  private boolean isCounting;
  private final AtomicLong countedLinks = new AtomicLong();

  /// Links that were handed over to other shards, less the links that were taken over.
  private int onTheWay;

  private boolean endsToBridges;
  private boolean stopped;

  /// @param number its place among the shards, from 0
  Shard(RelayTools relay, Router router, EventLoop loop, int number) {
    this.router = router;
    RelaySettings settings = relay.settings();
    this.linkTools = LinkTools.create(loop, this, relay.surveys(), relay.observer());
    this.io = linkTools.io();
    this.links = linkTools.links();
    this.balancer = new Balancer(io, router, load, this::move);
    this.turns = new Turns(loop);
    this.budget = relay.budget();
    this.admission = relay.admission();
    this.teams = relay.teams();
    this.recentTeams = new RecentTeams(teams, this::forgetLater);
    this.offers = relay.offers();
    this.timeouts = settings.timeouts();
    this.access =
        new AccessRules(settings.access(), relay.sources(), admission, relay.sourceHash());
    this.rendezvous =
        new Rendezvous(
            settings.limits().maxWaitingBridges(),
            settings.limits().maxWaitingBrokers(),
            System::nanoTime);
    this.splices =
        new ShardSplices(
            loop,
            io.deadlines(),
            io.syscalls(),
            counters,
            settings.engine(),
            balancer.meter(),
            io.onBug());
    this.openingTools =
        new OpeningTools(
            loop,
            settings,
            access,
            relay.proofVerifier(),
            relay.crypto(),
            counters,
            timings,
            new SecureRandom(),
            new TlsBuffers(io.syscalls()));
    this.pairTools =
        new PairTools(
            linkTools,
            splices,
            timeouts,
            access,
            relay.pseudonyms(),
            cas,
            teams,
            recentTeams,
            number,
            () -> load.addPairs(-1));
    this.brake = new AcceptBrake(admission, relay.crypto(), settings.limits().maxPending());
    this.remote =
        offers == null
            ? null
            : new RemotePairing(
                pairTools,
                rendezvous,
                offers,
                budget,
                counters,
                timings,
                pairIds::nextLong,
                broker -> findCounterpart(broker, 0),
                this::place);
  }

  /// Runs an action on the shard's thread. Any thread.
  void execute(Runnable action) {
    io.loop().execute(action);
  }

  /// Like [#execute], but a shard that has stopped drops the action: it has closed all its links.
  void executeUnlessStopped(Runnable action) {
    try {
      execute(action);
    } catch (RejectedExecutionException _) {
      // Nothing is left to act on.
    }
  }

  /// Like [#executeUnlessStopped], for many actions: see [Turns].
  void executeInTurn(Runnable action) {
    executeUnlessStopped(() -> turns.add(action));
  }

  /// Any thread.
  ShardLoad load() {
    return load;
  }

  /// Whether the calling thread is the shard's own. Methods that only this thread may call assert
  /// it.
  private boolean isOwnThread() {
    return io.loop().isCurrentThread();
  }

  // ---- 1. a link is accepted, and goes to a shard for its handshake

  @Override
  public boolean hasRoom() {
    return budget.hasRoom();
  }

  @Override
  public boolean isBusy() {
    return brake.isOn(router.arrivingLinks());
  }

  @Override
  public void onPause() {
    counters.increment(Counter.ACCEPT_PAUSES);
  }

  @Override
  public void onAccepted(int fd, PackedAddress source) {
    assert isOwnThread();
    counters.increment(Counter.LINKS_OPENED);
    boolean withinLimit = budget.open();
    // To read a plain announce costs less than to wake another shard.
    Shard target = openingTools.hasHandshake() ? router.forLink() : this;
    if (target == this) {
      open(fd, source, withinLimit);
      return;
    }
    onTheWay++;
    target.load.addArrivingLinks(1);
    target.execute(
        () -> {
          target.onTheWay--;
          target.open(fd, source, withinLimit);
          target.load.addArrivingLinks(-1); // now it counts as pending
        });
  }

  private void open(int fd, PackedAddress source, boolean withinLimit) {
    if (openingTools.hasHandshake()) {
      balancer.meter().onHandshake();
    }
    Link.accept(linkTools, openingTools, fd, source, withinLimit);
  }

  // ---- 2. it has announced, and moves to the shard that owns its info_hash

  @Override
  public void onAnnounced(Link link, Announce announce, BridgeTag tag) {
    assert isOwnThread();
    long hash = router.hash(announce.infoHash());
    long waitNs = timeouts.waitNs(announce.waitMs());
    Waiting waiting = Waiting.begin(link, announce, tag, hash);
    Shard owner = router.owner(hash);
    if (owner == this || stopped) {
      findCounterpart(waiting, waitNs);
    } else {
      link.leave();
      onTheWay++;
      owner.execute(() -> owner.onRouted(waiting, waitNs));
    }
  }

  private void onRouted(Waiting waiting, long waitNs) {
    waiting.link().join(linkTools);
    onTheWay--;
    try {
      findCounterpart(waiting, waitNs);
    } catch (RuntimeException | AssertionError e) {
      waiting.link().onBug(e);
    }
  }

  @Override
  public void list(InfoHash infoHash, Consumer<BridgeList> answer) {
    long hash = router.hash(infoHash);
    WaitingEntry key =
        new WaitingEntry(Role.BROKER, infoHash, BridgeTag.NONE, hash, () -> Liveness.GONE);
    Shard owner = router.owner(hash);
    owner.execute(
        () -> {
          BridgeList list = owner.bridgesOf(key);
          executeUnlessStopped(() -> answer.accept(list));
        });
  }

  private BridgeList bridgesOf(WaitingEntry key) {
    assert isOwnThread();
    Set<Integer> tags = new LinkedHashSet<>();
    rendezvous.collectTags(key, tags);
    if (remote != null) {
      remote.collectTags(key, tags);
    }
    return new BridgeList(List.copyOf(tags), rendezvous.isQueued(key));
  }

  // ---- 3. it is paired, or waits

  private void findCounterpart(Waiting arriving, long waitNs) {
    assert isOwnThread();
    Link link = arriving.link();
    if (stopped) {
      link.reset(CloseReason.STOPPED);
      return;
    }
    if (access.endIfRemoved(link)) { // since its announce
      return;
    }
    if (arriving.hasTooMuchEarlyData()) {
      link.reject(RejectReason.MALFORMED);
      return;
    }
    if (!enterTeam(arriving)) {
      return;
    }
    boolean settled = false;
    while (!settled) {
      // A FIN behind early data is passed on if there is a counterpart. Otherwise the link is
      // withdrawn, because no event would report the FIN again.
      TcpInfo info = link.tcpInfo();
      if (!info.isEstablished() && !info.isCloseWait()) {
        link.close(CloseReason.WITHDRAWN);
        return;
      }
      settled =
          switch (rendezvous.announce(arriving.place())) {
            case MatchResult.Paired(WaitingEntry counterpart) ->
                pair(arriving, (Waiting) counterpart.waiter());
            case MatchResult.Waiting(WaitingEntry displaced) -> {
              if (displaced != null) {
                linkOf(displaced).reject(access.count(LinkRefusal.MAX_WAITING_PER_HASH));
              }
              if (info.isEstablished()) {
                arriving.park(waitNs, rendezvous.isQueued(arriving.place()));
                if (remote != null && arriving.place().isWaiting()) {
                  remote.onWaiting(arriving);
                }
              } else {
                link.close(CloseReason.WITHDRAWN);
              }
              yield true;
            }
            case MatchResult.Rejected(RejectReason reason) -> {
              link.reject(reason);
              yield true;
            }
          };
    }
  }

  /// Counts a link for its team, or rejects it. At the team's limit, it takes the place of a spare
  /// link of the other role. Otherwise the brokers that wait for a bridge could keep it out.
  private boolean enterTeam(Waiting arriving) {
    Link link = arriving.link();
    Team team = teams.listed(arriving.infoHash());
    if (link.tryCountFor(team, arriving.role())) {
      return true;
    }
    WaitingEntry spare = rendezvous.spareCounterpart(arriving.place());
    (spare == null ? link : linkOf(spare)).reject(access.count(LinkRefusal.MAX_LINKS_OF_TEAM));
    if (spare != null) {
      link.countFor(team);
    }
    return spare != null;
  }

  @Override
  public void onWaitEnded(WaitingEntry place, @Nullable Offer offer) {
    rendezvous.withdraw(place);
    if (offer != null) {
      Objects.requireNonNull(offers).withdraw(offer);
    }
  }

  private static Link linkOf(WaitingEntry place) {
    return ((Waiting) place.waiter()).link();
  }

  /// Sends PAIRED to both links before either receives a byte of the other.
  ///
  /// @return false if the counterpart is gone, so that the search has to continue
  private boolean pair(Waiting arriving, Waiting counterpart) {
    if (access.rejectIfDenied(counterpart.link())) { // before #endRemovedLinks has reached it
      return false;
    }
    long pairId = pairIds.nextLong();
    if (!counterpart.tellPaired(pairId)) {
      counterpart.link().close(CloseReason.WITHDRAWN);
      return false;
    }
    if (!arriving.tellPaired(pairId)) {
      arriving.link().close(CloseReason.WITHDRAWN);
      counterpart.link().reset(CloseReason.COUNTERPART_LOST);
      return true;
    }
    long nowNs = System.nanoTime();
    timings.get(ShardTiming.WAIT).record(nowNs - counterpart.link().phaseStartNs());
    timings.get(ShardTiming.PAIRING).record(nowNs - arriving.link().phaseStartNs());
    place(Pair.join(pairTools, pairId, arriving, counterpart));
    return true;
  }

  /// Pairs the links of this shard with links at other replicas.
  ///
  /// @throws IllegalStateException if the relay has no replicas
  RemotePairing remote() {
    if (remote == null) {
      throw new IllegalStateException("the relay has no replicas");
    }
    return remote;
  }

  // ---- 4. its pair runs on a shard with little load

  private void place(Pair pair) {
    Link bridge = pair.bridgeLink();
    if (bridge != null && admission.release(bridge, bridge.ageNs(), System.nanoTime())) {
      forgetLater();
    }
    Shard target = router.forPair(this);
    target.load.addPairs(1);
    if (target == this) {
      run(pair);
    } else {
      handOver(pair, target);
    }
  }

  /// Another shard is about to move a pair here. Any thread.
  void expectPair() {
    execute(balancer::onExpected);
  }

  /// Moves a pair that is held.
  private void move(Pair pair, Shard target) {
    if (!stopped) { // else it is about to be reset here
      counters.increment(Counter.PAIRS_MOVED);
      load.addPairs(-1);
      target.load.addPairs(1);
      handOver(pair, target);
    }
  }

  private void handOver(Pair pair, Shard target) {
    pair.leave();
    onTheWay += pair.links();
    target.execute(() -> target.onPairArrived(pair));
  }

  private void onPairArrived(Pair pair) {
    assert isOwnThread();
    onTheWay -= pair.links();
    pair.join(pairTools);
    run(pair);
  }

  /// A pair that was on its way has missed what the shards did with all their links meanwhile.
  private void run(Pair pair) {
    try {
      if (stopped) {
        pair.end(CloseReason.STOPPED);
        return;
      }
      if (access.endIfRemoved(pair)) {
        return;
      }
      pair.start();
      if (endsToBridges) {
        pair.endToBridge();
      }
    } catch (RuntimeException | AssertionError e) {
      onBug(e);
      if (pair.isOpen()) {
        pair.end(CloseReason.BUG);
      }
    }
  }

  // ---- 5. it is closed

  @Override
  public void onClosed(Link link, CloseReason reason) {
    assert isOwnThread();
    if (admission.leave(link, System.nanoTime())) {
      forgetLater();
    }
    closed.increment(reason); // first, so that a concurrent census notices the change
    budget.close();
  }

  private void forgetLater() {
    if (!forgetDue.isScheduled()) {
      io.deadlines().schedule(forgetDue, FORGET_NS);
    }
  }

  private void forget() {
    boolean hasCas = cas.forget(Deadlines.clockNs());
    boolean hasTeams = recentTeams.forget();
    if (admission.forget(System.nanoTime()) || hasCas || hasTeams) {
      io.deadlines().schedule(forgetDue, FORGET_NS);
    }
  }

  @Override
  public void onBug(Throwable bug) {
    counters.increment(Counter.BUGS);
    LOGGER.log(Level.ERROR, "a link was closed because of a defect of the relay", bug);
  }

  // ---- access or limits change

  /// Ends the links of info_hashes and sources that may not stay. Links on their way to a shard are
  /// checked when they arrive, and so is the info_hash of a link in its handshake.
  void endRemovedLinks(Runnable onEnd) {
    assert isOwnThread();
    LinkSteps.begin(io, links, access::endIfRemoved, onEnd);
  }

  void countPairsWithoutAccess(LongAdder count, Runnable onEnd) {
    assert isOwnThread();
    LinkSteps.begin(
        io, links, link -> count.add(access.countsPairWithoutAccess(link) ? 1 : 0), onEnd);
  }

  /// Applies the teams and byte rates of now. Links on their way get them when they arrive.
  void useTeams(Runnable onEnd) {
    assert isOwnThread();
    LinkSteps.begin(io, links, link -> link.useTeam(teams), onEnd);
  }

  // ---- the relay stops

  /// Rejects new and waiting links. Pairs continue.
  ///
  /// @param onEnd runs when no link waits any more
  void drain(Runnable onEnd) {
    assert isOwnThread();
    access.drain();
    rendezvous.drain();
    LinkSteps.begin(io, links, Link::drain, onEnd);
  }

  /// Ends the direction from broker to bridge of every pair, also of pairs that arrive later.
  void endToBridges(Runnable onEnd) {
    assert isOwnThread();
    endsToBridges = true;
    LinkSteps.begin(io, links, Link::endToBridge, onEnd);
  }

  /// Resets every open link, and every link that arrives later. It hands none over any more.
  void stop(Runnable onEnd) {
    assert isOwnThread();
    access.drain();
    rendezvous.drain();
    stopped = true;
    if (remote != null) {
      remote.stop();
    }
    LinkSteps.begin(
        io,
        links,
        Link::stop,
        () -> {
          splices.stop();
          onEnd.run();
        });
  }

  /// Closes the timers. Call it when no link can arrive any more.
  void closeTimers() {
    io.deadlines().close();
    splices.closeAlarms();
  }

  // ---- status

  ShardIo io() {
    return io;
  }

  Counters<Counter> counters() {
    return counters;
  }

  AccessRules access() {
    return access;
  }

  Timings timings() {
    return timings;
  }

  /// The waiting links and pipes of the shard.
  private ShardStatus status() {
    assert isOwnThread();
    PipePool pipes = splices.engine().pipes();
    return new ShardStatus(
        rendezvous.waitingCount(),
        remote == null ? 0 : remote.remoteCount(),
        pipes.leasedCount(),
        pipes.count(),
        pipes.capacityBytes());
  }

  /// Counts the links, pairs and bytes of the shard one by one, and compares them with its
  /// counters. That takes several steps, but the result describes one moment.
  void census(CompletableFuture<Census> answer) {
    censusQuestions.add(answer);
    countIfAsked();
  }

  /// The figures of a [#census], taken from the counters without a walk.
  Census counts() {
    return ShardAudit.trust(status(), books());
  }

  private ShardAudit.Books books() {
    return new ShardAudit.Books(
        links.phases(),
        counters.get(Counter.LINKS_OPENED) - onTheWay - closed.sum(),
        onTheWay,
        splices.openPairs(),
        splices.endedBytes(),
        splices.movedBytes(),
        io.syscalls().threadCpuNs());
  }

  private void countIfAsked() {
    if (isCounting || censusQuestions.isEmpty()) {
      return;
    }
    isCounting = true;
    List<CompletableFuture<Census>> asked = List.copyOf(censusQuestions);
    censusQuestions.clear();
    ShardStatus held = status();
    ShardAudit.Books books = books();
    LinkTally tally = links.beginTally();
    LinkSteps.begin(
        io,
        links,
        link -> {
          links.count(link);
          countedLinks.setRelease(countedLinks.getPlain() + 1);
        },
        () -> {
          links.endTally();
          isCounting = false;
          Census census = ShardAudit.take(tally, held, books);
          asked.forEach(answer -> answer.complete(census));
          countIfAsked();
        });
  }

  /// The number of links that a [#census] has visited so far, which shows its progress. Any thread.
  long countedLinks() {
    return countedLinks.get();
  }

  /// See [CaAccounts#read].
  List<CaTraffic> traffic(long from, int atMost) {
    assert isOwnThread();
    return cas.read(from, atMost, Deadlines.clockNs());
  }

  /// Starts a walk over the open links. Call [#endWalk] afterwards.
  void beginWalk(LinkWalk walk) {
    assert isOwnThread();
    links.begin(walk);
  }

  /// Visits the next links of a walk, and adds the records that a survey lacks.
  ///
  /// @return false at the end of the walk
  boolean survey(LinkWalk walk, Surveys.Survey survey, int atMost, List<LinkRecord> records) {
    for (int left = atMost; left > 0; left--) {
      Link link = walk.advance();
      if (link == null) {
        return false;
      }
      LinkRecord record = survey.report(link);
      if (record != null) {
        records.add(record);
      }
    }
    return true;
  }

  void endWalk(LinkWalk walk) {
    links.end(walk);
  }

  /// The links closed for each reason. Any thread may read it.
  Counters<CloseReason> closed() {
    return closed;
  }
}
