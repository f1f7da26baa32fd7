package org.beaconrelay.endpoint.tunnel.v1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tunnel.FrameHeader;
import org.beaconrelay.endpoint.tunnel.FrameReader;
import org.jspecify.annotations.Nullable;

/// Two ends of a tunnel with a queue in each direction in place of a link. They have the real
/// [TunnelState] and [FrameReader], and handle frames as [Tunnel] does. The [Connection]s check,
/// independently of frames, that each byte arrives where it belongs.
///
/// **Thread:** one.
final class ModelTunnel {
  private static final int BROKER = 0;
  private static final int BRIDGE = 1;

  /// So that the number of a connection fits into each of its bytes.
  private static final int MAX_CONNECTIONS = 8;

  private static final int MAX_STEPS = 48;

  /// What was sent and received of one connection. The sender is the index.
  private static final class Connection {
    private final int id;
    private final int[] sentBytes = new int[2];
    private final int[] receivedBytes = new int[2];
    private final boolean[] sentLast = new boolean[2];
    private final boolean[] receivedLast = new boolean[2];
    private final boolean[] sentReset = new boolean[2];
    private boolean started;
    private boolean moved;

    Connection(int id) {
      this.id = id;
    }

    /// Every byte encodes its connection, sender and position.
    private byte next(int sender, int position) {
      return (byte) (id << 5 | sender << 4 | (position & 0xF));
    }

    byte send(int sender) {
      return next(sender, sentBytes[sender]++);
    }

    void receive(int sender, byte value) {
      check(value == next(sender, receivedBytes[sender]++), "a byte is foreign or out of order");
    }

    void receiveLast(int sender, FrameType type) {
      check(
          type == FrameType.RESET ? sentReset[sender] : sentLast[sender] && !receivedLast[sender],
          "an end that was not sent");
      check(receivedBytes[sender] == sentBytes[sender], "bytes were lost before an end");
      receivedLast[sender] = true;
    }

    /// The bridge connects it to the service.
    void start() {
      started = true;
      check(!moved, "the service gets a connection twice");
    }

    /// The broker gives it to another tunnel.
    void move() {
      moved = true;
      check(!started, "the service gets a connection twice");
    }

    boolean isOver() {
      return sentLast[BROKER] && sentLast[BRIDGE];
    }

    /// Checks the connection when nothing is in transit.
    void checkSettled() {
      check(started || moved, "an OPEN was lost");
      for (int sender = 0; started && sender < 2; sender++) {
        int receiver = 1 - sender;
        check(!sentLast[sender] || receivedLast[sender] || sentReset[receiver], "an end was lost");
        check(!sentReset[sender] || sentLast[receiver], "a reset was lost");
      }
    }
  }

  private final SplittableRandom random;
  private final @Nullable List<String> story;
  private final End[] ends = {new End(BROKER), new End(BRIDGE)};
  private final List<Connection> connections = new ArrayList<>(MAX_CONNECTIONS);

  /// @param story gets every step
  ModelTunnel(SplittableRandom random, @Nullable List<String> story) {
    this.random = random;
    this.story = story;
  }

  private static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  private void tell(int end, String does, FrameType type, int number) {
    if (story != null) {
      story.add("%s %s %s %d".formatted(end == BROKER ? "broker" : "bridge", does, type, number));
    }
  }

  /// Runs until the tunnel is idle or closed.
  ///
  /// @return the number of connections
  int run() throws IOException {
    for (int steps = random.nextInt(MAX_STEPS); steps > 0; steps--) {
      End end = ends[random.nextInt(2)];
      if (random.nextBoolean()) {
        end.receiveSome();
      } else {
        end.act();
      }
    }
    settle();
    if (connections.isEmpty() || connections.getLast().started) {
      finish();
    }
    return connections.size();
  }

  /// Delivers everything that is under way, also the answers.
  private void settle() throws IOException {
    while (ends[BROKER].wire.isReadable() || ends[BRIDGE].wire.isReadable()) {
      ends[BROKER].receiveSome();
      ends[BRIDGE].receiveSome();
    }
    connections.forEach(Connection::checkSettled);
    if (connections.isEmpty() || connections.getLast().started) {
      boolean over = connections.isEmpty() || connections.getLast().isOver();
      check(ends[BROKER].state.isIdle() == over, "the broker has the wrong idle state");
      check(ends[BRIDGE].state.isIdle() == over, "the bridge has the wrong idle state");
    }
  }

