package org.beaconrelay.endpoint.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.beaconrelay.endpoint.session.BridgeSession;
import org.beaconrelay.endpoint.session.BrokerSession;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.Moves;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Whatever frames a peer sends, a shared tunnel ends with a message or ignores them.
/// `-Dbeacon.rounds` says how many tunnels are tried.
@ExtendWith(Seeded.class)
final class HostileFramesTest {
  private static final int ROUNDS = Integer.getInteger("beacon.rounds", Seeded.cases(3_000));
  private static final int FRAMES = 40;
  private static final int PATIENCE_MS = 60_000;

  private static final int LONGER_THAN_A_FRAME_BYTES = 100;

  /// QUIT is the only frame that ends a tunnel without a message.
  private boolean hasQuit;

  /// A bridge whose services never answer.
  private final class OneBridge implements SharedBridgeTunnel.Owner {
    final BridgeSession session =
        new BridgeSession(
            PATIENCE_MS, 0, new PeerBudget(new MemoryBudget(1 << 20), 10), new Moves(), _ -> {});

    @Override
    public void onHello(SharedBridgeTunnel tunnel, List<SessionId> wanted) {
      tunnel.welcome(
          session, (_, _) -> {}, tunnel.channel().eventLoop(), SessionId.random(), false);
    }

    @Override
    public void onQuit(SharedBridgeTunnel tunnel) {
      hasQuit = true;
      session.close();
      tunnel.channel().close();
    }

    @Override
    public void onEnd(SharedBridgeTunnel tunnel) {}
  }

  /// A broker with a caller for each number up to 3.
  private final class OneBroker implements SharedBrokerTunnel.Owner {
    final BrokerSession session =
        new BrokerSession(
            PATIENCE_MS, 0, new PeerBudget(new MemoryBudget(1 << 20), 10), new Moves(), _ -> {});

    @Override
    public Collection<SessionId> wanted(SharedBrokerTunnel tunnel) {
      return List.of();
    }

    @Override
    public BrokerSession onHello(SharedBrokerTunnel tunnel, SessionId id, boolean continues) {
      for (int i = 0; i < 3; i++) {
        PlainSide caller = PlainSide.addTo(new DuplexEmbeddedChannel());
        SharedSide.join(session, session.begin(new byte[0]), caller, _ -> {});
      }
      return session;
    }

    @Override
    public void onClose(SharedBrokerTunnel tunnel, boolean relayStops) {}

    @Override
    public void onStop(SharedBrokerTunnel tunnel) {}

    @Override
    public void onQuit(SharedBrokerTunnel tunnel) {
      hasQuit = true;
      session.close();
      tunnel.channel().close();
    }

    @Override
    public void onEnd(SharedBrokerTunnel tunnel) {}
  }

  /// Mostly a frame of the right length, with small numbers, so that many of them count.
  private static ByteBuf frame(Random random) {
    int type = random.nextInt(SharedFrame.values().length + 1);
    int length =
        random.nextInt(8) == 0
            ? random.nextInt(60)
            : List.of(0, 8, 16, 17, 20, 25).get(random.nextInt(6));
    ByteBuf frame =
        Unpooled.buffer().writeByte(type).writeMedium(length).writeInt(random.nextInt(5));
    for (int i = 0; i < length; i++) {
      frame.writeByte(
          random.nextInt(4) == 0 ? random.nextInt(256) : i % 4 == 3 ? random.nextInt(3) : 0);
    }
    return frame;
  }

  private void attack(SharedTunnel tunnel, ByteBuf hello, Random random) {
    EmbeddedChannel link = (EmbeddedChannel) tunnel.channel();
    hasQuit = false;
    link.pipeline().addLast(tunnel);
    if (tunnel instanceof SharedBridgeTunnel bridge) {
      bridge.offer(new ServiceOffer(List.of("")));
    }
    link.writeInbound(hello);
    for (int i = 0; i < FRAMES && link.isOpen(); i++) {
      link.writeInbound(frame(random));
    }
    if (link.isOpen()) {
      assertThat(tunnel.failure()).as("the failure of a tunnel that is still open").isNull();
      link.writeInbound(Unpooled.buffer().writeZero(LONGER_THAN_A_FRAME_BYTES)); // no type is 0
      assertThat(tunnel.failure()).as("the failure after an invalid frame").isNotNull();
    }
    link.checkException();
    assertThat(link.isOpen()).isFalse();
    if (!hasQuit) {
      assertThat(tunnel.failure()).isInstanceOf(IOException.class).message().isNotBlank();
    }
    link.finishAndReleaseAll();
  }

  @Test
  void aFalseBrokerCannotBreakABridge(Random random) {
    for (int i = 0; i < ROUNDS; i++) {
      OneBridge owner = new OneBridge();
      ByteBuf hello = FrameHandler.writeHeader(Unpooled.buffer(), SharedFrame.HELLO, 0, 0);
      attack(new SharedBridgeTunnel(new EmbeddedChannel(), owner), hello, random);
      owner.session.onTime(PATIENCE_MS);
      assertThat(owner.session.size()).isZero();
    }
  }

  @Test
  void aFalseBridgeCannotBreakABroker(Random random) {
    for (int i = 0; i < ROUNDS; i++) {
      OneBroker owner = new OneBroker();
      ByteBuf hello = FrameHandler.writeHeader(Unpooled.buffer(), SharedFrame.HELLO, 17, 0);
      attack(new SharedBrokerTunnel(new EmbeddedChannel(), owner), hello.writeZero(17), random);
      owner.session.onTime(PATIENCE_MS);
      assertThat(owner.session.size()).isZero();
    }
  }
}
