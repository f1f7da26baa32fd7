package org.beaconrelay.endpoint.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.status.Traffic.NO_TIME;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.beaconrelay.endpoint.status.Traffic.ServiceRow;
import org.beaconrelay.endpoint.status.Traffic.Waits;
import org.beaconrelay.machines.ManualLoop;
import org.beaconrelay.machines.session.LocalSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The effect of connections on the figures, in virtual time.
final class TrafficLedgerTest {
  private static final LocalSocket.Owner TUNNEL =
      new LocalSocket.Owner() {
        @Override
        public void sendData(ByteBuf data) {
          data.release();
        }

        @Override
        public void sendEnd() {}

        @Override
        public void sendReset() {}

        @Override
        public int creditBytes() {
          return LocalSocket.UNLIMITED;
        }

        @Override
        public void onWritable(boolean writable) {}

        @Override
        public void flushTunnel() {}
      };

  private final ManualLoop loop = new ManualLoop();
  private final TrafficLedger ledger = new TrafficLedger(loop, List.of("db"));

  /// One connection, at a bridge or at a broker.
  private final class Call {
    final MemorySocket socket = new MemorySocket(loop);
    final LocalSocket leg = socket.asLocal();
    private final boolean isAtBridge;

    Call(boolean isAtBridge) {
      this.isAtBridge = isAtBridge;
      if (isAtBridge) {
        ledger.onConnected("shop", "db", 3_000_000, leg, 40_000, 5_432);
      } else {
        ledger.onCaller("db", leg, 5_432, 40_000);
      }
    }

    Call attach() {
      leg.attach(TUNNEL);
      return this;
    }

    Call ask(int bytes) {
      return pass(!isAtBridge, bytes);
    }

    Call answer(int bytes) {
      return pass(isAtBridge, bytes);
    }

    private Call pass(boolean isRead, int bytes) {
      ByteBuf data = Unpooled.wrappedBuffer(new byte[bytes]);
      if (isRead) {
        socket.receive(data);
      } else {
        leg.write(data);
        leg.flush();
      }
      return this;
    }

    void end(boolean byService) {
      if (byService == isAtBridge) {
        socket.endInput();
      } else {
        leg.end();
      }
    }

    void reset() {
      socket.reset();
      loop.runTasks();
    }
  }

  private void pass(long ms) {
    loop.pass(Duration.ofMillis(ms));
  }

