package org.beaconrelay.endpoint.enrolment;

import static org.beaconrelay.endpoint.enrolment.EnrolmentFrame.CERTIFICATES;
import static org.beaconrelay.endpoint.enrolment.EnrolmentFrame.CERTIFY;
import static org.beaconrelay.endpoint.enrolment.EnrolmentFrame.CLOSE;
import static org.beaconrelay.endpoint.enrolment.EnrolmentFrame.DENIED;
import static org.beaconrelay.endpoint.enrolment.EnrolmentFrame.SERVICES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.session.ProtocolException;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.machines.tunnel.ServiceOffer;

/// The broker's end of an enrolment: [#awaitAccepted], at most one [#certify], and [#close].
///
/// **Thread:** any for these three. The first two block.
public final class BrokerEnrolment extends EnrolmentEnd implements AutoCloseable {
  private final CompletableFuture<Void> accepted = new CompletableFuture<>();
  private final CompletableFuture<byte[]> certificates = new CompletableFuture<>();

  public BrokerEnrolment(Socket socket) {
    super(socket, Set.of(SERVICES, CERTIFICATES, DENIED, CLOSE));
  }

  /// In TLS 1.3 the client finishes the handshake first, so only a frame tells that the bridge
  /// accepts its certificate.
  ///
  /// @throws DeniedException if the bridge refuses
  public void awaitAccepted(Duration atMost) throws IOException {
    Waits.await(accepted, atMost);
  }

  /// @param request see [EnrolmentFrame#CERTIFY]
  /// @return the answer of the bridge
  /// @throws DeniedException if the bridge refuses
  public byte[] certify(byte[] request) throws IOException {
    send(CERTIFY, request);
    return Waits.await(
        certificates.exceptionallyCompose(why -> CompletableFuture.failedFuture(explain(why))),
        Duration.ofMillis(Timeouts.MAX_ANSWER_MS));
  }

  private static IOException explain(Throwable why) {
    return why instanceof DeniedException denied
        ? denied
        : new IOException("the request got no answer: " + ErrorText.of(why), why);
  }

  @Override
  public void close() {
    sendLast(CLOSE);
  }

  @Override
  void onFrame(EnrolmentFrame type, ByteBuf payload) throws IOException {
    switch (type) {
      case SERVICES -> onServices(ServiceOffer.read(payload));
      case CERTIFICATES -> certificates.complete(ByteBufUtil.getBytes(payload));
      case DENIED -> throw new DeniedException("this broker", reasonOf(payload));
      default -> throw new EOFException("the bridge closes the tunnel: it or the relay stops");
    }
  }

  /// A bridge without these names would lock this broker out when it asks with a new key.
  private void onServices(ServiceOffer offer) throws ProtocolException {
    if (!offer.names().containsAll(ServiceOffer.ENROLMENT.names())) {
      throw ProtocolException.unknown("the bridge");
    }
    accepted.complete(null);
  }

  private static DenyReason reasonOf(ByteBuf payload) throws ProtocolException {
    if (!payload.isReadable()) {
      throw new ProtocolException("the peer sent a damaged frame " + DENIED);
    }
    return DenyReason.of(payload.readUnsignedByte());
  }

  @Override
  public void onInputEnd() {
    onClosed();
  }

  @Override
  public void onClosed() {
    onFailure(new EOFException("the bridge closed the tunnel"));
  }

  @Override
  public void onFailure(Throwable problem) {
    accepted.completeExceptionally(problem);
    certificates.completeExceptionally(problem);
    socket().close();
  }
}
