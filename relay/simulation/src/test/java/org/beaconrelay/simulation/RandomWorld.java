package org.beaconrelay.simulation;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.session.CounterRanges;
import org.jspecify.annotations.Nullable;

/// Fills a [World] from its seed: sizes, limits, applications and faults.
final class RandomWorld implements RandomReloads.Host {
  /// Callers and faults begin within this time.
  private static final int BUSY_MS = 20_000;

  /// This, [#BUSY_MS] and the time to notice an outage add up to less than the resume timeout.
  private static final int MAX_OUTAGE_MS = 15_000;

  /// Shorter than every timeout of a handshake or a tunnel.
  private static final int MAX_STALL_MS = 1_500;

  /// The time to get a tunnel when relay and bridge work again: the longest backoff, the head start
  /// of a relay without a bridge, and a second for the round trips.
  private static final long RECONNECT_MS = 1_500 + Timeouts.PAIRING_HEAD_START_MS + 1_000;

  /// The time for messages between threads.
  private static final long SLACK_MS = 100;

  private static final int SLOWEST_BYTES_PER_S = 250_000;

  private static final Predicate<SimProcess> BRIDGES = SimBridge.class::isInstance;
  private static final Predicate<SimProcess> BROKERS = SimBroker.class::isInstance;
  private static final Predicate<SimProcess> ALL = BRIDGES.or(BROKERS);

  private final World world;
  private final Timeline time;
  private final SplittableRandom random;
  private final WorldSettings settings;
  private final Excuses excuses;

  /// Whether handshakes never stop in this world, for example because a broker is denied.
  private boolean staysRestless;

  private boolean isCrowded;
  private boolean lacksMemory;
  private boolean hasShortWait;
  private boolean lacksRoom;

  /// When the last outage of a relay ends, and the dials that it has left without an answer.
  private final Map<SimRelay, Long> usableMs = new HashMap<>();

  /// Null in a world without reloads, which also makes none of their draws.
  private @Nullable RandomReloads reloads;

  private RandomWorld(long seed) {
    this.world = new World(seed);
    this.time = world.time;
    this.random = time.random;
    this.settings = world.settings;
    this.excuses = world.excuses;
  }

  /// Runs a world to its end.
  ///
  /// @return see [Timeline#digest]
  /// @throws AssertionError if an invariant is broken; the message says how to see it again
  static long run(long seed) {
    return new RandomWorld(seed).runReplayable(/* hasReloads= */ false);
  }

  /// The same with [RandomReloads].
  static long runWithReloads(long seed) {
    return new RandomWorld(seed).runReplayable(/* hasReloads= */ true);
  }

  private long runReplayable(boolean hasReloads) {
    world.runReplayable(() -> runHistory(hasReloads));
    return time.digest();
  }

  private void runHistory(boolean hasReloads) {
    chooseSettings();
    int brokers = time.oneIn(200) ? 20 + random.nextInt(181) : time.pick(1, 1, 1, 2, 3);
    settings.pool += brokers / 10; // as the manual advises
    for (int i = time.pick(1, 1, 2, 3); i > 0; i--) {
      SimRelay relay = world.addRelay();
      skipDraw();
      relay.detourUs = time.pick(0, 0, 0, 60_000);
    }
    isCrowded = brokers > 3;
    if (hasReloads) {
      lacksRoom |= time.oneIn(4); // a reload can lower the limits
      reloads = new RandomReloads(world, this, lacksRoom);
    }
    for (int i = time.pick(1, 1, 1, 2, 3, 3); i > 0; i--) {
      addBridge();
    }
    for (int i = 0; i < brokers; i++) {
      // Pods can share an identity.
      skipDraw();
      world.addBroker(SimCertificate.lasting("identity " + random.nextInt(i + 1)));
    }
    if (reloads != null) {
      reloads.schedule(BUSY_MS);
    }
    int callers = time.oneIn(20) ? 30 + random.nextInt(120) : 1 + random.nextInt(8);
    addCallers(callers + brokers / 2, BUSY_MS);
    for (int i = time.pick(0, 1, 1, 2, 3, 6); i > 0; i--) {
      time.afterMs(random.nextInt(BUSY_MS), this::fault);
    }
    if (time.oneIn(5)) {
      world.onHello = this::cutDuringHello;
    }
    time.run(BUSY_MS + 3_000);
    if (reloads != null) {
      reloads.settle();
    }
    world.finish();
    if (reloads != null) {
      reloads.checkRelaysAreLeft();
    }
    if (!staysRestless) {
      // A list, a further bridge and its second tunnel can each have their jitter. The search for a
      // nearer relay comes later, for each bridge and relay.
      time.run(3 * spreadMs(settings.unseenBrokers));
      int sessions = settings.unseenBrokers + (isCrowded ? 2 * brokers : 0);
      long lateMs = Math.max(20 * spreadMs(sessions), lastMoveMs() - time.nowMs());
      world.checkQuiet(world.relays.size() > 1 ? lateMs : 0);
    }
    world.brokers.stream().filter(SimBroker::listens).forEach(this::checkServes);
    world.brokers.stream().filter(SimBroker::listens).limit(1).forEach(this::checkEnrols);
    // With few numbers, each caller of a leak needs a new session, and the others queue behind it.
    boolean isSlow = hasShortWait || lacksMemory || hasFewNumbers();
    if (reloads != null && !staysRestless && !isSlow) {
      world.brokers.stream()
          .filter(SimBroker::listens)
          .limit(1)
          .forEach(reloads::checkLeakKeepsNobodyOut);
    }
  }

