package org.beaconrelay.machines.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.machines.ManualLoop;
import org.beaconrelay.machines.NoEvents;
import org.junit.jupiter.api.Test;

/// The data that connections buffer, also if there is no memory for it.
final class BuffersTest {
  private static final int MIB = 1 << 20;
  private static final int HEADROOM = 16;

  /// Fails as the JVM does when direct memory runs out.
  private static final class Memory extends AbstractByteBufAllocator {
    boolean isFull;

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      if (isFull) {
        throw new OutOfMemoryError();
      }
      return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }

  private final Memory memory = new Memory();
  private final MemoryBudget process = new MemoryBudget(128 * MIB);
  private final PeerBudget peer = new PeerBudget(process, 10_000);
  private final List<Object> headrooms = new ArrayList<>();
  private final TunnelOutput output =
      (TunnelOutput)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {TunnelOutput.class},
              (_, method, arguments) ->
                  !method.getName().equals("data") || headrooms.add(arguments[4]));

  private ByteBuf read(int length) {
    return memory.heapBuffer(HEADROOM + length).setIndex(HEADROOM, HEADROOM + length);
  }

  private static BridgeSession newSession(PeerBudget budget) {
    return new BridgeSession(new ManualLoop(), budget, new NoEvents(), CounterRanges.PROTOCOL);
  }

  private static Connection newConnection(PeerBudget of) {
    return newSession(of).newConnection(1, Request.NONE);
  }

  @Test
  void onlyTheFirstFrameOfAReadGetsItsHeadroom() {
    SendBuffer buffer = new SendBuffer(peer);
    buffer.add(read(100));
    buffer.add(read(100)); // is copied

    for (int length : List.of(16, 84, 16, 84)) {
      assertThat(buffer.send(output, 1, 0, 0, length)).isEqualTo(length);
    }
    buffer.rewind();
    buffer.send(output, 1, 0, 0, 100);

    assertThat(headrooms).containsExactly(HEADROOM, 0, 0, 0, 0);
  }

  @Test
  void bytesThatCannotBeStoredDoNotCount() {
    Connection connection = newConnection(peer);
    connection.sending.write(read(100));
    ByteBuf out = read(100);
    ByteBuf in = read(100);
    memory.isFull = true;

    assertThatThrownBy(() -> connection.sending.write(out)).isInstanceOf(OutOfMemoryError.class);
    assertThatThrownBy(() -> connection.receive(in)).isInstanceOf(OutOfMemoryError.class);

    assertThat(connection.sending.unsentBytes()).isEqualTo(100);
    assertThat(connection.receiving.received()).isZero();
    assertThat(out.refCnt() + in.refCnt()).isZero();
  }

  /// @return the window after a fast transfer
  private long windowAfterTransfer() {
    ReceiveWindow window = new ReceiveWindow(peer, new ReceiveBuffer(peer), 0);
    for (long consumed = 0; consumed < 10 * MIB; consumed += 1 << 14) {
      window.resize(consumed, true, 0);
      window.advertise(consumed);
    }
    return window.advertise(10 * MIB) - 10 * MIB;
  }

  @Test
  void idleConnectionsReserveNothing() {
    IntStream.range(0, 5_000).forEach(_ -> newConnection(peer).receiving.advertiseLimit());
    assertThat(windowAfterTransfer()).isGreaterThan(7 * MIB);
  }

  @Test
  void pooledConnectionsLeaveAUsefulWindow() {
    IntStream.range(0, 100).forEach(_ -> windowAfterTransfer());
    assertThat(windowAfterTransfer()).isGreaterThan(7 * MIB);
  }

  @Test
  void aPeerThatAcknowledgesNothingLeavesRoomForOthers() {
    for (int i = 0; i < 1_000; i++) {
      Connection connection = newConnection(peer);
      connection.sending.setLimit(Long.MAX_VALUE, 0);
      while (connection.sending.creditBytes() > 0) {
        connection.sending.write(read(connection.sending.creditBytes()));
        connection.send(output, MIB);
      }
    }
    assertThat(process.heldBytes()).isLessThan(process.limitBytes / 4 * 3);
    assertThat(new SendBuffer(new PeerBudget(process, 1)).roomBytes(0))
        .as("more than a peer receives between two CONFIRMs")
        .isGreaterThanOrEqualTo(MIB);
  }

  @Test
  void onlyThePeerThatUsesUpTheMemoryLosesConnections() throws IOException {
    MemoryBudget small = new MemoryBudget(MIB);
    List<Connection> greedy = fill(new PeerBudget(small, 1_000), 400);
    List<Connection> modest = fill(new PeerBudget(small, 1_000), 3);

    assertThat(greedy).anyMatch(connection -> !connection.isAlive());
    assertThat(modest).hasSize(3).allMatch(Connection::isAlive);
    assertThat(small.heldBytes()).isLessThanOrEqualTo(MIB + 3L * PeerBudget.MIN_WINDOW_BYTES);
  }

  @Test
  void theKernelsBuffersCountForTheirPeerAndLeaveRoomToOthers() {
    PeerBudget other = new PeerBudget(process, 1);
    peer.kernel.hold(peer.kernel.freeBytes());
    assertThat(peer.kernel.freeBytes()).isZero();
    assertThat(other.kernel.freeBytes()).isEqualTo(12 * MIB);

    other.hold(70 * MIB);
    assertThat(other.kernel.freeBytes()).as("the budget is nearly used").isLessThan(MIB);
  }

  private static final class HealthyTunnel implements SessionTunnel.Carrier {
    @Override
    public boolean isCertified() {
      return true;
    }

    @Override
    public boolean isSlow() {
      return false;
    }

    @Override
    public boolean isSilent() {
      return false;
    }

    @Override
    public long ageMs() {
      return 0;
    }

    @Override
    public void close() {}
  }

  /// Fills the smallest windows of connections whose service does not answer.
  private List<Connection> fill(PeerBudget budget, int count) throws IOException {
    BridgeSession session = newSession(budget);
    SessionTunnel tunnel =
        new SessionTunnel(output, new CongestionWindow(output, () -> 0), new HealthyTunnel());
    List<Connection> all = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      session.receiveOpen(
          tunnel, new OpenFrame(number, 1, 0, 0, 1, false, true, new byte[0]), all::add);
    }
    for (Connection connection : all) {
      session.receiveData(connection, 1, read(PeerBudget.MIN_WINDOW_BYTES));
    }
    return all;
  }
}
