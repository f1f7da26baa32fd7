package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.EOFException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.session.Connection;
import org.beaconrelay.endpoint.session.Last;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.session.Session;
import org.beaconrelay.endpoint.session.SessionTunnel;
import org.beaconrelay.endpoint.session.TunnelOutput;
import org.jspecify.annotations.Nullable;

/// One end of a tunnel that many connections share: `beacon-tunnel/2`. It has the frames, and
/// notices a dead path. The rules for connections are in [Session].
///
/// **Thread:** the event loop of its channel, which is also that of its session.
public abstract class SharedTunnel extends FrameHandler<SharedFrame> implements TunnelOutput {
  /// A tunnel that was quiet for so long gets a PING. That also keeps proxies, load balancers and
  /// address translation from cutting it.
  private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(4);

  /// The same while the peer has something to confirm, which takes it a fifth of a second.
  private static final long UNCONFIRMED_NS = TimeUnit.SECONDS.toNanos(1);

  /// A tunnel is dead if nothing arrives for so long after a PING.
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

  private static final int RELAY_STOPS = 1;

  /// What each connection can add to the unread frames, when all of them move or end at once.
  private static final long UNREAD_BYTES_PER_CONNECTION = 256;

  /// With less, large transfers stop and start more often, which costs processor time.
  private static final WriteBufferWaterMark SEND_BUFFER =
      new WriteBufferWaterMark(128 << 10, 384 << 10);

  private final SessionTunnel tunnel = new SessionTunnel(this);
  private volatile @Nullable Session session;
  private @Nullable Connection receiving;
  private int mostConnections;
  private boolean flushing;
  private volatile boolean closing;
  private boolean ended;
  private long receivedNs = System.nanoTime();
  private boolean awaitsConfirm;
  private long pingedNs;
  private boolean pinged;

  SharedTunnel(Channel channel) {
    super(channel, SharedFrame.values(), SharedFrame.DATA, SharedFrame.POSITIONS_LENGTH);
  }

  /// This tunnel as its session sees it.
  public SessionTunnel tunnel() {
    return tunnel;
  }

  /// Whether it carries no connection.
  public boolean isIdle() {
    return tunnel.size() == 0;
  }

  /// Lets the tunnel carry connections. Call it before anything of a connection arrives.
  void join(Session to) {
    session = to;
    channel().config().setWriteBufferWaterMark(SEND_BUFFER);
  }

  final Session session() {
    return Objects.requireNonNull(session);
  }

  final boolean hasEnded() {
    return ended || !channel().isActive();
  }

  /// Whether it carries connections. Any thread.
  public final boolean hasSession() {
    return session != null;
  }

