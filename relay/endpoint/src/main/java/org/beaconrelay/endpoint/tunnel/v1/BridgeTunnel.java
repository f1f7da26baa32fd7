package org.beaconrelay.endpoint.tunnel.v1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.net.Buffers;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// The bridge's end of a tunnel.
public final class BridgeTunnel extends Tunnel implements AcceptedTunnel {
  /// How long the bridge waits for the broker to end a closed tunnel.
  private static final long CLOSE_TIMEOUT_S = 5;

  /// The time between two checks of a broker that may be gone.
  private static final long CHECK_INTERVAL_S = 1;

  /// Maximum number of concurrent attempts to connect. There are several if the broker aborts some
  /// before the service is connected.
  private static final int MAX_ATTEMPTS = 16;

  /// Connects to services.
  public interface Services {
    /// Starts a connection. One of the methods of `answer` is called later, on `loop`.
    void connect(OpenRequest request, Loop loop, Answer answer);

    /// Issues certificates to the broker. Blocks.
    ///
    /// @param request see [FrameType#CERTIFY]
    /// @return what the broker gets
    /// @throws DeniedException if it gets none
    /// @throws IOException if none can be issued now
    default byte[] certify(byte[] request) throws IOException {
      throw new DeniedException("a broker", DenyReason.NO_INVITATIONS);
    }
  }

  /// How much of a connection is read before its service is connected. A broker sends less until it
  /// knows that the connection has started.
  private static final int MAX_EARLY_BYTES = 1 << 17;

  private final Services services;
  private final Executor certifier;
  private @Nullable ByteBuf early;
  private boolean earlyEnd;
  private boolean asked;
  private int attempts;
  private boolean certifying;
  private boolean hasInputEnded;

  /// @param certifier runs [Services#certify]
  public BridgeTunnel(Socket socket, Executor certifier, Services services) {
    super(socket);
    this.certifier = certifier;
    this.services = services;
  }

  @Override
  public void offer(ServiceOffer offer) {
    send(FrameType.SERVICES, offer.toBytes());
  }

  @Override
  public void deny(DenyReason reason) {
    send(FrameType.DENIED, new byte[] {(byte) reason.code()});
    execute(
        () -> {
          afterLastData(socket()::close);
          // In case the broker does not read.
          socket().schedule(Duration.ofMillis(Timeouts.DENIED_MS), this::reset);
        });
  }

  @Override
  void onOther(FrameType type, ByteBuf payload) throws ProtocolException {
    switch (type) {
      case OPEN -> {
        use();
        onOpen(OpenRequest.read(payload));
      }
      case CERTIFY -> onCertify(ByteBufUtil.getBytes(payload));
      default ->
          throw new ProtocolException(
              "the broker sent %s, which only a bridge sends".formatted(type));
    }
  }

  private void onCertify(byte[] request) throws ProtocolException {
    if (certifying) {
      throw new ProtocolException("the broker asked for several certificates");
    }
    certifying = true;
    certifier.execute(
        () -> {
          try {
            send(FrameType.CERTIFICATES, services.certify(request));
          } catch (DeniedException e) {
            deny(e.reason());
          } catch (IOException e) {
            socket().close(); // the broker tries again
          }
        });
  }

  // ---- a new connection

  private void onOpen(OpenRequest request) {
    if (attempts >= MAX_ATTEMPTS) {
      refuse(RefuseReason.TOO_MANY_CONNECTIONS);
      return;
    }
    attempts++;
    int number = state.number();
    earlyEnd = false;
    asked = false;
    services.connect(
        request,
        socket().loop(),
        new Answer() {
          // True even if the caller has gone: only the other two methods end the attempt.
          @Override
          public boolean isAwaited() {
            return socket().isOpen();
          }

          @Override
          public void onConnected(LocalSocket service) {
            attempts--;
            if (number == state.number() && state.maySend()) {
              begin(service);
            } else {
              service.socket().reset(); // the caller has gone
            }
          }

          @Override
          public void onRefused(RefuseReason reason) {
            attempts--;
            if (number == state.number() && state.maySend()) {
              refuse(reason);
            }
          }
        });
  }

