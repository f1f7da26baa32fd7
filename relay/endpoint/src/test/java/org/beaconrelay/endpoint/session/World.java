package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A broker and a bridge with random callers, services and tunnels, in one thread and with a
/// virtual clock. Tunnels die at any moment, and each end notices at its own time.
final class World {
  private static final int MAX_STEPS = 400_000;
  private static final int HEADROOM_BYTES = 16;
  private static final int MAX_FRAMES = 6;
  private static final long PATIENCE_MS = 60_000;

  /// What an application still does with its socket.
  private final class Socket implements Plain {
    final Session session;
    final boolean isCaller;
    final int id;
    final int total = random.nextInt(8) == 0 ? random.nextInt(150_000) : random.nextInt(3_000);
    final int resetAt = random.nextInt(8) == 0 ? random.nextInt(total + 1) : Integer.MAX_VALUE;
    final boolean resetsBehindEnd = random.nextInt(8) == 0;

    /// Whether it sends until the other one resets the connection.
    final boolean isEndless;

    @Nullable Connection connection;
    @Nullable Last heard;
    boolean heardEnd;
    boolean reading = true;
    boolean closed;
    boolean lost;
    boolean hasReset;
    boolean hasEnded;
    int written;
    int got;
    int buffered;

    Socket(Session session, boolean isCaller, int id) {
      this.session = session;
      this.isCaller = isCaller;
      this.id = id;
      this.isEndless = !isCaller && Objects.requireNonNull(callers.get(id)).resetsBehindEnd;
    }

    @Override
    public boolean canTakeMore() {
      return buffered < 8_192;
    }

    @Override
    public void write(ByteBuf data) {
      while (data.isReadable()) {
        require(data.readByte() == byteAt(id, !isCaller, got), "wrong byte at", got, this);
        got++;
        buffered++;
      }
      data.release();
      require(heard == null, "bytes behind the end at", this);
    }

    @Override
    public void flush() {}

    @Override
    public void setReading(int atMostBytes) {
      reading = atMostBytes > 0;
    }

    @Override
    public void end(Last last, int reason) {
      heard = last;
      heardEnd |= last == Last.END;
      closed |= last.aborts();
    }

    @Override
    public long pendingBytes() {
      return buffered;
    }

    @Override
    public void expectReset() {}

    @Override
    public void lose() {
      lost = true;
      closed = true;
    }

    @Override
    public void detach() {
      connection = null;
    }

    /// Reads, writes or resets.
    void step() {
      Connection mine = connection;
      if (mine == null || closed) {
        return;
      }
      if (random.nextBoolean()) {
        boolean wasFull = !canTakeMore();
        buffered = Math.max(0, buffered - random.nextInt(20_000));
        if (wasFull && canTakeMore()) {
          session.onWritable(mine);
        }
      } else if (written >= resetAt) {
        hasReset = true;
        closed = true;
        session.onReset(mine);
      } else if (reading && (written < total || isEndless)) {
        int left = isEndless ? Integer.MAX_VALUE : total - written;
        int length = Math.min(left, 1 + random.nextInt(9_000));
        ByteBuf data =
            memory.heapBuffer(HEADROOM_BYTES + length).setIndex(HEADROOM_BYTES, HEADROOM_BYTES);
        for (int i = 0; i < length; i++) {
          data.writeByte(byteAt(id, isCaller, written++));
        }
        session.onData(mine, data);
      } else if (reading && !hasEnded) {
        hasEnded = true;
        session.onEnd(mine);
      } else if (hasEnded && resetsBehindEnd) {
        hasReset = true;
        closed = true;
        session.onReset(mine);
      }
    }

    @Override
    public String toString() {
      return "%s of connection %d: written=%d/%d got=%d heard=%s lost=%s reset=%s ended=%s"
          .formatted(
              isCaller ? "caller" : "service",
              id,
              written,
              total,
              got,
              heard,
              lost,
              hasReset,
              hasEnded);
    }
  }

  private static byte byteAt(int id, boolean fromCaller, int position) {
    int mixed = (id * 31 + (fromCaller ? 7 : 13)) * 0x9E3779B9 + position * 0x85EBCA6B;
    return (byte) (mixed >>> 24);
  }

  /// Processes one frame.
  private interface Frame {
    void arrive() throws IOException;
  }

  /// One end of a tunnel.
  private final class End implements TunnelOutput {
    final Session session;
    final SessionTunnel tunnel = new SessionTunnel(this);
    final Queue<Frame> arriving = new ArrayDeque<>();
    @Nullable End peer;
    boolean open = true;
    boolean wasFull;

    End(Session session) {
      this.session = session;
    }

    private End peer() {
      return Objects.requireNonNull(peer);
    }

    private void send(Frame frame) {
      if (!isCut(this)) {
        peer().arriving.add(frame);
      }
    }

