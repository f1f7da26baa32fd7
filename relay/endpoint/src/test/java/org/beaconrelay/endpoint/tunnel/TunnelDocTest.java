package org.beaconrelay.endpoint.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.DuplexEmbeddedChannel;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BridgeTunnel;
import org.beaconrelay.testing.MarkdownPage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compares a tunnel with its example in docs/protocol.md.
final class TunnelDocTest {
  @Test
  void aBridgeAnswersAsInTheExample() throws Exception {
    List<OpenRequest> requests = new ArrayList<>();
    DuplexEmbeddedChannel service = new DuplexEmbeddedChannel();
    EmbeddedChannel link = new EmbeddedChannel();
    BridgeTunnel tunnel =
        new BridgeTunnel(
            link,
            Runnable::run,
            (request, _, answer) -> {
              requests.add(request);
              answer.onConnected(EmbeddedEnds.localSocket(service));
            });
    link.pipeline().addLast(tunnel);

    tunnel.offer(new ServiceOffer(List.of("vault")));
    link.runPendingTasks();
    assertThat(sent(link)).isEqualTo(example("tunnel-services"));

    link.writeInbound(Unpooled.wrappedBuffer(example("tunnel-request")));
    assertThat(requests)
        .containsExactly(new OpenRequest("vault", new InetSocketAddress("10.1.2.3", 50_000)));
    assertThat(sent(service)).asString(US_ASCII).isEqualTo("ping");
    assertThat(service.isOutputShutdown()).isTrue();

    service.writeInbound(withHeadroom("pong"));
    service.endInput();
    assertThat(sent(link)).isEqualTo(example("tunnel-answer"));
  }

  @ParameterizedTest
  @EnumSource(names = {"V2", "V3"})
  void aBridgeAnswersASharedTunnelAsInTheExample(TunnelVersion version) throws Exception {
    DuplexEmbeddedChannel service = new DuplexEmbeddedChannel();
    EmbeddedChannel link = new EmbeddedChannel();
    SharedBridgeTunnel tunnel =
        new EmbeddedEnds(link, version)
            .sharedBridge(
                (session, connection) ->
                    session.connect(connection, EmbeddedEnds.localSocket(service)));
    link.writeInbound(Unpooled.wrappedBuffer(example("tunnel-shared-hello")));
    tunnel.offer(new ServiceOffer(List.of("vault")));
    link.runPendingTasks();
    byte[] greeting = sent(link);
    int servicesLength = example("tunnel-shared-services").length;
    assertThat(Arrays.copyOf(greeting, servicesLength))
        .isEqualTo(example("tunnel-shared-services"));
    int markLength = version == TunnelVersion.V2 ? 0 : FrameHeader.LENGTH;
    assertThat(greeting)
        .as("the example leaves out HELLO and the first mark")
        .hasSize(servicesLength + FrameHeader.LENGTH + 17 + markLength);

    link.writeInbound(Unpooled.wrappedBuffer(example("tunnel-shared-request")));
    assertThat(sent(service)).asString(US_ASCII).isEqualTo("ping");
    assertThat(service.isOutputShutdown()).isTrue();
    service.writeInbound(withHeadroom("pong"));
    service.endInput();
    byte[] answer = example("tunnel-shared-answer");
    if (version == TunnelVersion.V2) { // the bridge chooses a smaller limit for OPENED
      ByteBuffer.wrap(answer).putLong(FrameHeader.LENGTH + Integer.BYTES + Long.BYTES, 65_536);
    }
    assertThat(sent(link)).isEqualTo(answer);
  }

  private static ByteBuf withHeadroom(String text) {
    return Unpooled.buffer()
        .setIndex(FrameHeader.HEADROOM_BYTES, FrameHeader.HEADROOM_BYTES)
        .writeBytes(text.getBytes(US_ASCII));
  }

  private static byte[] sent(EmbeddedChannel channel) {
    channel.runPendingTasks();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      all.writeBytes(ByteBufUtil.getBytes(part));
      part.release();
    }
    return all.toByteArray();
  }

  /// The bytes of an example, without its comments.
  private static byte[] example(String name) throws IOException {
    return MarkdownPage.of("docs/protocol.md").hex(name);
  }
}
