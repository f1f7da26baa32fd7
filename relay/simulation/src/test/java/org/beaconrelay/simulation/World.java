package org.beaconrelay.simulation;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.beaconrelay.machines.tunnel.OpenRequest;

/// Relays, bridges and brokers in one thread, with a virtual clock. Bridges and brokers are the
/// product's state machines, and exchange real frames. A test can script it, or let a [RandomWorld]
/// do that.
///
/// | invariant | checked by |
/// |---|---|
/// | 1. A reader gets a prefix of what was written. A clean end means all of it. | [Application] |
/// | 2. No connection is reset without a cause that the manual names. Nothing reaches a service twice. | [Excuses], [Exchange] |
/// | 3. Every caller is served or refused by its deadline. Every reset is counted. | [SimBroker], [#finish] |
/// | 4. Memory is within the budget, also that in the kernel, and all of it is back at the end. | [SimProcess] |
/// | 5. No connection starts without a valid certificate, or continues after a revocation. | [Exchange], [#revoke] |
/// | 6. A quiet world has no handshakes and no dead paths, and the fewest tunnels. | [#checkQuiet] |
/// | 7. A transfer that is alone reaches 80 % of its path's bandwidth. | [FlowControlTest] |
/// | 8. After all faults, each broker serves a caller, unless it is revoked. An enrolment finds a bridge. | [RandomWorld] |
/// | 9. With default options, one pause of up to 25 s resets nobody; with one bridge, 45 s. | [PausedWorld] |
/// | 10. The traffic by broker and by service is what callers and services have counted. | [TrafficAudit] |
/// | 11. A connection whose access is withdrawn is reset at the drain timeout, unless it is restored. | [ReloadAudit] |
/// | 12. No connection gets room above the common limit, or that of its service. A lower limit ends none. | [ReloadAudit] |
/// | 13. A connection begins at its service in the table of now. Brokers learn new services. Removed relays are left. | [SimBridge], [RandomReloads] |
/// | 14. A leak to one service keeps no caller of another out, at any limit of bridge or broker. | [RandomReloads] |
final class World {
  /// Longer than all faults of a random world and their consequences.
  static final long LONG_STALL_MS = 200_000;

  private static final long FINISH_MS = 900_000;

  /// A bridge keeps the connections of a killed broker for a minute, and its session for another.
  private static final long SETTLE_MS = 140_000;

  private static final long QUIET_MS = 20_000;
  private static final boolean LOGS = Boolean.getBoolean("beacon.world.log");

  final Timeline time;
  final WorldSettings settings = new WorldSettings();
  final Excuses excuses;
  final List<SimRelay> relays = new ArrayList<>();
  final List<SimBridge> bridges = new ArrayList<>();
  final List<SimBroker> brokers = new ArrayList<>();
  final List<Exchange> exchanges = new ArrayList<>();
  final Map<String, Long> revokedMs = new HashMap<>();

  /// The read buffer that all applications share.
  final byte[] scratch = new byte[1 << 16];

  /// Runs when a broker has sent a HELLO.
  Consumer<SimBroker> onHello = _ -> {};

  /// Until then, services neither read nor write.
  long servicesStalledUntilMs;

  long lookupUs = 100;
  int dials;
  int lists;
  int handshakes;

  private final long seed;

  World(long seed) {
    this.seed = seed;
    this.time = new Timeline(seed);
    this.excuses = new Excuses(time);
  }

  /// @throws AssertionError if an invariant is broken; the message says how to see it again
  void runReplayable(Runnable history) {
    try {
      history.run();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(
          "-Dbeacon.world=%d -Dbeacon.world.log=true shows this again: %s%n%s"
              .formatted(seed, e.getMessage(), settings),
          e);
    }
  }

  void log(Object who, String what) {
    if (LOGS) {
      System.out.printf("%10.3f ms %s %s%n", time.nowUs() / 1_000.0, who, what);
    }
  }

  // ---- its parts

  SimRelay addRelay() {
    relays.add(new SimRelay(this, "relay " + relays.size()));
    return relays.getLast();
  }

  SimBridge addBridge() {
    bridges.add(new SimBridge(this, "bridge " + bridges.size(), SimCertificate.lasting("bridge")));
    return bridges.getLast();
  }

  SimBroker addBroker() {
    return addBroker(SimCertificate.lasting("broker " + brokers.size()));
  }

  SimBroker addBroker(SimCertificate certificate) {
    brokers.add(new SimBroker(this, "broker " + brokers.size(), certificate));
    return brokers.getLast();
  }

  List<SimProcess> living() {
    return Stream.concat(bridges.stream(), brokers.stream()).filter(SimProcess::isAlive).toList();
  }

