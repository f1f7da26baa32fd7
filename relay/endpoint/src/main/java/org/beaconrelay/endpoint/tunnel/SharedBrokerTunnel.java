package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.io.EOFException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.session.BrokerSession;
import org.beaconrelay.endpoint.session.Last;
import org.beaconrelay.endpoint.session.ProtocolException;

/// The broker's end of a shared tunnel. The event loop of its channel is that of its session.
public final class SharedBrokerTunnel extends SharedTunnel implements OpenedTunnel {
  /// The number of sessions that fit into a HELLO.
  private static final int MAX_WANTED = 8;

  /// Has the sessions of a broker.
  public interface Owner {
    /// The sessions that this tunnel could continue.
    Collection<SessionId> wanted(SharedBrokerTunnel tunnel);

    /// The bridge has said which session the tunnel belongs to.
    ///
    /// @param continues whether the bridge still knows the session
    BrokerSession onHello(SharedBrokerTunnel tunnel, SessionId id, boolean continues)
        throws ProtocolException;

    /// The connections have to continue in another tunnel.
    ///
    /// @param relayStops whether this is because the relay stops
    void onClose(SharedBrokerTunnel tunnel, boolean relayStops);

    /// The bridge stops. The session gets no further connections.
    void onStop(SharedBrokerTunnel tunnel);

    /// The bridge has ended the session with all its connections.
    void onQuit(SharedBrokerTunnel tunnel);

    /// The tunnel has ended.
    void onEnd(SharedBrokerTunnel tunnel);
  }

  private final Owner owner;
  private final CompletableFuture<ServiceOffer> offer = new CompletableFuture<>();
  private ServiceOffer services = new ServiceOffer(List.of());

  public SharedBrokerTunnel(Channel channel, Owner owner) {
    super(channel);
    this.owner = owner;
  }

  @Override
  public CompletableFuture<ServiceOffer> offer() {
    return offer;
  }

  /// The end-to-end handshake is done.
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    List<SessionId> wanted = owner.wanted(this).stream().limit(MAX_WANTED).toList();
    ByteBuf hello = header(SharedFrame.HELLO, wanted.size() * SessionId.LENGTH, 0);
    wanted.forEach(id -> id.write(hello));
    channel().writeAndFlush(hello);
  }

  @Override
  void onOther(SharedFrame type, int number, ByteBuf in) throws IOException {
    switch (type) {
      case SERVICES -> services = ServiceOffer.read(in);
      case HELLO -> {
        if (hasSession()) {
          throw new ProtocolException("the bridge sent a second HELLO");
        }
        BrokerSession session = owner.onHello(this, SessionId.read(in), in.readBoolean());
        join(session);
        session.add(tunnel());
        offer.complete(services);
      }
      case OPENED ->
          brokerSession()
              .receiveOpened(tunnel(), number, in.readInt(), in.readLong(), in.readLong());
      case GONE -> brokerSession().receiveGone(tunnel(), number, in.readInt());
      case REFUSED -> receiveLast(number, in, Last.REFUSED);
      case STOP -> owner.onStop(this);
      case PONG -> {}
      case QUIT -> owner.onQuit(this);
      case DENIED -> {
        owner.onQuit(this);
        fail(new DeniedException("this broker", DenyReason.of(in.readByte())));
      }
      default -> throw new ProtocolException("the bridge sent %s".formatted(type));
    }
  }

  private BrokerSession brokerSession() {
    return (BrokerSession) session();
  }

  @Override
  void onClose(boolean relayStops) {
    owner.onClose(this, relayStops);
  }

  @Override
  void onEnd() {
    Throwable problem = failure();
    offer.completeExceptionally(
        problem == null ? new EOFException("the bridge closed the tunnel") : problem);
    owner.onEnd(this);
  }
}
