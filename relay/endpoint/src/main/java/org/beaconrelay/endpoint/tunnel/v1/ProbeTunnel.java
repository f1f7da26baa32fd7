package org.beaconrelay.endpoint.tunnel.v1;

import static org.beaconrelay.endpoint.tunnel.FrameReader.requireFields;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.net.ByteStream;
import org.beaconrelay.endpoint.net.ReceivedBytes;
import org.beaconrelay.endpoint.net.ServiceProbe;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Probes with `beacon-tunnel/1`. It sends OPEN and PING: the bridge answers with REFUSED, or with
/// the PONG of this number when the service is connected. Until then, its PONG has the number
/// before.
///
/// The earliest bridges send the PONG of this number at once. There, only an answer of the service
/// counts, or that no REFUSED comes.
///
/// **Thread:** one uses the public methods, and blocks; the state is confined to the event loop.
public final class ProbeTunnel extends FrameHandler implements ServiceProbe {
  /// Longer than a bridge tries to connect.
  private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration RESET_TIMEOUT = Duration.ofSeconds(5);

  private final TunnelState state = new TunnelState();
  private final CompletableFuture<ServiceOffer> offer = new CompletableFuture<>();
  private final CompletableFuture<byte[]> certificates = new CompletableFuture<>();
  private @Nullable Connection current;
  private int dataNumber;

  public ProbeTunnel(Socket socket) {
    super(socket);
  }

  @Override
  public ServiceOffer awaitOffer(Duration atMost) throws IOException {
    return Waits.await(offer, atMost);
  }

  /// See [BrokerTunnel#certify].
  public byte[] certify(byte[] request, Duration atMost) throws IOException {
    send(FrameType.CERTIFY, request);
    return Waits.await(certificates, atMost);
  }

  @Override
  public ByteStream connect(String service, Duration atMost) throws IOException {
    Connection first = start(service, atMost);
    if (first.isConfirmed) {
      return first;
    }
    try (first) {
      first.end(); // so that the service answers, at least with its own end
      Waits.await(first.answered, REFUSAL_TIMEOUT);
    } catch (SocketTimeoutException _) {
      // The service is silent, and the bridge would have refused by now.
    }
    return start(service, atMost);
  }

  private Connection start(String service, Duration atMost) throws IOException {
    Connection next = new Connection();
    execute(() -> open(next, service));
    try {
      Waits.await(next.started, atMost);
      return next;
    } catch (IOException e) {
      try {
        next.abort();
      } catch (IOException also) {
        e.addSuppressed(also);
      }
      throw e;
    }
  }

  private void open(Connection next, String service) {
    Throwable problem = failure();
    if (problem != null || !state.isIdle()) {
      next.fail(problem == null ? new IOException("the bridge no longer answers") : problem);
      return;
    }
    current = next;
    int number = state.open();
    byte[] request = new OpenRequest(service, null).toBytes();
    write(header(FrameType.OPEN, request.length, number).writeBytes(request));
    sendNow(FrameType.PING, number);
  }

  private void sendNow(FrameType type, int number) {
    send(type, number);
    socket().flush();
  }

  private final class Connection implements ByteStream {
    final CompletableFuture<Void> started = new CompletableFuture<>();
    final CompletableFuture<Void> answered = new CompletableFuture<>();
    final CompletableFuture<Void> over = new CompletableFuture<>();
    final ReceivedBytes received = new ReceivedBytes();

    /// Whether [#started] means that the service is connected.
    volatile boolean isConfirmed;

    @Override
    public void write(byte[] bytes) {
      whileOpen(
          () -> {
            if (state.maySend()) {
              writeAndFlush(header(FrameType.DATA, bytes.length, state.number()).writeBytes(bytes));
            }
          });
    }

    @Override
    public byte[] read(Duration atMost) throws IOException {
      return received.take(atMost);
    }

    void end() {
      whileOpen(
          () -> {
            if (state.maySend()) {
              state.finish();
              sendNow(FrameType.END, state.number());
            }
          });
    }

