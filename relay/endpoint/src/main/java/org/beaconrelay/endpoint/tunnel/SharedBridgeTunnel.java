package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.endpoint.session.BridgeSession;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.jspecify.annotations.Nullable;

/// The bridge's end of a shared tunnel.
public final class SharedBridgeTunnel extends SharedTunnel implements AcceptedTunnel {
  /// The number of the PING behind a STOP.
  private static final int STOP_PING = 1;

  /// Has the sessions of a bridge.
  public interface Owner {
    /// Finds the session of a tunnel, or begins one. It has to call [#welcome].
    ///
    /// @param wanted the sessions that the broker would like to continue
    void onHello(SharedBridgeTunnel tunnel, List<SessionId> wanted);

    /// The broker has ended its session.
    void onQuit(SharedBridgeTunnel tunnel);

    /// The tunnel has ended. Its connections have not moved yet.
    void onEnd(SharedBridgeTunnel tunnel);
  }

  private final Owner owner;
  private BridgeSession.@Nullable Services services;
  private boolean admitted;
  private volatile boolean stops;
  private volatile boolean stopped;

  /// The first frame of the broker can arrive before the bridge has decided about it.
  private @Nullable List<SessionId> early;

  public SharedBridgeTunnel(Channel channel, Owner owner) {
    super(channel);
    this.owner = owner;
  }

  @Override
  public void offer(ServiceOffer offer) {
    send(SharedFrame.SERVICES, offer.toBytes());
    execute(
        () -> {
          admitted = true;
          greet();
        });
  }

  private void greet() {
    if (admitted && early != null) {
      owner.onHello(this, early);
    }
  }

  /// Lets the tunnel carry the connections of a session. Any thread.
  ///
  /// @param loop the thread of the session
  /// @param continues whether the broker knows the session
  /// @param access decides about each connection that begins in this tunnel
  public void welcome(
      BridgeSession session,
      BridgeSession.Services access,
      EventLoop loop,
      SessionId id,
      boolean continues) {
    LoopChange.move(
        channel(),
        loop,
        () -> {
          if (hasEnded() || session.isClosed()) {
            channel().close();
            return;
          }
          services = access;
          join(session);
          session.add(tunnel());
          ByteBuf hello = header(SharedFrame.HELLO, SessionId.LENGTH + 1, 0);
          id.write(hello);
          write(hello.writeBoolean(continues));
          if (stops) {
            sendStop(); // in the same TLS record, so that the broker begins nothing in between
          }
          channel().flush();
        });
  }

  @Override
  void onOther(SharedFrame type, int number, ByteBuf in) throws IOException {
    switch (type) {
      case HELLO -> {
        if (early != null) {
          throw new ProtocolException("the broker sent a second HELLO");
        }
        early = new ArrayList<>();
        while (in.isReadable()) {
          early.add(SessionId.read(in));
        }
        greet();
      }
      case OPEN -> {
        int attempt = in.readInt();
        long received = in.readLong();
        long limit = in.readLong();
        int oldest = in.readInt();
        boolean aborted = in.readBoolean();
        byte[] request = new byte[in.readableBytes()];
        in.readBytes(request);
        ((BridgeSession) session())
            .receiveOpen(
                tunnel(),
                number,
                attempt,
                received,
                limit,
                oldest,
                aborted,
                request,
                Objects.requireNonNull(services));
      }
      case PONG -> stopped = stopped || (stops && number == STOP_PING);
      case QUIT -> owner.onQuit(this);
      default -> throw new ProtocolException("the broker sent %s".formatted(type));
    }
  }

  @Override
  public void stop() {
    stops = true;
    if (hasSession()) { // else it follows the HELLO
      execute(this::sendStop);
    }
  }

  private void sendStop() {
    send(SharedFrame.STOP, 0);
    send(SharedFrame.PING, STOP_PING);
    channel().flush();
  }

  /// Whether the broker knows that it may begin no further connection. Before that, one can be on
  /// its way. Any thread.
  public boolean hasStopped() {
    return stopped;
  }

  @Override
  public void deny(DenyReason reason) {
    deny(SharedFrame.DENIED, reason);
  }

  /// The broker opens the other tunnel, and moves the connections.
  @Override
  void onClose(boolean relayStops) {}

  @Override
  void onEnd() {
    owner.onEnd(this);
  }
}