    @Override
    public void open(
        int number,
        int attempt,
        long received,
        long limit,
        int oldest,
        boolean aborted,
        byte[] request) {
      SessionTunnel to = peer().tunnel;
      send(
          () ->
              bridge.receiveOpen(
                  to,
                  number,
                  attempt,
                  received,
                  limit,
                  oldest,
                  aborted,
                  request,
                  (connection, _) -> connect(connection)));
    }

    @Override
    public void opened(int number, int attempt, long received, long limit) {
      SessionTunnel to = peer().tunnel;
      send(() -> broker.receiveOpened(to, number, attempt, received, limit));
    }

    @Override
    public void gone(int number, int attempt) {
      SessionTunnel to = peer().tunnel;
      send(() -> broker.receiveGone(to, number, attempt));
    }

    @Override
    public void data(int number, long position, long received, ByteBuf data, int headroomBytes) {
      data.setZero(0, headroomBytes); // as the header of the frame would
      ByteBuf copy = data.copy();
      data.release();
      if (isCut(this)) {
        copy.release();
        return;
      }
      End to = peer();
      inTransit.add(copy);
      send(
          () -> {
            inTransit.remove(copy);
            to.tunnel.countReceived(copy.readableBytes());
            Connection connection =
                to.session.receiveHeader(to.tunnel, number, (int) position, (int) received);
            if (connection == null) {
              copy.release();
            } else if (copy.readableBytes() > 1 && random.nextInt(4) == 0) {
              // TLS passes on a frame in parts.
              ByteBuf first = copy.readRetainedSlice(copy.readableBytes() / 2);
              to.session.receiveData(to.tunnel, connection, first);
              to.session.receiveData(to.tunnel, connection, copy);
            } else {
              to.session.receiveData(to.tunnel, connection, copy);
            }
          });
    }

    @Override
    public void last(int number, long position, long received, Last last, int reason) {
      End to = peer();
      send(
          () ->
              to.session.receiveLast(
                  to.tunnel, number, (int) position, (int) received, last, reason));
    }

    @Override
    public void confirm(int number, long received, long limit) {
      End to = peer();
      send(() -> to.session.receiveConfirm(to.tunnel, number, received, limit));
    }

    @Override
    public void arrived(long totalBytes) {
      End to = peer();
      send(() -> to.tunnel.onArrived(totalBytes));
    }

    @Override
    public boolean canTakeMore() {
      wasFull = peer().arriving.size() >= MAX_FRAMES;
      return !wasFull;
    }

    @Override
    public void flush() {}

    @Override
    public boolean isCertified() {
      return true;
    }

    @Override
    public void close() {
      notice();
    }

    /// A frame arrives.
    void step() throws IOException {
      Frame next = open ? arriving.poll() : null;
      if (next != null) {
        next.arrive();
        if (peer().wasFull && peer().open && arriving.size() < MAX_FRAMES / 2) {
          peer().wasFull = false;
          peer().tunnel.pump();
        }
      }
    }

    void notice() {
      if (open) {
        open = false;
        arriving.clear();
        session.onEnd(tunnel);
      }
    }
  }

  private static final class Link {
    final End broker;
    final End bridge;
    boolean cut;

    Link(End broker, End bridge) {
      this.broker = broker;
      this.bridge = bridge;
    }
  }

  private final long seed;
  private final Random random;
  private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
  private final MemoryBudget process = new MemoryBudget(8 << 20);
  private final PeerBudget budget = new PeerBudget(process, 100);
  private final Moves moves = new Moves();
  private final BrokerSession broker =
      new BrokerSession(PATIENCE_MS, 0, budget, moves, problem -> require(false, problem));
  private final BridgeSession bridge =
      new BridgeSession(PATIENCE_MS, 0, budget, moves, problem -> require(false, problem));
  private final List<Link> links = new ArrayList<>();
  private final Map<Integer, Socket> callers = new HashMap<>();
  private final Map<Integer, Socket> services = new HashMap<>();
  private final Map<Integer, Connection> connecting = new HashMap<>();
  private final Set<ByteBuf> inTransit = Collections.newSetFromMap(new IdentityHashMap<>());
  private final int calls;
  private int deaths;

  /// Few enough that the last one is not followed by another, which would help a connection that
  /// stands still.
  private int movesLeft;

  private long ms;

  World(long seed) {
    this.seed = seed;
    this.random = new Random(seed);
    this.calls = 1 + random.nextInt(5);
    this.deaths = random.nextInt(8);
    this.movesLeft = random.nextInt(8);
  }

  /// @param details are only put together for the message
  private void require(boolean holds, Object... details) {
    if (!holds) {
      throw new AssertionError("seed %d: %s".formatted(seed, Arrays.toString(details)));
    }
  }

  private boolean isCut(End end) {
    return links.stream().anyMatch(link -> link.cut && (link.broker == end || link.bridge == end));
  }