  /// The relays forward nothing for this long, and lose nothing.
  void stallRelays(long ms) {
    log("each relay", "stalls for %d ms".formatted(ms));
    for (SimBroker broker : brokers) {
      broker.up.stallUntil(time.nowUs() + ms * 1_000);
      broker.down.stallUntil(time.nowUs() + ms * 1_000);
    }
  }

  Exchange exchangeOf(OpenRequest request) {
    return exchanges.get(requireNonNull(request.caller()).getPort());
  }

  /// Revokes a broker, and checks invariant 5: soon after, the services get nothing more from this
  /// broker. Data that a bridge has received completely is still delivered.
  void revoke(String subject) {
    log(subject, "is revoked");
    revokedMs.putIfAbsent(subject, time.nowMs());
    bridges.forEach(bridge -> onBridgeStall(bridge.stalledUntilMs));
    time.afterMs(Exchange.REVOCATION_MS, () -> checkRevoked(subject));
  }

  /// A stalled bridge cannot act, so the time for a recent revocation begins again afterwards.
  void onBridgeStall(long untilMs) {
    revokedMs.replaceAll(
        (_, ms) -> time.nowMs() <= ms + Exchange.REVOCATION_MS ? Math.max(ms, untilMs) : ms);
  }

  private void checkRevoked(String subject) {
    long leftMs = requireNonNull(revokedMs.get(subject)) + Exchange.REVOCATION_MS - time.nowMs();
    if (leftMs > 0) {
      time.afterMs(leftMs, () -> checkRevoked(subject));
      return;
    }
    for (Exchange each : exchanges) {
      boolean isComplete = each.service.hasSentFin || each.service.hasAborted;
      time.require(
          !each.broker.certificate.subject().equals(subject)
              || !each.service.isHeldByEndpoint()
              || (isComplete && (each.caller.hasSentFin || each.caller.hasAborted))
              || each.caller.hasAborted
              || each.caller.wasReset(),
          each,
          "continues after the revocation");
    }
  }

  // ---- its end

  /// Runs until all connections are over, and checks what is left.
  void finish() {
    // A service can still be reached after its caller has gone, so this can take a second round.
    do {
      runUntilAllAreOver();
      time.run(SETTLE_MS);
    } while (!exchanges.stream().allMatch(Exchange::isOver));
    living().forEach(SimProcess::checkAllIsBack);

    List<Exchange> cut =
        exchanges.stream().filter(each -> each.wasCut() && !each.hasLostAProcess()).toList();
    int counted =
        Stream.concat(bridges.stream(), brokers.stream())
            .mapToInt(process -> process.resets.size() + process.refusals.size())
            .sum();
    time.require(cut.size() <= counted, "only", counted, "of these resets were counted:", cut);
  }

  private void runUntilAllAreOver() {
    for (long leftMs = FINISH_MS; ; leftMs -= 1_000) {
      Exchange open = exchanges.stream().filter(each -> !each.isOver()).findAny().orElse(null);
      if (open == null) {
        return;
      }
      time.require(leftMs > 0, open, "hangs");
      time.run(1_000);
    }
  }

  /// Invariant 6. All relays must be up, and all certificates valid.
  void checkQuiet() {
    checkQuiet(0);
  }

  /// @param withinMs how long late dials may delay the quiet time
  void checkQuiet(long withinMs) {
    long latestMs = time.nowMs() + withinMs;
    boolean isQuiet = false;
    while (!isQuiet) {
      boolean mayDial = time.nowMs() < latestMs;
      int before = handshakes + lists;
      List<List<TcpEnd>> pairs = relays.stream().map(SimRelay::pairs).toList();
      time.run(QUIET_MS);
      boolean hasDialled = handshakes + lists != before;
      boolean hasSamePairs = pairs.equals(relays.stream().map(SimRelay::pairs).toList());
      time.require(mayDial || !hasDialled, "a quiet world has handshakes or lists");
      time.require(mayDial || hasSamePairs, "a quiet world loses a tunnel");
      isQuiet = !hasDialled && hasSamePairs;
    }
    long alive = bridges.stream().filter(SimProcess::isAlive).count();
    boolean hasBridge = alive > 0;
    int each = Math.min(2, relays.size());
    long most = each * Math.max(1, alive);
    for (SimBroker broker : brokers) {
      boolean isServed =
          hasBridge && broker.isAlive() && !revokedMs.containsKey(broker.certificate.subject());
      long least = isServed && settings.dialsAhead ? each : 0;
      long tunnels = broker.tunnels();
      time.require(least <= tunnels && tunnels <= most, broker, "has", tunnels, "tunnels");
    }
  }
}
