package org.beaconrelay.endpoint.enrolment;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.beaconrelay.endpoint.RawPeer;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.machines.session.ProtocolException;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.testing.StaleBytes;
import org.jspecify.annotations.Nullable;

/// Whatever a peer sends, an end of an enrolment waits for more, or closes the link with a message.
/// A bridge handles at most one request. Neither the size of the reads nor the bytes behind the
/// input have an effect.
///
/// The first byte of the input selects the end, and the second the size of the reads.
public final class EnrolmentFuzz {
  private static final int MAX_REQUEST_BYTES = 4096;

  /// More than all frames that a peer may send.
  private static final int TOO_MANY_BYTES = 5 * MAX_REQUEST_BYTES;

  /// @param results the payloads that the end has passed on, in hexadecimal digits, and its failure
  private record Outcome(boolean isOpen, List<String> results) {}

  private final MemorySocket link = new MemorySocket();
  private final List<String> results = new ArrayList<>();
  private boolean hasRequest;

  private EnrolmentFuzz() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length < 2) {
      return;
    }
    boolean isBridge = (input[0] & 1) == 0;
    byte[] frames = Arrays.copyOfRange(input, 2, input.length);
    Outcome whole =
        StaleBytes.sameOutcome(
            stale -> new EnrolmentFuzz().run(isBridge, Integer.MAX_VALUE, frames, stale));
    Outcome inParts =
        new EnrolmentFuzz().run(isBridge, 1 + (input[1] & 0xFF), frames, StaleBytes.ZEROS);
    require(whole.equals(inParts), "the size of the reads changes the outcome");
  }

  private Outcome run(boolean isBridge, int readBytes, byte[] frames, StaleBytes stale) {
    ByteBuf all =
        Unpooled.wrappedBuffer(stale.behind(frames, frames.length)).writerIndex(frames.length);
    if (isBridge) {
      asBridge(all, readBytes);
    } else {
      asBroker(all, readBytes);
    }
    Outcome outcome = new Outcome(link.isOpen(), List.copyOf(results));
    require(all.refCnt() == 1, "a buffer is not released");
    receive(Unpooled.wrappedBuffer(new byte[TOO_MANY_BYTES]), Integer.MAX_VALUE);
    require(!link.isOpen(), "an enrolment reads without a limit");
    return outcome;
  }

  private void asBridge(ByteBuf frames, int readBytes) {
    BridgeEnrolment bridge = new BridgeEnrolment(link, Runnable::run, this::certify);
    link.setHandler(bridge);
    receive(frames, readBytes);
    Throwable failure = bridge.failure();
    require(link.isOpen() == (failure == null), "the link and its failure disagree");
    require(failure == null || failure instanceof ProtocolException, "a failure has no message");
    results.add(String.valueOf(failure));
  }

  private byte[] certify(byte[] request) {
    require(!hasRequest, "the bridge handles a second request");
    hasRequest = true;
    require(request.length <= MAX_REQUEST_BYTES, "the request is too long");
    results.add(HexFormat.of().formatHex(request));
    return request;
  }

  private void asBroker(ByteBuf frames, int readBytes) {
    BrokerEnrolment broker = new BrokerEnrolment(link);
    link.setHandler(broker);
    receive(frames, readBytes);
    if (link.isOpen()) {
      return; // its methods would block
    }
    try {
      broker.awaitAccepted(Duration.ZERO);
      results.add(HexFormat.of().formatHex(broker.certify(new byte[1])));
    } catch (IOException e) {
      require(hasMessage(e) || hasMessage(e.getCause()), "a failure has no message");
      results.add(e.toString());
    }
  }

  private static boolean hasMessage(@Nullable Throwable failure) {
    return failure instanceof ProtocolException
        || failure instanceof DeniedException
        || failure instanceof EOFException;
  }

  private void receive(ByteBuf all, int readBytes) {
    while (all.isReadable() && link.isOpen()) {
      int partBytes = Math.min(readBytes, all.readableBytes());
      // Unlike a slice, a duplicate has the later bytes within its capacity.
      link.receive(all.retainedDuplicate().writerIndex(all.readerIndex() + partBytes));
      all.skipBytes(partBytes);
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }

  /// A request, an answer and a denial.
  public static List<byte[]> seeds() {
    byte[] services = frame(EnrolmentFrame.SERVICES, ServiceOffer.ENROLMENT.toBytes());
    byte[] payload = "payload".getBytes(US_ASCII);
    byte[] close = frame(EnrolmentFrame.CLOSE);
    return List.of(
        RawPeer.join(new byte[] {0, 2}, frame(EnrolmentFrame.CERTIFY, payload), close),
        RawPeer.join(
            new byte[] {1, 2}, services, frame(EnrolmentFrame.CERTIFICATES, payload), close),
        RawPeer.join(new byte[] {1, 2}, services, frame(EnrolmentFrame.DENIED, (byte) 2)));
  }

  static byte[] frame(EnrolmentFrame type, byte... payload) {
    return RawPeer.frame(type.code, 0, (Object) payload);
  }
}