  /// While a nearer relay is down, the pauses between dials of it grow to a minute. So a broker can
  /// move there that long after the outage. Then it retires its former tunnel.
  private long lastMoveMs() {
    long backMs = usableMs.values().stream().max(Long::compare).orElse(0L);
    return backMs + Timeouts.BRIDGE_BACKOFF_MS + RECONNECT_MS + Timeouts.SURPLUS_MS;
  }

  /// Invariant 8.
  private void checkEnrols(SimBroker broker) {
    SimBroker.Enrolment enrolment = broker.enrol(settings.waitTimeoutMs);
    time.runUntil(enrolment::isOver, lossMs());
    boolean isRevoked = world.revokedMs.containsKey(broker.certificate.subject());
    time.require(
        isRevoked ? enrolment.problem != null : enrolment.bridge != null,
        broker,
        "cannot enrol:",
        String.valueOf(enrolment.problem));
  }

  /// The most that a bridge asks of so many sessions, unless it has measured a slower rate.
  private static long spreadMs(int sessions) {
    return 64L * sessions;
  }

  /// Invariants 8 and 13.
  private void checkServes(SimBroker broker) {
    for (String service : reloads == null ? List.of("") : reloads.offered()) {
      if (!broker.closedListeners.contains(service)) {
        checkServes(broker, service);
      }
    }
  }

  /// A short `--wait-timeout` can be over before a tunnel is there, so such a caller tries again.
  private void checkServes(SimBroker broker, String service) {
    long lastTryMs = time.nowMs() + (hasShortWait ? RECONNECT_MS : 0);
    boolean isRevoked = world.revokedMs.containsKey(broker.certificate.subject());
    while (true) {
      if (hasShortWait) {
        excuseWait(broker);
      }
      Exchange last = broker.call(service, Script.sending(100), Script.answering(100));
      time.require(time.runUntil(last::isOver, lossMs()), last, "hangs after all faults");
      if (isRevoked ? last.caller.gotReset && last.bridge == null : last.isWhole()) {
        return;
      }
      time.require(time.nowMs() < lastTryMs, last, "ends wrongly after all faults");
      time.run(Timeouts.TUNNEL_INTERVAL_MS);
    }
  }