  // ---- received from the peer

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
    receivedNs = System.nanoTime();
    awaitsConfirm = false;
    if (ended) {
      ((ByteBuf) message).release();
    } else {
      super.channelRead(context, message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    flush();
  }

  @Override
  public void onFrame(SharedFrame type, int number, ByteBuf in) throws IOException {
    if (session == null && !isFirst(type)) {
      throw new ProtocolException("the peer sent %s before its HELLO".formatted(type));
    }
    mostConnections = Math.max(mostConnections, tunnel.size());
    checkUnread(MAX_UNREAD_BYTES + mostConnections * UNREAD_BYTES_PER_CONNECTION);
    switch (type) {
      case DATA -> receiving = session().receiveHeader(tunnel, number, in.readInt(), in.readInt());
      case END -> receiveLast(number, in, Last.END);
      case RESET -> receiveLast(number, in, Last.RESET);
      case CONFIRM -> session().receiveConfirm(tunnel, number, in.readLong(), in.readLong());
      case ARRIVED -> tunnel.onArrived(in.readLong());
      case PING -> send(SharedFrame.PONG, number);
      case CLOSE -> onClose(number == RELAY_STOPS);
      default -> onOther(type, number, in);
    }
  }

  private static boolean isFirst(SharedFrame type) {
    return switch (type) {
      case HELLO, SERVICES, DENIED, PING, PONG -> true;
      default -> false;
    };
  }

  final void receiveLast(int number, ByteBuf in, Last last) throws IOException {
    int position = in.readInt();
    int received = in.readInt();
    int reason = last == Last.REFUSED ? in.readUnsignedByte() : 0;
    session().receiveLast(tunnel, number, position, received, last, reason);
  }

  @Override
  public void onData(ByteBuf part) throws IOException {
    tunnel.countReceived(part.readableBytes());
    Connection to = receiving;
    if (to == null) {
      part.release();
    } else {
      session().receiveData(tunnel, to, part);
    }
  }

  /// A frame that each of the roles processes in its own way.
  abstract void onOther(SharedFrame type, int number, ByteBuf payload) throws IOException;

  /// The connections have to continue in another tunnel.
  ///
  /// @param relayStops whether this is because the relay stops
  abstract void onClose(boolean relayStops);

  // ---- sent to the peer

  @Override
  public void open(
      int number,
      int attempt,
      long received,
      long limit,
      int oldest,
      boolean aborted,
      byte[] request) {
    write(
        header(SharedFrame.OPEN, 25 + request.length, number)
            .writeInt(attempt)
            .writeLong(received)
            .writeLong(limit)
            .writeInt(oldest)
            .writeBoolean(aborted)
            .writeBytes(request));
  }

  @Override
  public void opened(int number, int attempt, long received, long limit) {
    write(
        header(SharedFrame.OPENED, 20, number)
            .writeInt(attempt)
            .writeLong(received)
            .writeLong(limit));
  }

  @Override
  public void gone(int number, int attempt) {
    write(header(SharedFrame.GONE, 4, number).writeInt(attempt));
  }

  @Override
  public void data(int number, long position, long received, ByteBuf data, int headroomBytes) {
    awaitsConfirm = true;
    int length = data.readableBytes();
    boolean hasRoom = headroomBytes == Headroom.BYTES;
    ByteBuf header = hasRoom ? data.setIndex(0, 0) : newFrame(Headroom.BYTES);
    writeHeader(header, SharedFrame.DATA, SharedFrame.POSITIONS_LENGTH + length, number)
        .writeInt((int) position)
        .writeInt((int) received);
    if (hasRoom) {
      data.writerIndex(Headroom.BYTES + length);
    } else {
      write(header);
    }
    write(data);
  }

  @Override
  public void last(int number, long position, long received, Last last, int reason) {
    SharedFrame type =
        switch (last) {
          case END -> SharedFrame.END;
          case RESET -> SharedFrame.RESET;
          case REFUSED -> SharedFrame.REFUSED;
        };
    int length = SharedFrame.POSITIONS_LENGTH + (last == Last.REFUSED ? 1 : 0);
    ByteBuf frame = header(type, length, number).writeInt((int) position).writeInt((int) received);
    write(last == Last.REFUSED ? frame.writeByte(reason) : frame);
  }

  @Override
  public void confirm(int number, long received, long limit) {
    write(header(SharedFrame.CONFIRM, 16, number).writeLong(received).writeLong(limit));
  }

  @Override
  public void arrived(long totalBytes) {
    write(header(SharedFrame.ARRIVED, 8, 0).writeLong(totalBytes));
  }

  @Override
  public boolean canTakeMore() {
    return channel().isWritable();
  }

  @Override
  public boolean isCertified() {
    return !CertificateExpiry.hasPassed(channel());
  }

  /// Sends what was written, at the end of this turn of the event loop: a burst of callers needs
  /// one TLS record and one system call, not one each.
  @Override
  public void flush() {
    if (session == null) {
      flushNow(); // it can still move to another event loop
    } else if (!flushing) {
      flushing = true;
      execute(
          () -> {
            flushing = false;
            flushNow();
          });
    }
  }

  private void flushNow() {
    channel().flush();
    charge(0);
  }

  @Override
  public void close() {
    channel().close(); // which can take a second, until the peer has closed it, too
    end();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel().isWritable() && session != null && !ended) {
      tunnel.pump();
      flush();
    }
  }

  // ---- the path

  /// Notices that paths are dead, and keeps them alive. Call it every second.
  ///
  /// @param tunnels all of a session: if one of them is in doubt, the others can have the same fate
  public static void checkPaths(Collection<? extends SharedTunnel> tunnels) {
    List<SharedTunnel> all = List.copyOf(tunnels);
    boolean doubt = all.stream().anyMatch(tunnel -> tunnel.pinged || tunnel.awaitsConfirm);
    all.forEach(tunnel -> tunnel.checkPath(doubt ? UNCONFIRMED_NS : QUIET_NS));
  }

  private void checkPath(long mostNs) {
    long nowNs = System.nanoTime();
    long quietNs = nowNs - receivedNs;
    if (quietNs < mostNs) {
      pinged = false;
    } else if (!pinged) {
      pinged = true;
      pingedNs = nowNs;
      send(SharedFrame.PING, 0);
      channel().flush();
    } else if (nowNs - pingedNs >= SILENCE_NS) {
      fail(new EOFException("the path is dead: no answer for 5 s"));
    }
  }

  // ---- the end

  @Override
  public void retire() {
    retire(false);
  }

  /// Lets the connections continue in another tunnel, and ends this one. Any thread.
  ///
  /// @param relayStops whether this is because the relay stops
  public void retire(boolean relayStops) {
    execute(
        () -> {
          if (!closing && !ended && session != null) {
            closing = true;
            send(SharedFrame.CLOSE, relayStops ? RELAY_STOPS : 0);
            channel().flush();
            onClose(relayStops);
          }
        });
  }

  /// Whether this end has asked for another tunnel. Any thread.
  public final boolean isRetiring() {
    return closing;
  }

  /// Ends the session with all its connections, and this tunnel. Any thread.
  public void quit() {
    send(SharedFrame.QUIT, new byte[0]);
    execute(channel()::close);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      channel().close(); // a shared tunnel is never half-closed
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end();
  }

  @Override
  final void fail(Throwable problem) {
    super.fail(problem);
    if (Backlog.bytes(channel()) > 0) {
      reset(); // a close would keep the unread frames for seconds
    }
    close();
  }

  private void end() {
    if (!ended) {
      ended = true;
      onEnd();
      if (session != null) {
        session.onEnd(tunnel);
      }
    }
  }

  /// The tunnel has ended. Its connections have not moved yet.
  abstract void onEnd();
}