  /// Ends the last connection, and starts another one if the tunnel is not closing.
  private void finish() throws IOException {
    for (End end : ends) {
      if (end.state.maySend()) {
        end.finish(FrameType.END);
      }
    }
    settle();
    check(ends[BROKER].state.isIdle() && ends[BRIDGE].state.isIdle(), "the tunnel is not idle");
    if (ends[BROKER].mayOpen()) {
      ends[BROKER].open();
      settle();
      check(connections.getLast().started, "the next connection does not start");
    }
  }

  private final class End implements FrameReader.Sink<FrameType> {
    private final int self;
    private final TunnelState state = new TunnelState();
    private final FrameReader<FrameType> reader =
        new FrameReader<>(FrameType.values(), FrameType.DATA, 0, this);
    private int dataNumber;
    private final ByteBuf wire = Unpooled.buffer(256); // sent, but not received yet
    private @Nullable Connection current;
    private boolean closing;

    End(int self) {
      this.self = self;
    }

    // ---- sent frames

    /// Does something that [Tunnel] may do now.
    void act() {
      switch (random.nextInt(16)) {
        case 0 -> send(FrameType.PING, 0);
        case 1 -> {
          if (random.nextInt(8) == 0 && !closing) {
            closing = true;
            state.close();
            send(FrameType.CLOSE, 0);
          }
        }
        case 2, 3 -> {
          if (!state.isIdle() && current != null) {
            finish(FrameType.RESET);
          }
        }
        case 4, 5, 6 -> {
          if (state.maySend()) {
            finish(FrameType.END);
          }
        }
        case 7 -> {
          if (self == BRIDGE && state.maySend() && current().sentBytes[BRIDGE] == 0) {
            finish(FrameType.REFUSED);
          }
        }
        default -> {
          if (state.maySend()) {
            sendData(1 + random.nextInt(5));
          } else if (self == BROKER && mayOpen()) {
            open();
          }
        }
      }
    }

    private Connection current() {
      return Objects.requireNonNull(current, "a frame without a connection");
    }

    private void send(FrameType type, int payloadBytes) {
      tell(self, "sends", type, state.number());
      FrameHeader.write(wire, type, payloadBytes, state.number());
    }

    boolean mayOpen() {
      return state.isIdle() && !closing && connections.size() < MAX_CONNECTIONS;
    }

    void open() {
      state.open();
      Connection next = new Connection(connections.size());
      connections.add(next);
      current = next;
      send(FrameType.OPEN, 1);
      wire.writeByte(next.id);
    }

    private void sendData(int length) {
      send(FrameType.DATA, length);
      for (int i = 0; i < length; i++) {
        wire.writeByte(current().send(self));
      }
    }

    void finish(FrameType type) {
      if (type == FrameType.RESET) {
        state.abort();
        current().sentReset[self] = true;
      } else {
        state.finish();
      }
      current().sentLast[self] = true;
      send(type, 0);
    }

    // ---- received frames

    /// Receives a random part of what is under way. It may end within a frame.
    void receiveSome() throws IOException {
      ByteBuf from = ends[1 - self].wire;
      int length = from.readableBytes();
      if (length > 0) {
        reader.read(from.readSlice(1 + random.nextInt(length)));
      }
      if (!from.isReadable()) {
        from.clear();
      }
    }

    @Override
    public void onData(ByteBuf part) throws ProtocolException {
      boolean counts = state.receive(FrameType.DATA, dataNumber);
      tell(self, counts ? "gets" : "drops", FrameType.DATA, dataNumber);
      while (counts && part.isReadable()) {
        current().receive(1 - self, part.readByte());
      }
      part.release();
    }

    @Override
    public void onFrame(FrameType type, int number, ByteBuf payload) throws ProtocolException {
      if (type == FrameType.DATA) {
        dataNumber = number;
        return;
      }
      boolean counts = state.receive(type, number);
      tell(self, counts ? "gets" : "drops", type, number);
      if (!counts) {
        current = type == FrameType.OPEN ? null : current;
        return;
      }
      switch (type) {
        case PING -> send(FrameType.PONG, 0);
        case PONG, SERVICES, CERTIFY, CERTIFICATES, DENIED -> {}
        case CLOSE -> {
          closing = true;
          if (number < state.number()) {
            current().move();
          }
        }
        case OPEN -> {
          Connection next = connections.get(payload.readByte());
          current = next;
          next.start();
        }
        case END -> current().receiveLast(1 - self, type);
        case REFUSED, RESET -> {
          current().receiveLast(1 - self, type);
          if (state.maySend()) {
            finish(FrameType.RESET);
          }
        }
        case DATA -> throw new IllegalStateException("DATA is passed on in parts");
      }
    }
  }
}
