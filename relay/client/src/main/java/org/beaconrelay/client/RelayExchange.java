package org.beaconrelay.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// The endpoint's part of the exchange with a relay, from the announce to PAIRED (docs/protocol.md,
/// sections 2 to 7). It does no I/O.
///
/// **Thread:** confined to one.
public final class RelayExchange {
  /// docs/protocol.md, section 6: an attacker on the path can forge a frame outside TLS, so its
  /// retry time is limited.
  private static final int MAX_RAW_RETRY_S = 10;

  private static final byte[] NOTHING = {};

  /// Answers a relay's challenge.
  public interface Prover {
    /// @param nonce the random bytes that the relay sent with its challenge
    /// @param binding see [Proof#binding]; empty if the relay has no outer TLS
    /// @throws IOException if the endpoint cannot create a proof
    Proof prove(byte[] nonce, byte[] binding) throws IOException;
  }

  private final Prover prover;
  private final byte[] binding;
  private boolean encrypted;
  private boolean challenged;
  private boolean waiting;
  private boolean queued;
  private boolean paired;
  private long pairId;
  private boolean expectsList;

  /// The number of tags that the next message has; -1 unless that is the rest of a list.
  private int listCount = -1;

  private boolean listHasQueue;
  private @Nullable BridgeList list;

  /// Expects the first message after the announce.
  ///
  /// @param binding see [Proof#binding]; empty without outer TLS
  public RelayExchange(Prover prover, byte[] binding) {
    this.prover = prover;
    this.binding = binding.clone();
    this.encrypted = binding.length > 0;
  }

  /// The announce has asked for a list, so that [#list] is the result.
  public void expectList() {
    expectsList = true;
  }

  /// The length of the next message.
  public int nextLength() {
    if (listCount >= 0) {
      return BridgeList.TAGS_LENGTH;
    }
    return challenged ? Proof.NONCE_LENGTH : Frame.LENGTH;
  }

  /// Takes the next message.
  ///
  /// @return the bytes to send; empty if there are none
  /// @throws RejectedException if the relay rejects the announce
  /// @throws IOException if the message is not what a relay may send now
  public byte[] receive(byte[] message) throws IOException {
    if (challenged) {
      challenged = false;
      return prover.prove(message, binding).toBytes();
    }
    if (listCount >= 0) {
      list = new BridgeList(BridgeList.read(listCount, message).tags(), listHasQueue);
      listCount = -1;
      return NOTHING;
    }
    listCount = expectsList ? BridgeList.count(message) : -1;
    listHasQueue = BridgeList.hasQueue(message);
    if (listCount >= 0) {
      return NOTHING;
    }
    Frame frame = parse(message);
    switch (frame) {
      case Frame.Challenge() when !waiting -> challenged = true;
      case Frame.Waiting() when !waiting && !encrypted && !expectsList -> {
        waiting = true;
        queued = Frame.Waiting.isQueued(message);
      }
      case Frame.Paired(long id) when !encrypted && !expectsList -> {
        paired = true;
        pairId = id;
      }
      case Frame.Rejected(RejectReason reason, int retryAfterS) ->
          throw new RejectedException(
              reason, encrypted ? retryAfterS : Math.clamp(retryAfterS, 1, MAX_RAW_RETRY_S));
      default -> throw new IOException("the relay sent an unexpected message: " + frame);
    }
    return NOTHING;
  }

  static Frame parse(byte[] message) throws IOException {
    try {
      return Frame.parse(message);
    } catch (IllegalArgumentException e) {
      throw new IOException("the other end is not a relay: " + senderOf(message, e), e);
    }
  }

  private static @Nullable String senderOf(byte[] message, IllegalArgumentException problem) {
    String text = new String(message, StandardCharsets.ISO_8859_1);
    if (text.matches("(?s)HTTP/1\\.[01] \\d{3}.*")) {
      return "a web server or an HTTP proxy has answered with status %s. Check the relay's port. A load balancer has to forward TCP, not HTTP"
          .formatted(text.substring(9, 12));
    }
    return text.startsWith("SSH-")
        ? "an SSH server has answered. Check the relay's port"
        : problem.getMessage();
  }

  /// The relay has ended the outer TLS: it accepts the announce. The endpoint has to do the same.
  public void endTls() {
    encrypted = false;
  }

  /// Whether there is no counterpart yet.
  public boolean isWaiting() {
    return waiting && !paired;
  }

  /// Whether the link waits, and many other brokers of its info_hash waited at the relay when it
  /// began to. That does not tell whether a bridge runs. Always false for a bridge, and with a
  /// relay that does not send this hint.
  public boolean isQueued() {
    return queued && !paired;
  }

  /// Whether all further bytes come from the counterpart.
  public boolean isPaired() {
    return paired;
  }

  /// The bridges that wait; null until the relay has listed them.
  public @Nullable BridgeList list() {
    return list;
  }

  /// The id that the relay has given to the pair.
  public long pairId() {
    return pairId;
  }
}