  private void chooseSettings() {
    settings.processors = time.pick(1, 2, 2, 4, 96);
    settings.lateUs = time.pick(0, 200, 20_000);
    settings.delayUs = time.pick(25, 500, 10_000, 40_000);
    settings.bytesPerS = time.pick(SLOWEST_BYTES_PER_S, 12_500_000, 125_000_000);
    settings.socketBytes = time.pick(1 << 14, 1 << 16, 1 << 20);
    settings.linkBytes = time.pick(1 << 15, 4 << 20);
    settings.tunesBuffers = !time.oneIn(3);
    settings.rmemMaxBytes = time.pick(212_992, 4 << 20);
    settings.callerDelayUs = time.pick(20, 20, 1_000, 10_000);
    settings.serviceDelayUs = time.pick(20, 20, 1_000, 10_000);
    settings.dialsAhead = time.pick(List.of(false, true, true));
    settings.pool = time.pick(1, 2, 4);
    settings.revokes = time.oneIn(3);
    settings.counters =
        new CounterRanges(
            time.oneIn(4) ? Integer.MAX_VALUE - random.nextInt(6) : 1,
            time.oneIn(2) ? 0 : (1L << time.pick(31, 32, 33)) - random.nextInt(40_000),
            time.oneIn(8) ? 100_000 : CounterRanges.PROTOCOL.maxTunnelBytes());
    staysRestless = hasShortTunnels(); // PINGs count towards a tunnel's byte limit, too
    lacksMemory = time.oneIn(6);
    if (lacksMemory) {
      settings.memoryBytes = time.pick(1 << 17, 1 << 20, 1 << 22);
    }
    hasShortWait = time.oneIn(8);
    if (hasShortWait) {
      settings.waitTimeoutMs = time.pick(1, 300, 3_000);
    }
    lacksRoom = time.oneIn(6);
    if (lacksRoom) {
      settings.maxCallers = time.pick(1, 3, 10_000);
      settings.maxConnections = time.pick(1, 3, 10);
    }
    settings.unseenBrokers = time.oneIn(4) ? time.pick(40, 600, 1_200) : 0;
  }

  /// The time to notice that a path is dead.
  private long noticeMs() {
    return settings.unseenBrokers > 256
        ? Timeouts.FLEET_KEEPALIVE_MS + Timeouts.MAX_ANSWER_MS
        : Timeouts.KEEPALIVE_MS + Timeouts.DEAD_PATH_MS;
  }

  /// The time after which a connection without a peer is reset. The largest fleet here waits for 66
  /// s.
  private long lossMs() {
    return noticeMs() + Timeouts.RESUME_MS + (settings.unseenBrokers > 1_024 ? 7_000 : 1_000);
  }

  private boolean hasFewNumbers() {
    return settings.counters.firstNumber() > 1;
  }

  private boolean hasShortTunnels() {
    return settings.counters.maxTunnelBytes() < Integer.MAX_VALUE;
  }

  /// Without this draw for each process and relay, the seeds in [RandomWorldsTest] would give other
  /// worlds.
  private void skipDraw() {
    time.oneIn(6);
  }

  private void addBridge() {
    skipDraw();
    SimBridge bridge = world.addBridge();
    bridge.connectUs = time.pick(50, 50, 3_000, 400_000);
    bridge.detourUs = time.pick(0, 0, 0, 40_000);
    if (reloads != null) {
      reloads.onStart(bridge);
    }
  }

  // ---- excuses with several causes

  /// A process, and those that can have a tunnel to it.
  private static Predicate<SimProcess> withPeers(SimProcess process) {
    return peersOf(process).or(process::equals);
  }

  private static Predicate<SimProcess> peersOf(SimProcess process) {
    return process instanceof SimBroker ? BRIDGES : BROKERS;
  }

  private void excuseLoss(Predicate<SimProcess> at, LongSupplier causeEndMs) {
    excuses.add(at, causeEndMs, lossMs()).allow(ResetReason.PEER_ENDED, ResetReason.NO_TUNNEL);
  }

  /// A caller that comes now may reach its deadline without a tunnel.
  private void excuseWait(SimBroker broker) {
    long acceptedMs = Math.max(time.nowMs(), broker.stalledUntilMs);
    long deadlineMs = acceptedMs + settings.waitTimeoutMs + SLACK_MS;
    excuses
        .add(at -> at == broker && time.nowMs() <= deadlineMs, deadlineMs, 0)
        .allow(CallerRefusal.NO_BRIDGE);
  }