    /// Ends it with a FIN, because services log a reset as an error.
    @Override
    public void close() throws IOException {
      end();
      try {
        Waits.await(over, END_TIMEOUT);
      } catch (SocketTimeoutException _) {
        abort(); // the service keeps its direction open
      }
    }

    void abort() throws IOException {
      whileOpen(ProbeTunnel.this::sendReset);
      Waits.await(over, RESET_TIMEOUT);
    }

    private void whileOpen(Runnable action) {
      execute(
          () -> {
            if (!over.isDone()) {
              action.run();
              endIfOver();
            }
          });
    }

    void onServiceAnswer() {
      isConfirmed = true;
      started.complete(null);
      answered.complete(null);
    }

    void stop(IOException reason) {
      answered.completeExceptionally(reason);
      started.completeExceptionally(reason);
      received.end(reason);
    }

    void fail(Throwable problem) {
      stop(problem instanceof IOException known ? known : new IOException(problem));
      over.complete(null);
    }
  }

  private void sendReset() {
    state.abort();
    sendNow(FrameType.RESET, state.number());
  }

  private void endIfOver() {
    if (current != null && state.isIdle()) {
      current.over.complete(null);
      current = null;
    }
  }

  // ---- received from the bridge

  @Override
  public void onData(ByteBuf part) throws ProtocolException {
    try {
      if (state.receive(FrameType.DATA, dataNumber) && current != null) {
        current.onServiceAnswer();
        current.received.add(part);
      }
    } finally {
      part.release();
    }
  }

  @Override
  public void onFrame(FrameType type, int number, ByteBuf payload) throws IOException {
    if (type == FrameType.DATA) {
      dataNumber = number;
      return;
    }
    unread.checkRead(0);
    if (state.receive(type, number)) {
      switch (type) {
        case SERVICES -> offer.complete(ServiceOffer.read(payload));
        case CERTIFICATES -> certificates.complete(ByteBufUtil.getBytes(payload));
        case DENIED -> {
          requireFields(type, payload, 1);
          fail(new DeniedException("this broker", DenyReason.of(payload.readByte())));
        }
        case CLOSE -> fail(new EOFException("the bridge closes the tunnel: it or the relay stops"));
        case PING -> sendNow(FrameType.PONG, number);
        case PONG, END, REFUSED, RESET -> onAnswer(type, number, payload);
        default ->
            throw new ProtocolException(
                "the bridge sent %s, which only a broker sends".formatted(type));
      }
    }
    endIfOver();
  }

  private void onAnswer(FrameType type, int number, ByteBuf payload) throws ProtocolException {
    Connection connection = current;
    if (connection == null) {
      return;
    }
    switch (type) {
      case PONG -> {
        if (number == state.number()) {
          connection.started.complete(null);
        } else {
          connection.isConfirmed = true; // this bridge waits for the service
        }
      }
      case END -> {
        connection.onServiceAnswer();
        connection.received.end(new EOFException("the service closed the connection"));
      }
      case REFUSED -> {
        requireFields(type, payload, 1);
        onAbort(connection, new RefusedException(RefuseReason.of(payload.readByte())));
      }
      default -> onAbort(connection, new IOException("the service reset the connection"));
    }
  }

  private void onAbort(Connection connection, IOException reason) {
    connection.stop(reason);
    if (state.maySend()) {
      sendReset();
    }
  }

  // ---- the end

  @Override
  public void retire() {
    execute(
        () -> {
          if (failure() == null) {
            send(FrameType.CLOSE, state.number());
            afterLastData(socket()::close);
          }
        });
  }

  @Override
  public void onInputEnd() {
    onClosed();
  }

  @Override
  public void onClosed() {
    fail(new EOFException("the bridge closed the tunnel"));
  }

  @Override
  void fail(Throwable problem) {
    super.fail(problem);
    offer.completeExceptionally(problem);
    certificates.completeExceptionally(problem);
    if (current != null) {
      current.fail(problem);
      current = null;
    }
    socket().close();
  }
}
