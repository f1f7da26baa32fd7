package org.beaconrelay.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.MoveCounters;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.session.MemoryBudget;

/// The common parts of a simulated bridge and broker: loops, sockets, memory and reports.
abstract class SimProcess implements Events {
  private static final long WALL_START_MS = 1_800_000_000_000L;

  /// The bytes that a socket can hold beyond the budget: its first window each way, and one read.
  private static final long SLACK_BYTES_PER_SOCKET = 48 << 10;

  /// Allows for frames that have just been read.
  private static final long SLACK_BYTES = 192 << 10;

  private static final long APPLICATION_BYTES_PER_S = 2_000_000_000;

  /// When a process looks its relays up again.
  private static final long LOOKUP_MS = 30_000;

  final World world;
  final Timeline time;
  final WorldSettings settings;
  final List<SimLoop> loops = new ArrayList<>();
  final Set<SimSocket> sockets = new LinkedHashSet<>();
  final Set<SimLink> links = new LinkedHashSet<>();
  final SimAllocator allocator;
  final SimProcessor processor;
  final ReloadAudit reloads;

  /// The connections that its kernel has accepted while it stalls.
  final List<TcpEnd> backlog = new ArrayList<>();

  final MemoryBudget memory;

  /// The path of a broker to the bridges, through any relay.
  final Line up;

  final Line down;

  /// The extra delay of the path to this bridge, in each direction.
  long detourUs;

  /// The monotonic clock can start at any value.
  final long clockStartMs;

  /// How late a message between two threads can be.
  int lateUs;

  final List<String> problems = new ArrayList<>();
  final List<ResetReason> resets = new ArrayList<>();
  final List<CallerRefusal> refusals = new ArrayList<>();
  final List<String> lostTunnels = new ArrayList<>();

  SimCertificate certificate;

  /// Callers that came before this time can use a certificate that lasts longer.
  long expiringSinceMs;

  /// How far its wall clock is behind.
  long clockErrorMs;

  /// The end of its latest stall, and the tasks of its loops that wait for that.
  long stalledUntilMs;

  final Queue<Runnable> stalledTasks = new ArrayDeque<>();

  /// Until then, its path to the relays drops all packets.
  long offlineUntilMs;

  private int busyPercent;
  private long busyBeforeMs;
  private long busySinceMs;
  private final String name;
  private final MoveCounters moves = new MoveCounters();
  private Set<SimRelay> unlisted = Set.of();
  private boolean alive = true;
  private long killedMs = Excuses.LASTS;

  SimProcess(World world, String name, SimCertificate certificate) {
    this.world = world;
    this.time = world.time;
    this.settings = world.settings;
    this.name = name;
    this.certificate = certificate;
    this.up = new Line(2 * settings.delayUs, settings.bytesPerS);
    this.down = new Line(2 * settings.delayUs, settings.bytesPerS);
    this.processor = new SimProcessor(time);
    this.reloads = new ReloadAudit(this);
    this.allocator = new SimAllocator(time);
    this.memory = new MemoryBudget(settings.memoryBytes);
    this.clockStartMs = time.random.nextLong(1L << 40);
    this.lateUs = settings.lateUs;
    for (int i = 0; i < settings.processors; i++) {
      loops.add(new SimLoop(this));
    }
  }

  /// Sets the load that the loops of this process report.
  void setBusyPercent(int percent) {
    busyBeforeMs = busyMs();
    busySinceMs = time.nowMs();
    busyPercent = percent;
  }

  long busyMs() {
    return busyBeforeMs + (time.nowMs() - busySinceMs) * busyPercent / 100;
  }

  long wallMs() {
    return wallMsAt(time.nowMs()) - clockErrorMs;
  }

  static long wallMsAt(long worldMs) {
    return WALL_START_MS + worldMs;
  }

  /// Whether a certificate is valid by the clock of this process.
  boolean accepts(SimCertificate shown) {
    return wallMs() <= wallMsAt(shown.expiresMs());
  }

  boolean isAlive() {
    return alive;
  }

  /// [Excuses#LASTS] while it is alive.
  long killedMs() {
    return killedMs;
  }

  void kill() {
    alive = false;
    killedMs = Math.min(killedMs, time.nowMs());
    List.copyOf(sockets).forEach(SimSocket::onKilled);
    List.copyOf(links).forEach(SimLink::close);
    backlog.forEach(end -> end.close(true));
    backlog.clear();
  }

  /// Stops as after SIGTERM: when nothing is left to do, or the time is up.
  ///
  /// @param close ends what is left
  final void drain(BooleanSupplier isDrained, long timeoutMs, Runnable close) {
    if (!alive) {
      return;
    }
    if (isDrained.getAsBoolean() || timeoutMs <= 0) {
      loops.getFirst().run(close);
      time.afterMs(1_000, this::kill);
    } else {
      time.afterMs(100, () -> drain(isDrained, timeoutMs - 100, close));
    }
  }

  /// Connects a caller or service, and returns its end.
  TcpEnd connectApplication(long delayUs) {
    return TcpEnd.connect(
        time,
        new Line(delayUs, APPLICATION_BYTES_PER_S),
        new Line(delayUs, APPLICATION_BYTES_PER_S),
        settings.socketBytes);
  }