  /// Excuses the failures that the limits of this world can cause for a connection while it lasts.
  private void excuseLimits(Exchange exchange) {
    SimBroker broker = exchange.broker;
    boolean waitsAtBroker = broker.plan.waitingCallers() > 0;
    // Many brokers queue for the links of a bridge, and every few callers can need a new session.
    if (isCrowded || hasFewNumbers() || waitsAtBroker) {
      excuseWait(broker);
    }
    if (hasShortTunnels() && hasFewNumbers() && settings.bytesPerS == SLOWEST_BYTES_PER_S) {
      // A long transfer can then take every new tunnel, so that an older session gets none.
      // Real tunnels carry 64 GiB, and last far longer than a dial takes.
      excuseLoss(withPeers(broker), exchange::releasedMs);
    }
    if (lacksMemory) {
      // A bridge refuses connections then, and a peer that holds too much loses tunnels.
      excuseLoss(withPeers(broker), exchange::releasedMs);
      excuses
          .add(withPeers(broker), exchange::releasedMs, lossMs())
          .allow(ResetReason.OUT_OF_MEMORY)
          .allowEndOfTunnel("used up");
    }
    if (lacksRoom) {
      excuseRefusal(exchange, CallerRefusal.TOO_MANY_CONNECTIONS);
      excuses.add(BRIDGES, exchange.service::releasedMs, 0).allow(ResetReason.DISPLACED);
    }
  }

  /// How long a caller can still be refused after the cause has ended. It may wait for room, and
  /// for another bridge until its `--wait-timeout`. Then it is refused for the bridge's reason.
  private long refusalMs() {
    return RECONNECT_MS
        + Math.max(lacksRoom ? Timeouts.ROOM_MS : 0, settings.waitTimeoutMs)
        + Timeouts.SEARCH_MS;
  }

  private void excuseRefusal(Exchange exchange, CallerRefusal reason) {
    excuses.add(exchange.broker::equals, exchange.caller::releasedMs, SLACK_MS).allow(reason);
  }

  @Override
  public long newTunnelMs() {
    return RECONNECT_MS;
  }

  // ---- applications

  @Override
  public void call(SimBroker broker, String wanted, long idleMs) {
    Script caller = script(/* isOneOfMany= */ true);
    call(
        broker,
        wanted,
        caller.idleFor(Math.max(caller.idleMs, idleMs)),
        script(/* isOneOfMany= */ true));
  }

  private void addCallers(int count, int withinMs) {
    int atMs = 0;
    for (int i = 0; i < count; i++) {
      atMs = i == 0 || time.oneIn(3) ? random.nextInt(withinMs) : atMs; // else a burst
      time.afterMs(atMs, () -> call(count > 30));
    }
  }

  private void call(boolean isOneOfMany) {
    SimBroker broker = time.pick(world.brokers);
    Script caller = script(isOneOfMany);
    Script service = script(isOneOfMany);
    if (time.oneIn(2)) {
      service.answers = true;
    } else if (time.oneIn(4)) {
      caller.answers = true;
    }
    if (time.oneIn(4) && !caller.answers) {
      service.ending = Script.Ending.FIN_AFTER_PEER;
    }
    service.isUnreachable = time.oneIn(30);
    if (time.oneIn(15)) {
      boolean callerStalls = random.nextBoolean();
      (callerStalls ? caller : service).stallMs = World.LONG_STALL_MS;
      (callerStalls ? service : caller).abortMs = time.pick(0, 1_000);
    }
    call(broker, caller, service);
  }

  private void call(SimBroker broker, Script caller, Script service) {
    call(broker, reloads == null ? "" : reloads.pickService(), caller, service);
  }

  private void call(SimBroker broker, String wanted, Script caller, Script service) {
    if (broker.listens() && !broker.closedListeners.contains(wanted)) {
      if (hasShortWait) {
        excuseWait(broker); // first: it refuses at once if no dial can begin before the deadline
      }
      Exchange exchange = broker.call(wanted, caller, service);
      excuseLimits(exchange);
      if (service.isUnreachable) {
        excuseRefusal(exchange, CallerRefusal.SERVICE_UNREACHABLE);
      }
    }
  }

