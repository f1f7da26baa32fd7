package org.beaconrelay.endpoint.dial;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.tunnel.shared.SharedTunnel;

/// Passes the events of a link's channel to its [SharedTunnel].
///
/// **Thread:** the event loop of its channel.
public final class SharedTunnelHandler extends ChannelInboundHandlerAdapter {
  private final SharedTunnel tunnel;

  public SharedTunnelHandler(SharedTunnel tunnel) {
    this.tunnel = tunnel;
  }

  /// Whether a channel carries a shared tunnel. Any thread.
  public static boolean isOn(Channel channel) {
    return channel.pipeline().get(SharedTunnelHandler.class) != null;
  }

  /// The round trips of the tunnels on these channels, in an order that stays the same. Any thread.
  public static List<EndpointStatus.RoundTrip> roundTrips(List<Channel> channels) {
    List<EndpointStatus.RoundTrip> all = new ArrayList<>();
    for (Channel channel : channels.stream().sorted().toList()) {
      SharedTunnelHandler handler = channel.pipeline().get(SharedTunnelHandler.class);
      long ms = handler == null ? -1 : handler.tunnel.roundTripMs();
      if (ms >= 0) {
        all.add(new EndpointStatus.RoundTrip(Relays.of(channel), ms));
      }
    }
    return all;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    tunnel.onData((ByteBuf) message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    tunnel.onReadComplete();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    tunnel.onWritabilityChanged();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      tunnel.onInputEnd();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    Throwable cause = ErrorText.withoutDecoder(problem);
    tunnel.fail(new IOException(ErrorText.of(cause), cause));
  }
}