  /// Stops its event loops, as SIGSTOP or a CPU quota does. Its kernel goes on.
  void stall(long ms) {
    world.log(this, "stalls for %d ms".formatted(ms));
    stalledUntilMs = Math.max(stalledUntilMs, time.nowMs() + ms);
    if (this instanceof SimBridge) {
      world.onBridgeStall(stalledUntilMs);
    }
    time.atUs(
        stalledUntilMs * 1_000,
        () -> {
          while (!isStalled() && !stalledTasks.isEmpty()) {
            stalledTasks.remove().run();
          }
        });
  }

  /// Drops all packets between it and the relays for a while, sometimes in only one direction.
  void goOffline(long ms) {
    boolean sends = time.oneIn(4);
    boolean receives = !sends && time.oneIn(3);
    world.log(this, "is offline for %d ms".formatted(ms));
    offlineUntilMs = time.nowMs() + ms;
    for (SimSocket socket : sockets) {
      if (socket instanceof TunnelSocket) {
        // TCP doubles the time between retransmissions, so the next one can be as long again.
        long untilMs = offlineUntilMs + time.random.nextLong(ms);
        socket.tcp.pauseUntil(sends ? 0 : untilMs);
        socket.tcp.peer().pauseUntil(receives ? 0 : untilMs);
      }
    }
    if (ms >= SimLink.ANSWER_TIMEOUT_MS) {
      links.forEach(SimLink::timeOut); // by the keepalive of TCP
    }
  }

  boolean isStalled() {
    return time.nowMs() < stalledUntilMs;
  }

  long tunnels() {
    return sockets.stream().filter(TunnelSocket.class::isInstance).count();
  }

  // ---- reloads

  final void setMaxConnections(int limit) {
    setMaxConnections(limit, Map.of());
  }

  /// @param ofServices only for a bridge
  final void setMaxConnections(int limit, Map<String, Integer> ofServices) {
    world.log(this, "changes its limit: " + limit + " " + ofServices);
    loops
        .getFirst()
        .run(
            () -> {
              reloads.onLimit(limit, ofServices);
              onLimit(limit, ofServices);
            });
  }

  /// Tells the plan, if it has one.
  void onLimit(int maxConnections, Map<String, Integer> ofServices) {}

  /// The relays of its configuration.
  final List<SimRelay> relays() {
    return world.relays.stream().filter(relay -> !unlisted.contains(relay)).toList();
  }

  /// Changes its relays, and retires the tunnels through the others.
  final void useRelaysExcept(Set<SimRelay> others) {
    unlisted = others;
    onRelays();
    retireUnlisted();
    time.afterMs(LOOKUP_MS, this::retireUnlisted); // tunnels that were still being opened
  }

  /// Tells the plan, if it has one.
  void onRelays() {}

  private void retireUnlisted() {
    for (SimSocket socket : sockets) {
      if (socket instanceof TunnelSocket tunnel
          && tunnel.relay != null
          && unlisted.contains(tunnel.relay)) {
        tunnel.retire();
      }
    }
  }

  // ---- invariant 4

  void checkMemory() {
    long kernelBytes = memory.heldBytes() - memory.bufferBytes();
    time.require(
        kernelBytes <= memory.kernelAccount().poolBytes(),
        this,
        "counts",
        kernelBytes,
        "kernel bytes");
    if (allocator.usedBytes() > settings.memoryBytes) {
      long most =
          settings.memoryBytes
              + SLACK_BYTES
              + SLACK_BYTES_PER_SOCKET * Math.max(sockets.size(), memory.connections());
      time.require(
          allocator.usedBytes() <= most, this, "uses", allocator.usedBytes(), "bytes, not", most);
    }
  }

  void checkAllIsBack() {
    time.require(
        allocator.usedBytes() == 0 && memory.heldBytes() == 0,
        this,
        "keeps buffers, and held bytes:",
        allocator.usedBytes(),
        memory.heldBytes());
    time.require(memory.connections() == 0, this, "keeps connections");
    time.require(memory.creditWaits().open() == 0, this, "counts a wait for credit");
    time.require(sockets.size() == tunnels(), this, "keeps the socket of an application");
    time.require(!moves.isWaiting(), this, "counts a connection that waits for a tunnel");
  }

  // ---- what the machines report

  @Override
  public void onProblem(String problem) {
    world.log(this, problem);
    problems.add(problem);
    world.excuses.checkProblem(this, problem);
  }

  @Override
  public void onDecision(Supplier<String> decision) {
    if (settings.logsDecisions) {
      world.log(this, decision.get()); // built even without a log, to try each text in every state
    }
  }

  @Override
  public void onOpened() {}

  @Override
  public void onRefused(CallerRefusal reason) {
    refusals.add(reason);
  }

  @Override
  public void onReset(ResetReason reason) {
    resets.add(reason);
    if (!reloads.explains(reason)) {
      world.excuses.checkReset(this, reason);
    }
  }

  @Override
  public void onTunnelLost(Loop loop, Route route, String why) {
    lostTunnels.add(why);
  }

  @Override
  public MoveCounters moves() {
    return moves;
  }

  @Override
  public String toString() {
    return name;
  }
}