  private Script script(boolean isOneOfMany) {
    int most = time.pick(1, 100, 3_000, 3_000, 40_000, 40_000, 300_000);
    Script script = new Script(random.nextInt(!isOneOfMany && time.oneIn(40) ? 4_000_000 : most));
    if (time.oneIn(3)) {
      script.writeBytes = 1 + script.bytes / time.pick(3, 30) + random.nextInt(600);
      script.writePauseMs = time.pick(1, 30, 400);
    }
    if (time.oneIn(5)) {
      script.readBytes = time.pick(20_000, 60_000);
      script.readPauseMs = time.pick(1, 100);
    }
    script.stallMs = time.oneIn(10) ? random.nextInt(8_000) : 0;
    script.idleMs = time.oneIn(3) ? random.nextInt(2 * BUSY_MS) : 0;
    script.abortMs = time.oneIn(20) ? 1 + random.nextInt(time.pick(5, 300, 10_000)) : 0;
    if (time.oneIn(8)) {
      script.ending = time.oneIn(2) ? Script.Ending.CLOSE : Script.Ending.RESET;
    }
    return script;
  }

  // ---- faults

  private void fault() {
    if (reloads != null && time.oneIn(3)) {
      reloads.reload(); // so that it meets this fault
    }
    switch (random.nextInt(24)) {
      case 0, 1, 2, 3 -> cutTunnel();
      case 4, 5, 6, 7 -> failRelay();
      case 8 -> stallPath();
      case 9 -> replaceBridge();
      case 10 -> replaceBroker();
      case 11, 12 -> expire();
      case 13 -> revoke();
      case 14 -> failAllocations();
      case 15, 16 -> loseService();
      case 17, 18, 19 -> stall();
      case 20 -> stallBesideStreams();
      case 21, 22 -> enrol();
      default -> saturate();
    }
  }

  /// Whether callers fail then depends on too much: [SeveralBridgesTest] checks that.
  private void loseService() {
    SimBridge bridge = time.pick(world.bridges);
    bridge.setService(false);
    int outageMs = random.nextInt(MAX_OUTAGE_MS);
    time.afterMs(outageMs, () -> bridge.setService(true));
    excuses
        .add(BROKERS, time.nowMs() + outageMs, refusalMs())
        .allow(CallerRefusal.SERVICE_UNREACHABLE);
    addCallers(5, 2_000);
  }

  private void cutTunnel() {
    SimRelay relay = time.pick(world.relays);
    if (!relay.pairs().isEmpty()) {
      boolean brokerNotices = random.nextBoolean();
      boolean bridgeNotices = random.nextBoolean();
      world.log(
          relay, "cuts a pair; broker, bridge notice: " + List.of(brokerNotices, bridgeNotices));
      relay.cut(time.pick(relay.pairs()), brokerNotices, bridgeNotices);
      excuses.addOutage(ALL, time.nowMs() + (brokerNotices ? 0 : noticeMs()));
    }
  }

  /// Random faults would almost never hit this short moment.
  private void cutDuringHello(SimBroker broker) {
    if (time.nowMs() < BUSY_MS && time.oneIn(2)) {
      List<TcpEnd> older =
          broker.sockets.stream()
              .filter(TunnelSocket.class::isInstance)
              .map(socket -> socket.tcp)
              .toList();
      for (TcpEnd end : older.subList(0, Math.max(0, older.size() - 1))) {
        world.log(broker, "loses a tunnel during a HELLO");
        end.cut();
        end.onReset();
        excuses.addOutage(withPeers(broker), time.nowMs());
      }
    }
  }

  private void failRelay() {
    SimRelay relay = time.pick(world.relays);
    if (relay.state != SimRelay.State.UP) {
      return;
    }
    int outageMs = random.nextInt(time.pick(300, 3_000, MAX_OUTAGE_MS));
    if (time.oneIn(12)) {
      outageMs = 80_000;
    }
    int drainMs = 0;
    long unansweredMs = 0;
    switch (random.nextInt(3)) {
      case 0 -> relay.kill();
      case 1 -> {
        relay.freeze();
        unansweredMs = SimLink.ANSWER_TIMEOUT_MS;
      }
      default -> {
        relay.drain();
        drainMs = random.nextInt(3_000);
        time.afterMs(drainMs, relay::kill);
      }
    }
    time.afterMs(drainMs + outageMs, relay::start);
    usableMs.merge(relay, time.nowMs() + drainMs + outageMs + unansweredMs, Math::max);

    // One relay is enough.
    long backMs =
        world.relays.stream()
            .filter(each -> reloads == null || reloads.isLasting(each))
            .mapToLong(each -> usableMs.getOrDefault(each, 0L))
            .min()
            .orElseThrow();
    excuses.addOutage(
        ALL, Math.max(backMs, time.nowMs() + drainMs + Math.min(unansweredMs, noticeMs())));
    excuseOutage(BROKERS, backMs);
    if (backMs + RECONNECT_MS >= Timeouts.RESUME_MS) {
      excuses.add(ALL, backMs, RECONNECT_MS).allow(ResetReason.NO_TUNNEL, ResetReason.PEER_ENDED);
    }
  }