  private void begin(LocalSocket service) {
    side = service;
    if (asked) {
      send(FrameType.PONG, state.number());
      flushTunnel();
    }
    ByteBuf first = early;
    early = null;
    if (first != null) {
      service.write(first);
    }
    service.flush();
    if (earlyEnd) {
      service.end();
    }
    service.attach(this);
    socket().setReading(service.canTakeMore());
  }

  private void refuse(RefuseReason reason) {
    state.finish();
    writeAndFlush(header(FrameType.REFUSED, 1, state.number()).writeByte(reason.code()));
    stopWaiting();
  }

  private void stopWaiting() {
    if (early != null) {
      early.release();
      early = null;
    }
    socket().setReading(true);
  }

  /// Copies the data, because each part keeps a larger buffer alive.
  @Override
  void onEarlyData(ByteBuf part) {
    try {
      if (state.maySend()) { // else the caller did not know yet that it was refused
        if (early == null) {
          early = Buffers.ALLOCATOR.ioBuffer(part.readableBytes());
        }
        if (early.writeBytes(part).readableBytes() > MAX_EARLY_BYTES) {
          socket().setReading(false);
        }
      }
    } finally {
      part.release();
    }
  }

  @Override
  int earlyBytes() {
    return early == null ? 0 : early.capacity();
  }

  /// The broker ends tunnels that do not answer, so it gets an answer also while the service is
  /// being connected. But this number tells it that the connection has not started.
  @Override
  void onPing(int number) {
    boolean isConnecting = side == null && state.maySend();
    asked |= isConnecting;
    send(FrameType.PONG, isConnecting ? number - 1 : number);
  }

  @Override
  void onEarlyEnd() {
    earlyEnd = true;
  }

  @Override
  void onEarlyReset() {
    stopWaiting();
  }

  // ---- the end

  @Override
  public void stop() {
    retire();
  }

  @Override
  public void retire(boolean relayStops) {
    retire();
  }

  @Override
  public void onInputEnd() {
    // The relay drains, or the broker is gone. If it is gone, a reset answers this frame.
    hasInputEnded = true;
    closing = true;
    boolean isStarted = side != null || !state.maySend();
    int lastNumber = isStarted ? state.number() : state.number() - 1;
    writeAndFlush(header(FrameType.CLOSE, Long.BYTES, lastNumber).writeLong(receivedBytes));
    if (!isStarted) {
      state.abort(); // the service has got nothing yet, so the broker may try elsewhere
    }
    if (state.maySend()) {
      checkBroker();
    } else {
      afterLastData(socket()::close);
    }
  }

  /// After the broker's close_notify, the CLOSE cannot be sent. That is no failure.
  @Override
  public void onFailure(Throwable problem) {
    if (hasInputEnded && state.isIdle()) {
      socket().close();
    } else {
      super.onFailure(problem);
    }
  }

  /// A reset that follows a FIN is not reported. But then the next frame cannot be sent.
  private void checkBroker() {
    if (socket().isOpen()) {
      writeAndFlush(header(FrameType.PING, 0, state.number()));
      schedule(this::checkBroker, CHECK_INTERVAL_S);
    }
  }

  @Override
  void onClose(int lastNumber, long arrivedBytes) {
    closing = true;
    endIfClosing();
  }

  @Override
  void onIdle() {
    endIfClosing();
  }

  /// The broker ends the link, because an earlier end could overtake the CLOSE.
  @Override
  void endIfClosing() {
    if (closing && state.isIdle()) {
      afterLastData(() -> schedule(socket()::close, CLOSE_TIMEOUT_S));
    }
  }

  /// The message of a library's exception can have received bytes, and the debug log shows it.
  @Override
  void fail(Throwable problem) {
    boolean isOurs = problem instanceof DeniedException || problem instanceof ProtocolException;
    super.fail(isOurs ? problem : new IOException(ErrorText.of(problem), problem));
  }

  @Override
  void onEnd() {
    stopWaiting();
  }
}
