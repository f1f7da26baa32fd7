package org.beaconrelay.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What a broker counts when connections need another tunnel.
final class MovesTest {
  private static final int PATIENCE_MS = 60_000;

  private final Moves moves = new Moves();
  private final BrokerSession broker =
      new BrokerSession(
          PATIENCE_MS, 0, new PeerBudget(new MemoryBudget(1 << 30), 10), moves, _ -> {});
  private final SessionTunnel first = newTunnel();
  private final SessionTunnel second = newTunnel();

  /// Its methods do nothing.
  private static <T> T idle(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) ->
                Map.<Class<?>, Object>of(boolean.class, true, long.class, 0L)
                    .get(method.getReturnType())));
  }

  private static SessionTunnel newTunnel() {
    return new SessionTunnel(idle(TunnelOutput.class));
  }

  private Connection begin() throws ProtocolException {
    broker.add(first);
    Connection connection = broker.begin(new byte[0]);
    broker.connect(connection, idle(Plain.class));
    answer(connection, first);
    return connection;
  }

  private void answer(Connection connection, SessionTunnel tunnel) throws ProtocolException {
    broker.receiveOpened(tunnel, connection.number, connection.attempt, 0, 0);
  }

  @Test
  void measuresThePauseUntilTheBridgeAnswers() throws Exception {
    Connection connection = begin();
    assertThat(moves.begun()).isZero();
    broker.onTime(1_000);
    broker.onEnd(first);
    broker.onTime(3_000);
    broker.add(second);
    assertThat(moves.isWaiting()).isTrue();
    broker.onTime(3_200);
    answer(connection, second);
    assertThat(moves.isWaiting()).isFalse();
    assertThat(moves.completed()).isEqualTo(1);
    assertThat(moves.longestPauseMs()).isEqualTo(2_200);
  }

  /// The second tunnel is lost before the bridge has answered.
  @Test
  void countsOneMoveWhenTheNextTunnelIsLostToo() throws Exception {
    Connection connection = begin();
    broker.onEnd(first);
    broker.add(second);
    broker.onTime(1_000);
    broker.onEnd(second);
    SessionTunnel third = newTunnel();
    broker.add(third);
    answer(connection, third);
    assertThat(moves.completed()).isEqualTo(1);
    assertThat(moves.longestPauseMs()).isEqualTo(1_000);
  }

  @Test
  void countsAMoveWithoutALoss() throws Exception {
    Connection connection = begin();
    broker.add(second);
    broker.retire(first);
    answer(connection, second);
    assertThat(moves.completed()).isEqualTo(1);
  }

  /// Over a long path, a shared tunnel is slow however much there is to send.
  @Test
  void aSlowTransferGetsItsOwnTunnelToo() throws Exception {
    begin();
    Connection transfer = begin();
    broker.findLarge();
    broker.onData(transfer, Unpooled.buffer().writeZero(500_000));
    assertThat(broker.findLarge()).isZero();
    broker.onData(transfer, Unpooled.buffer().writeZero(2_000_000));
    assertThat(broker.findLarge()).isOne();
  }

  @Test
  void doesNotCountAConnectionThatFindsNoTunnel() throws Exception {
    begin();
    broker.onEnd(first);
    broker.onTime(PATIENCE_MS);
    assertThat(moves.isWaiting()).isFalse();
    assertThat(moves.begun()).isEqualTo(1);
    assertThat(moves.completed()).isZero();
    assertThat(moves.longestPauseMs()).isZero();
  }
}