  /// Callers wait for the end of an outage, so it excuses nothing if it ends before any deadline.
  private void excuseOutage(Predicate<SimProcess> at, long endMs) {
    if (endMs > time.nowMs() && endMs + RECONNECT_MS >= settings.waitTimeoutMs) {
      excuses.add(at, endMs, RECONNECT_MS).allow(CallerRefusal.NO_BRIDGE);
    }
  }

  private void stallPath() {
    SimBroker broker = time.pick(world.brokers);
    long untilUs = time.nowUs() + 1_000L * random.nextInt(MAX_OUTAGE_MS);
    world.log(broker, "has no path until %d ms".formatted(untilUs / 1_000));
    time.pick(List.of(broker.up, broker.down)).stallUntil(untilUs);
    long endMs = untilUs / 1_000 + Timeouts.BRIDGE_HELLO_MS;
    excuses.addOutage(withPeers(broker), endMs);
    excuseOutage(broker::equals, endMs);
  }

  /// A short stall of a relay, a bridge or a broker resets nobody.
  private void stall() {
    int ms = 1 + random.nextInt(MAX_STALL_MS);
    if (time.oneIn(3)) {
      world.stallRelays(ms);
    } else {
      time.pick(world.living()).stall(ms);
    }
    excuses.addOutage(ALL, time.nowMs() + ms);
    excuseOutage(BROKERS, time.nowMs() + ms);
  }

  /// The streams fill their buffers meanwhile, and the kernel enlarges all of them at once.
  private void stallBesideStreams() {
    SimBroker broker = time.pick(world.brokers);
    boolean isUpload = random.nextBoolean();
    for (int i = time.pick(2, 8); i > 0; i--) {
      Script reader = Script.sending(1);
      Script writer = Script.streaming(3);
      call(broker, isUpload ? writer : reader, isUpload ? reader : writer);
    }
    time.afterMs(1_000, this::stall);
    addCallers(3, 3_000);
  }

  private void excuseEndOf(SimProcess process) {
    excuses.add(process::equals, process::killedMs, 0).allow(ResetReason.STOPPED);
    excuseLoss(withPeers(process), process::killedMs);
  }

  private void replaceBridge() {
    SimBridge old = time.pick(world.bridges);
    excuseEndOf(old);
    if (random.nextBoolean()) {
      world.log(old, "is killed");
      old.kill();
    } else {
      old.stop(time.pick(1_000, 120_000));
    }
    int gapMs = time.pick(0, 0, 3_000);
    time.afterMs(gapMs, this::addBridge);
    excuses.addOutage(ALL, time.nowMs() + gapMs);
    // Callers wait only briefly for the successor of a bridge that stops. An OPEN can be in flight
    // for longer than the bridge waits for it.
    excuses
        .add(BROKERS, time.nowMs() + gapMs, RECONNECT_MS + Timeouts.SUCCESSOR_MS)
        .allow(CallerRefusal.NO_BRIDGE);
    excuses
        .add(BROKERS, time.nowMs() + Timeouts.STOP_MS, refusalMs())
        .allow(CallerRefusal.UNKNOWN_SERVICE);
  }

  private void replaceBroker() {
    SimBroker old = time.pick(world.brokers);
    excuseEndOf(old);
    if (random.nextBoolean()) {
      world.log(old, "is killed");
      old.kill();
    } else {
      int drainMs = time.pick(1_000, 120_000);
      long drainedMs = time.nowMs() + drainMs;
      // A caller can still wait for a bridge that reaches its service.
      excuses
          .add(at -> at.equals(old) && time.nowMs() >= drainedMs, old::killedMs, 0)
          .allow(CallerRefusal.NO_BRIDGE);
      old.stop(drainMs);
    }
    world.addBroker(SimCertificate.lasting(old.certificate.subject()));
  }