  private void connect(Connection connection) {
    require(
        !services.containsKey(connection.number) && !connecting.containsKey(connection.number),
        "connection started twice",
        connection.number);
    connecting.put(connection.number, connection);
  }

  private void finishConnecting() {
    for (Connection connection : List.copyOf(connecting.values())) {
      if (random.nextInt(3) == 0) {
        connecting.remove(connection.number);
        Socket service = new Socket(bridge, false, connection.number);
        services.put(connection.number, service);
        if (random.nextInt(12) == 0) {
          service.hasReset = true; // the service cannot be reached
          service.closed = true;
          bridge.refuse(connection, 1);
        } else {
          service.connection = connection;
          bridge.connect(connection, service);
        }
      }
    }
  }

  private void dial() {
    End one = new End(broker);
    End other = new End(bridge);
    one.peer = other;
    other.peer = one;
    links.add(new Link(one, other));
    bridge.add(other.tunnel);
    broker.add(one.tunnel);
  }

  /// Runs until all connections are over, and checks what the applications have got.
  void run() {
    int steps = 0;
    while (callers.size() < calls || broker.size() > 0 || bridge.size() > 0) {
      require(steps++ < MAX_STEPS, "hangs", callers, services);
      try {
        step();
      } catch (IOException e) {
        throw new AssertionError("seed %d: %s".formatted(seed, e.getMessage()), e);
      }
    }
    callers.forEach(this::check);
    require(!moves.isWaiting(), "a connection that is over still waits for a tunnel");
    require(process.heldBytes.get() == 0 && process.sendingPeers.get() == 0, "the budget leaks");
    inTransit.forEach(ByteBuf::release);
    require(memory.metric().usedHeapMemory() == 0, "bytes leak", memory.metric().usedHeapMemory());
  }

  private void step() throws IOException {
    ms += random.nextInt(5);
    switch (random.nextInt(12)) {
      case 0 -> {
        if (callers.size() < calls) {
          Socket caller = new Socket(broker, true, callers.size() + 1);
          callers.put(caller.id, caller);
          caller.connection = broker.begin(new byte[0]);
          broker.connect(caller.connection, caller);
        }
      }
      case 1 -> {
        if (links.stream().filter(link -> link.broker.open).count() < 2 && random.nextInt(4) == 0) {
          dial();
        }
      }
      case 2 -> {
        if (deaths > 0 && !links.isEmpty() && random.nextInt(20) == 0) {
          deaths--;
          links.getLast().cut = true;
        }
      }
      case 3 -> {
        for (Link link : links) {
          if (link.cut && random.nextInt(10) == 0) {
            (random.nextBoolean() ? link.broker : link.bridge).notice();
          }
        }
      }
      case 4 -> move();
      case 5 -> {
        if (random.nextInt(10) == 0) {
          broker.findLarge();
        }
        broker.onTime(ms);
        bridge.onTime(ms);
        finishConnecting();
      }
      case 6, 7 -> List.copyOf(callers.values()).forEach(Socket::step);
      case 8, 9 -> List.copyOf(services.values()).forEach(Socket::step);
      default -> {
        for (Link link : List.copyOf(links)) {
          for (int i = random.nextInt(10); i > 0; i--) {
            (random.nextBoolean() ? link.broker : link.bridge).step();
          }
        }
      }
    }
  }

  private void move() {
    if (movesLeft == 0) {
      return;
    }
    List<Connection> movable = List.copyOf(broker.connections.values());
    List<Link> open = links.stream().filter(link -> link.broker.open).toList();
    if (open.size() > 1 && random.nextInt(50) == 0) {
      movesLeft--;
      broker.retire(open.get(random.nextInt(open.size())).broker.tunnel);
    } else if (!movable.isEmpty() && !open.isEmpty() && random.nextInt(20) == 0) {
      movesLeft--;
      broker.move(
          movable.get(random.nextInt(movable.size())),
          open.get(random.nextInt(open.size())).broker.tunnel);
    }
  }

  private void check(int id, Socket caller) {
    require(!caller.lost || caller.hasReset, "lost", caller);
    Socket service = services.get(id);
    if (service == null) {
      require(caller.hasReset, "no service for", caller);
      return;
    }
    require(!service.lost || caller.hasReset, "lost", service);
    if (!caller.hasReset && !service.hasReset) {
      require(caller.heard == Last.END && caller.got == service.total, caller, service);
      require(service.heard == Last.END && service.got == caller.total, caller, service);
    } else if (!caller.hasReset) {
      require(caller.heard != null && hearsReset(caller, service), caller, service);
      require(caller.heardEnd == service.hasEnded, "wrong end", caller, service);
      require(caller.got == service.written, "lost before a reset", caller, service);
    }
  }

  /// Whether one end knows that the other has reset the connection, unless both had sent everything
  /// before.
  private static boolean hearsReset(Socket one, Socket other) {
    return (one.heard != null && one.heard.aborts()) || (one.hasEnded && other.hasEnded);
  }
}
