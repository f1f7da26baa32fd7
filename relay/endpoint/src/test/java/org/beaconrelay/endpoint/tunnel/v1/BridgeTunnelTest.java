package org.beaconrelay.endpoint.tunnel.v1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tunnel.FrameHeader;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.junit.jupiter.api.Test;

final class BridgeTunnelTest {
  private static ByteBuf bytes(String hex) {
    return Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
  }

  /// TLS can pass on several records at once, also when the first one has ended the tunnel.
  @Test
  void connectsNoServiceBehindAForbiddenFrame() throws Exception {
    List<OpenRequest> requests = new ArrayList<>();
    MemorySocket link = new MemorySocket();
    BridgeTunnel tunnel =
        new BridgeTunnel(link, Runnable::run, (request, _, _) -> requests.add(request));
    link.setHandler(tunnel);
    ByteBuf dataWithoutConnection = bytes("020000010000000141");
    ByteBuf open = bytes("01000002000000010000");

    ProtocolException refused =
        catchThrowableOfType(
            ProtocolException.class, () -> tunnel.onReceived(dataWithoutConnection));
    tunnel.onFailure(refused);
    tunnel.onReceived(open);

    assertThat(tunnel.failure()).isEqualTo(refused);
    assertThat(requests).isEmpty();
    assertThat(open.refCnt()).isZero();
  }

  /// The fuzzer relies on it: a [MemorySocket] breaks if a second thread uses it.
  @Test
  void certifiesOnlyOnTheGivenExecutor() {
    List<Runnable> tasks = new ArrayList<>();
    MemorySocket link = new MemorySocket();
    link.setHandler(new BridgeTunnel(link, tasks::add, (_, _, _) -> {}));

    link.receive(FrameHeader.write(Unpooled.buffer(), FrameType.CERTIFY, 0, 0));
    assertThat(tasks).hasSize(1);
    assertThat(link.isOpen()).isTrue();

    tasks.getFirst().run();
    link.loop().runTasks();
    assertThat(link.isOpen()).as("open after the denial").isFalse();
  }

  @Test
  void itsFailureHasNoReceivedBytes() {
    MemorySocket link = new MemorySocket();
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, (_, _, _) -> {});
    link.setHandler(tunnel);

    tunnel.onFailure(new NotSslRecordException("not an SSL/TLS record: 5345"));

    assertThat(tunnel.failure()).hasMessage("TLS failed: the peer does not speak TLS");
  }

  /// Frames that arrived before the link closed still count, such as the END of an answer.
  @Test
  void readsFramesAfterTheEndOfTheLink() throws Exception {
    MemorySocket link = new MemorySocket();
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, (_, _, _) -> {});
    link.setHandler(tunnel);
    link.close();
    link.loop().runTasks();

    tunnel.onReceived(bytes("0600000000000000"));

    assertThat(tunnel.failure()).isNull();
  }

  @Test
  void earlyDataKeepsNoLargerBufferAndCountsTowardsTheBudget() {
    MemorySocket link = new MemorySocket();
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, (_, _, _) -> {});
    link.setHandler(tunnel);
    PeerBudget budget = new PeerBudget(new MemoryBudget(1 << 14), 1);
    tunnel.chargeTo(budget);
    link.loop().runTasks();
    ByteBuf first = FrameHeader.write(Unpooled.buffer(), FrameType.OPEN, 2, 1).writeZero(2);

    link.receive(FrameHeader.write(first, FrameType.DATA, 1, 1).writeZero(1));
    assertThat(first.refCnt()).isZero();
    assertThat(tunnel.failure()).isNull();

    link.receive(
        FrameHeader.write(Unpooled.buffer(), FrameType.DATA, 1 << 15, 1).writeZero(1 << 15));
    assertThat(tunnel.failure()).hasMessageContaining("the memory for buffers is used up");
    link.loop().runTasks();
    assertThat(budget.isExhausted()).isFalse();
  }
}
