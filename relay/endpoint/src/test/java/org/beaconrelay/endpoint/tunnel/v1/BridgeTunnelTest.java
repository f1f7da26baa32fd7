package org.beaconrelay.endpoint.tunnel.v1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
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
    EmbeddedChannel link = new EmbeddedChannel();
    BridgeTunnel tunnel =
        new BridgeTunnel(link, Runnable::run, (request, _, _) -> requests.add(request));
    link.pipeline().addLast(tunnel);
    ChannelHandlerContext context = link.pipeline().context(tunnel);
    ByteBuf dataWithoutConnection = bytes("020000010000000141");
    ByteBuf open = bytes("01000002000000010000");

    ProtocolException refused =
        catchThrowableOfType(
            ProtocolException.class, () -> tunnel.channelRead(context, dataWithoutConnection));
    tunnel.exceptionCaught(context, refused);
    tunnel.channelRead(context, open);

    assertThat(tunnel.failure()).isEqualTo(refused);
    assertThat(requests).isEmpty();
    assertThat(open.refCnt()).isZero();
  }

  /// The fuzzer relies on it: an [EmbeddedChannel] breaks if a second thread uses it.
  @Test
  void certifiesOnlyOnTheGivenExecutor() {
    List<Runnable> tasks = new ArrayList<>();
    EmbeddedChannel link = new EmbeddedChannel();
    link.pipeline().addLast(new BridgeTunnel(link, tasks::add, (_, _, _) -> {}));

    link.writeInbound(FrameHeader.write(Unpooled.buffer(), FrameType.CERTIFY, 0, 0));
    assertThat(tasks).hasSize(1);
    assertThat(link.isOpen()).isTrue();

    tasks.getFirst().run();
    link.runPendingTasks();
    assertThat(link.isOpen()).as("open after the denial").isFalse();
    link.finishAndReleaseAll();
  }

  @Test
  void itsFailureHasNoReceivedBytes() {
    EmbeddedChannel link = new EmbeddedChannel();
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, (_, _, _) -> {});
    link.pipeline().addLast(tunnel);

    link.pipeline().fireExceptionCaught(new NotSslRecordException("not an SSL/TLS record: 5345"));

    assertThat(tunnel.failure()).hasMessage("TLS failed: the peer does not speak TLS");
  }

  /// Frames that arrived before the channel closed still count, such as the END of an answer.
  @Test
  void readsFramesAfterTheEndOfTheChannel() throws Exception {
    EmbeddedChannel link = new EmbeddedChannel();
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, (_, _, _) -> {});
    link.pipeline().addLast(tunnel);
    ChannelHandlerContext context = link.pipeline().context(tunnel);
    link.close();

    tunnel.channelRead(context, bytes("0600000000000000"));

    assertThat(tunnel.failure()).isNull();
  }

  @Test
  void earlyDataKeepsNoLargerBufferAndCountsTowardsTheBudget() {
    EmbeddedChannel link = new EmbeddedChannel();
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, (_, _, _) -> {});
    link.pipeline().addLast(tunnel);
    PeerBudget budget = new PeerBudget(new MemoryBudget(1 << 14), 1);
    tunnel.chargeTo(budget);
    link.runPendingTasks();
    ByteBuf first = FrameHeader.write(Unpooled.buffer(), FrameType.OPEN, 2, 1).writeZero(2);

    link.writeInbound(FrameHeader.write(first, FrameType.DATA, 1, 1).writeZero(1));
    assertThat(first.refCnt()).isZero();
    assertThat(tunnel.failure()).isNull();

    link.writeInbound(
        FrameHeader.write(Unpooled.buffer(), FrameType.DATA, 1 << 15, 1).writeZero(1 << 15));
    assertThat(tunnel.failure()).hasMessageContaining("the memory for buffers is used up");
    link.runPendingTasks();
    assertThat(budget.isExhausted()).isFalse();
  }
}
