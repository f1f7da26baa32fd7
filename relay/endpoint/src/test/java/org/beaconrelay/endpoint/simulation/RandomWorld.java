package org.beaconrelay.endpoint.simulation;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.beaconrelay.endpoint.machine.CallerRefusal;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.session.CounterRanges;

/// Fills a [World] from its seed: sizes, limits, applications and faults.
final class RandomWorld {
  /// Callers and faults begin within this time.
  private static final int BUSY_MS = 20_000;

  /// This, [#BUSY_MS] and the time to notice an outage add up to less than the resume timeout.
  private static final int MAX_OUTAGE_MS = 15_000;

  private final World world;
  private final Timeline time;
  private final SplittableRandom random;
  private final WorldSettings settings;
  private final Excuses excuses;

  /// Whether handshakes never stop in this world, for example because a broker is denied.
  private boolean staysRestless;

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
    RandomWorld made = new RandomWorld(seed);
    try {
      made.run();
      return made.time.digest();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(
          "-Dbeacon.world=%d -Dbeacon.world.log=true shows this again: %s%n%s"
              .formatted(seed, e.getMessage(), made.settings),
          e);
    }
  }

  private void run() {
    chooseSettings();
    int brokers = time.oneIn(200) ? 20 + random.nextInt(181) : time.pick(1, 1, 1, 2, 3);
    settings.pool += brokers / 10; // as the manual advises
    for (int i = time.pick(1, 1, 2, 3); i > 0; i--) {
      world.addRelay().knowsTags = !time.oneIn(10);
    }
    for (int i = time.pick(1, 1, 1, 2, 3, 3); i > 0; i--) {
      addBridge();
    }
    for (int i = 0; i < brokers; i++) {
      // Pods can share an identity.
      chooseVersion();
      world.addBroker(SimCertificate.lasting("identity " + random.nextInt(i + 1)));
    }
    if (brokers > 3) {
      excuses.allow(CallerRefusal.NO_BRIDGE); // they queue for the links of the bridge
    }
    int callers = time.oneIn(20) ? 30 + random.nextInt(120) : 1 + random.nextInt(8);
    addCallers(callers + brokers / 2, BUSY_MS);
    for (int i = time.pick(0, 1, 1, 2, 3, 6); i > 0; i--) {
      time.afterMs(random.nextInt(BUSY_MS), this::fault);
    }
    if (time.oneIn(5)) {
      tunnelsChange();
      world.onHello = this::cutDuringHello;
    }
    time.run(BUSY_MS + 3_000);
    world.finish();
    if (!staysRestless) {
      world.checkQuiet();
    }
  }

  private void chooseSettings() {
    settings.processors = time.pick(1, 2, 2, 4, 96);
    settings.lateUs = time.pick(0, 200, 20_000);
    settings.delayUs = time.pick(25, 500, 10_000, 40_000);
    settings.bytesPerS = time.pick(250_000, 12_500_000, 125_000_000);
    settings.socketBytes = time.pick(1 << 14, 1 << 16, 1 << 20);
    settings.linkBytes = time.pick(1 << 15, 4 << 20);
    settings.ready = time.pick(0, 1, 1);
    settings.pool = time.pick(1, 2, 4);
    settings.revokes = time.oneIn(3);
    settings.counters =
        new CounterRanges(
            time.oneIn(4) ? Integer.MAX_VALUE - random.nextInt(6) : 1,
            time.oneIn(2) ? 0 : (1L << time.pick(31, 32, 33)) - random.nextInt(40_000),
            time.oneIn(8) ? 100_000 : CounterRanges.PROTOCOL.maxTunnelBytes());
    if (settings.counters.maxTunnelBytes() < Integer.MAX_VALUE) {
      staysRestless = true; // PINGs count towards a tunnel's byte limit, too
      tunnelsChange();
    }
    if (settings.counters.firstNumber() > 1) {
      excuses.allow(CallerRefusal.NO_BRIDGE); // every few callers need a new session
      tunnelsChange();
    }
    if (time.oneIn(6)) {
      settings.memoryBytes = time.pick(1 << 17, 1 << 20, 1 << 22);
      // A bridge refuses connections then, and a peer that holds too much loses tunnels.
      excuses
          .allow(ResetReason.OUT_OF_MEMORY, ResetReason.PEER_ENDED, ResetReason.NO_TUNNEL)
          .allowEndOfTunnel("used up");
      tunnelsChange();
    }
    if (time.oneIn(8)) {
      settings.waitTimeoutMs = time.pick(1, 300, 3_000);
      excuses.allow(CallerRefusal.NO_BRIDGE);
    }
    if (time.oneIn(6)) {
      settings.maxCallers = time.pick(1, 3, 10_000);
      settings.maxConnections = time.pick(1, 3, 10);
      excuses.allow(CallerRefusal.TOO_MANY_CONNECTIONS, CallerRefusal.NO_BRIDGE);
      excuses.allow(ResetReason.DISPLACED);
    }
  }

  private void chooseVersion() {
    settings.version = time.oneIn(6) ? TunnelVersion.V2 : TunnelVersion.NEWEST;
  }

  private void addBridge() {
    chooseVersion();
    world.addBridge().connectUs = time.pick(50, 50, 3_000, 400_000);
  }

  /// With an earlier version, a broker cannot ask for a certain bridge. So with several, a
  /// connection that needs another tunnel can be lost.
  private void tunnelsChange() {
    time.afterMs(
        0,
        () -> {
          boolean hasEarlier =
              world.relays.stream().anyMatch(relay -> !relay.knowsTags)
                  || world.living().stream()
                      .anyMatch(process -> process.newest != TunnelVersion.NEWEST);
          if (world.bridges.size() > 1 && hasEarlier) {
            excuses.allow(ResetReason.PEER_ENDED, ResetReason.NO_TUNNEL);
          }
        });
  }

  // ---- applications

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
    if (time.oneIn(30)) {
      service.isUnreachable = true;
      excuses.allow(CallerRefusal.SERVICE_UNREACHABLE);
    }
    if (time.oneIn(15)) {
      boolean callerStalls = random.nextBoolean();
      (callerStalls ? caller : service).stallMs = World.LONG_STALL_MS;
      (callerStalls ? service : caller).abortMs = time.pick(0, 1_000);
    }
    if (broker.listens()) {
      broker.call(caller, service);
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
    tunnelsChange();
    switch (random.nextInt(18)) {
      case 0, 1, 2, 3 -> cutTunnel();
      case 4, 5, 6, 7 -> failRelay();
      case 8 -> stallPath();
      case 9 -> replaceBridge();
      case 10 -> replaceBroker();
      case 11, 12 -> expire();
      case 13 -> revoke();
      case 14 -> failAllocations();
      case 15, 16 -> loseService();
      default -> saturate();
    }
  }

  /// Whether callers fail then depends on too much: [SeveralBridgesTest] checks that.
  private void loseService() {
    SimBridge bridge = time.pick(world.bridges);
    bridge.setService(false);
    time.afterMs(random.nextInt(MAX_OUTAGE_MS), () -> bridge.setService(true));
    excuses.allow(CallerRefusal.SERVICE_UNREACHABLE);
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
      for (TcpEnd end : older.subList(0, older.size() - 1)) {
        world.log(broker, "loses a tunnel during a HELLO");
        end.cut();
        end.onReset();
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
      excuses.allow(ResetReason.NO_TUNNEL, ResetReason.PEER_ENDED).allow(CallerRefusal.NO_BRIDGE);
    }
    int drainMs = 0;
    switch (random.nextInt(3)) {
      case 0 -> relay.kill();
      case 1 -> {
        relay.freeze();
        excuses.allow(CallerRefusal.NO_BRIDGE); // two dials in a row can take 10 s each
      }
      default -> {
        relay.drain();
        drainMs = random.nextInt(3_000);
        time.afterMs(drainMs, relay::kill);
      }
    }
    if (outageMs > 3_000) {
      excuses.allow(CallerRefusal.NO_BRIDGE); // outages can follow each other
    }
    time.afterMs(drainMs + outageMs, relay::start);
  }

  private void stallPath() {
    SimBroker broker = time.pick(world.brokers);
    long untilUs = time.nowUs() + 1_000L * random.nextInt(MAX_OUTAGE_MS);
    world.log(broker, "has no path until %d ms".formatted(untilUs / 1_000));
    time.pick(List.of(broker.up, broker.down)).stallUntil(untilUs);
    excuses.allow(CallerRefusal.NO_BRIDGE);
  }

  private void allowLossOfAProcess() {
    excuses.allow(ResetReason.PEER_ENDED, ResetReason.NO_TUNNEL, ResetReason.STOPPED);
  }

  private void replaceBridge() {
    SimBridge old = time.pick(world.bridges);
    allowLossOfAProcess();
    // An OPEN can be in flight for longer than the bridge waits for it.
    excuses.allow(CallerRefusal.NO_BRIDGE, CallerRefusal.UNKNOWN_SERVICE);
    if (random.nextBoolean()) {
      world.log(old, "is killed");
      old.kill();
    } else {
      old.stop(time.pick(1_000, 120_000));
    }
    time.afterMs(time.pick(0, 0, 3_000), this::addBridge);
  }

  private void replaceBroker() {
    SimBroker old = time.pick(world.brokers);
    allowLossOfAProcess();
    if (random.nextBoolean()) {
      world.log(old, "is killed");
      old.kill();
    } else {
      old.stop(time.pick(1_000, 120_000));
    }
    world.addBroker(SimCertificate.lasting(old.certificate.subject()));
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
    time.afterMs(
        isLate ? validMs + 10_000 : random.nextInt(validMs / 3),
        () -> use(process, SimCertificate.lasting(subject)));
    if (isLate && process instanceof SimBroker && time.oneIn(2)) {
      process.clockErrorMs = 60_000; // so only the bridge notices the expiry
    }
    // Other faults can keep a tunnel from being replaced in time.
    excuses.allow(CallerRefusal.NO_BRIDGE, CallerRefusal.UNKNOWN_SERVICE);
    if (settings.revokes) {
      excuses.allow(ResetReason.DENIED, ResetReason.PEER_ENDED).allowEndOfTunnel("has expired");
    }
    if (isLate) {
      excuses.allow(ResetReason.NO_TUNNEL, ResetReason.PEER_ENDED);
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
      world.revoke(time.pick(world.brokers).certificate.subject());
      staysRestless = true;
      excuses.allow(ResetReason.DENIED, ResetReason.PEER_ENDED, ResetReason.NO_TUNNEL);
      excuses.allow(CallerRefusal.NO_BRIDGE, CallerRefusal.UNKNOWN_SERVICE);
      excuses.allowEndOfTunnel("it was revoked");
    }
  }

  private void failAllocations() {
    SimProcess process = time.pick(world.living());
    world.log(process, "runs out of memory");
    process.allocator.failsOneIn = time.pick(3, 30);
    time.afterMs(random.nextInt(5_000), () -> process.allocator.failsOneIn = 0);
    excuses.allow(ResetReason.OUT_OF_MEMORY);
  }

  private void saturate() {
    SimBroker broker = time.pick(world.brokers);
    world.log(broker, "is saturated");
    broker.setBusyPercent(100);
    time.afterMs(random.nextInt(MAX_OUTAGE_MS), () -> broker.setBusyPercent(0));
  }
}