  private ServiceRow service() {
    return ledger.read().services().getFirst();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timesOnlyTheFirstAnswer(boolean isAtBridge) {
    Call call = new Call(isAtBridge).attach();
    pass(60_000);
    assertThat(service().waits()).isEqualTo(new Waits(0, 0, null, 0, null, 0));

    call.ask(10);
    pass(20);
    call.ask(5);
    pass(5);
    assertThat(service().waits()).isEqualTo(new Waits(1, 25, null, 0, null, 0));
    assertThat(ledger.connections().getFirst().waitMs()).isEqualTo(25);

    call.answer(100).ask(1);
    pass(7_000); // a long poll
    assertThat(service().waits()).isEqualTo(new Waits(0, 0, 7_000L, 0, 25L, 7_000));
    call.answer(1);
    assertThat(service().waits().oldestRequestMs()).isZero();
    assertThat(service().firstByte().sumNs()).isEqualTo(25_000_000);
    assertThat(service().firstByte().count()).isOne();
    assertThat(service().firstByte().counts().get(TimeHistogram.BOUNDS_MS.indexOf(25))).isOne();
    assertThat(service().connect().count()).isEqualTo(isAtBridge ? 1 : 0);
    assertThat(service().counts()).isEqualTo(new Counts(16, 101, 1, 0));
    assertThat(service().open()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nobodyWaitsIfTheServiceSpeaksFirstOrNobodySpeaks(boolean isAtBridge) {
    Call greeted = new Call(isAtBridge).attach().answer(1).ask(1);
    Call silent = new Call(isAtBridge).attach();
    Call ended = new Call(isAtBridge).attach();
    ended.end(true);
    ended.ask(1);
    pass(100);
    assertThat(service().waits().waiting()).isZero();
    assertThat(service().waits().oldestRequestMs()).isZero();
    List.of(greeted, silent, ended).forEach(Call::reset);
    assertThat(service().waits()).isEqualTo(new Waits(0, 0, 100L, 0, null, 0));
    assertThat(service().firstByte().count()).isZero();
    assertThat(service().open()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void countsUnansweredCallersSinceTheLastByteOfTheService(boolean isAtBridge) {
    Call stream = new Call(isAtBridge).attach().answer(1);
    new Call(isAtBridge).attach().ask(1).reset();
    new Call(isAtBridge).attach().ask(1).end(true);
    new Call(isAtBridge).attach().ask(1).end(false); // it can still get an answer
    pass(30);
    new Call(isAtBridge).attach().ask(1);
    pass(10);
    assertThat(service().waits()).isEqualTo(new Waits(2, 40, 40L, 2, null, 0));

    stream.answer(1);
    assertThat(service().waits()).isEqualTo(new Waits(2, 40, 0L, 0, null, 0));
  }

  @Test
  void aRefusedCallerIsNotUnanswered() {
    Call call = new Call(false).attach().ask(1);
    call.leg.countRefusal();
    call.reset();
    assertThat(service().counts()).isEqualTo(new Counts(1, 0, 1, 1));
    assertThat(service().waits().unanswered()).isZero();
  }

  @Test
  void aBrokerAddsTheWaitForATunnelOnlyIfTheCallerHadSent() {
    Call early = new Call(false);
    Call late = new Call(false);
    pass(2_000);
    late.attach();
    early.attach().ask(1);
    pass(500);
    late.ask(1);
    pass(1);
    assertThat(ledger.connections())
        .extracting(OpenConnection::waitMs)
        .containsExactlyInAnyOrder(2_501L, 1L);
  }

  @Test
  void listsTheOpenConnections() {
    new Call(true).attach().ask(1);
    new Call(true).attach().ask(7).answer(900);
    new Call(true).attach().answer(5_000).reset();
    pass(12);
    assertThat(ledger.connections())
        .hasSize(2)
        .contains(new OpenConnection(Optional.of("shop"), "db", 12, 7, 900, null, 40_000, 5_432));
  }

  @Test
  void processesOfOneNameShareARowThatOutlivesThem() {
    MemorySocket far = new MemorySocket(loop);
    MemorySocket near = new MemorySocket(loop);
    ledger.onTunnel("shop", far, () -> 120);
    ledger.onTunnel("shop", near, () -> 2);
    Call call = new Call(true).attach().ask(3);
    Counts counts = new Counts(3, 0, 1, 0);
    assertThat(ledger.read().brokers())
        .singleElement()
        .extracting(
            BrokerRow::name,
            BrokerRow::counts,
            BrokerRow::open,
            BrokerRow::tunnels,
            BrokerRow::roundTripMs)
        .containsExactly("shop", counts, 1, 2, 120L);

    far.close();
    near.close();
    call.reset();
    assertThat(ledger.read().brokers())
        .singleElement()
        .extracting(
            BrokerRow::name,
            BrokerRow::counts,
            BrokerRow::open,
            BrokerRow::tunnels,
            BrokerRow::roundTripMs)
        .containsExactly("shop", counts, 0, 0, NO_TIME);
  }

  @Test
  void aBrokerCannotInventServices() {
    ledger.onRefused("shop", "db");
    for (int i = 0; i < 100; i++) {
      ledger.onRefused("shop", "guess-" + i);
    }
    // A new series begins at 0.
    for (String other : List.of("(other) 0", "(other) 100")) {
      assertThat(ledger.readForMetrics().services())
          .extracting(row -> row.name() + " " + row.counts().refused())
          .containsExactly("db 1", other);
    }
  }

  @Test
  void bytesAndTheirTimesAllocateNothing() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    ServiceAccount service = new ServiceAccount("db");
    Account broker = new BrokerAccounts().hold("shop");
    long leastBytes = Long.MAX_VALUE;
    for (int round = 0; round < 3; round++) { // the first one loads classes
      ConnectionMeter meter = new ConnectionMeter(new MemorySocket(loop), service, broker, 0, 0);
      long beforeBytes = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < 100; i++) {
        meter.onWritten(1_000);
        meter.onRead(1_000);
      }
      leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - beforeBytes);
    }
    assertThat(leastBytes).isZero();
    assertThat(service.read(0).firstByte().count()).isEqualTo(3);
  }

  @Test
  void aRemovedServiceKeepsItsCountsAndNoAlert() {
    Call call = new Call(true).attach().ask(5);
    pass(60_000);
    call.reset();
    assertThat(ledger.read().services().getFirst().waits().unanswered()).isOne();

    ledger.use(List.of("vault"));

    assertThat(ledger.read().services())
        .extracting(Traffic.ServiceRow::name)
        .containsExactly("vault", "db");
    Traffic.ServiceRow former = ledger.read().services().getLast();
    assertThat(former.counts()).isEqualTo(new Traffic.Counts(5, 0, 1, 0));
    assertThat(former.waits().unanswered()).isZero();
  }

  @Test
  void formerServicesAreBoundedAndTheirSumNeverFalls() {
    Call open = new Call(true).attach();
    for (int i = 1; i <= 500; i++) {
      ledger.use(List.of("s" + i));
      ledger.onRefused("shop", "s" + i);
      open.ask(1);

      List<Traffic.ServiceRow> rows = ledger.read().services();
      assertThat(rows).hasSizeLessThanOrEqualTo(TrafficLedger.MAX_FORMER_SERVICES + 3);
      assertThat(Traffic.Counts.sum(rows, Traffic.ServiceRow::counts))
          .isEqualTo(new Traffic.Counts(i, 0, 1, i));
    }
  }

  @Test
  void theMetricsOfAnAddedServiceBeginAtZero() {
    ledger.use(List.of("vault"));
    ledger.onRefused("shop", "vault");

    assertThat(ledger.readForMetrics().services().getFirst().counts().refused()).isZero();
    assertThat(ledger.readForMetrics().services().getFirst().counts().refused()).isOne();
  }
}