  /// A broker looks for a bridge to renew its certificate. Whatever happens, that search ends.
  private void enrol() {
    SimBroker broker = time.pick(world.brokers);
    SimBroker.Enrolment enrolment = broker.enrol(settings.waitTimeoutMs);
    time.afterMs(
        World.LONG_STALL_MS,
        () -> time.require(enrolment.isOver() || !broker.isAlive(), broker, "enrols for ever"));
  }

  /// An endpoint gets a certificate that expires soon. Mostly it is renewed in time.
  private void expire() {
    SimProcess process = time.pick(world.living());
    if (process.certificate.expiresMs() != SimCertificate.FOREVER_MS) {
      return;
    }
    String subject = process.certificate.subject();
    int validMs = 8_000 + random.nextInt(8_000);
    use(process, new SimCertificate(subject, false, time.nowMs() + validMs));
    process.expiringSinceMs = time.nowMs();
    world.log(process, "has a certificate for %d ms".formatted(validMs));
    // Cuts all links, so that none keeps using the long-lived certificate.
    List.copyOf(process.links).forEach(link -> link.fail(new IOException("cut")));
    world.relays.forEach(relay -> relay.pairs().forEach(end -> relay.cut(end, true, true)));
    boolean isLate = time.oneIn(3);
    int renewalMs = isLate ? validMs + 10_000 : random.nextInt(validMs / 3);
    time.afterMs(renewalMs, () -> use(process, SimCertificate.lasting(subject)));
    if (isLate && process instanceof SimBroker && time.oneIn(2)) {
      process.clockErrorMs = 60_000; // so only the bridge notices the expiry
    }
    excuses.addOutage(ALL, time.nowMs());
    long endMs = time.nowMs() + Math.max(validMs, renewalMs);
    Predicate<SimProcess> concerned = withPeers(process);
    if (isLate) {
      excuses.addOutage(concerned, endMs);
      excuseLoss(concerned, () -> endMs);
    }
    // Other faults can keep a tunnel from being replaced in time.
    excuses.add(concerned, endMs, RECONNECT_MS + Timeouts.SEARCH_MS).allow(CallerRefusal.NO_BRIDGE);
    excuses.add(concerned, endMs, refusalMs()).allow(CallerRefusal.UNKNOWN_SERVICE);
    if (settings.revokes) {
      excuses
          .add(concerned, endMs, lossMs())
          .allow(ResetReason.DENIED, ResetReason.PEER_ENDED)
          .allowEndOfTunnel("has expired");
    }
  }

  private static void use(SimProcess process, SimCertificate certificate) {
    if (process instanceof SimBroker broker) {
      broker.renew(certificate);
    } else {
      process.certificate = certificate;
    }
  }

  private void revoke() {
    if (settings.revokes) {
      String subject = time.pick(world.brokers).certificate.subject();
      world.revoke(subject);
      staysRestless = true;
      Predicate<SimProcess> revoked = BROKERS.and(at -> at.certificate.subject().equals(subject));
      excuses
          .add(revoked.or(BRIDGES), time.nowMs() + Exchange.REVOCATION_MS, lossMs())
          .allow(ResetReason.DENIED, ResetReason.PEER_ENDED, ResetReason.NO_TUNNEL);
      excuses
          .add(revoked, Excuses.LASTS, 0) // a revocation is for good
          .allow(CallerRefusal.NO_BRIDGE, CallerRefusal.UNKNOWN_SERVICE)
          .allowEndOfTunnel("it was revoked");
    }
  }

  private void failAllocations() {
    SimProcess process = time.pick(world.living());
    world.log(process, "runs out of memory");
    process.allocator.failsOneIn = time.pick(3, 30);
    int lastsMs = random.nextInt(5_000);
    time.afterMs(lastsMs, () -> process.allocator.failsOneIn = 0);
    excuses.add(process::equals, time.nowMs() + lastsMs, 0).allow(ResetReason.OUT_OF_MEMORY);
    excuses.addOutage(withPeers(process), time.nowMs() + lastsMs);
  }

  private void saturate() {
    SimBroker broker = time.pick(world.brokers);
    world.log(broker, "is saturated");
    broker.setBusyPercent(100);
    time.afterMs(random.nextInt(MAX_OUTAGE_MS), () -> broker.setBusyPercent(0));
  }
}
