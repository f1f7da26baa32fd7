package org.beaconrelay.server;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.beaconrelay.server.replicas.Ticket;
import org.jspecify.annotations.Nullable;

/// The messages of two replicas on a new hop, before the bytes of the pair. Each side proves to
/// know the key of the [Ticket].
///
/// | from the replica of | content |
/// |---|---|
/// | the bridge | a nonce |
/// | the broker | request: the id of the ticket of the link that it wants, and a proof over the nonce |
/// | the bridge | answer: the pair id, and a proof over that; all zeros if the link no longer waits |
final class HopMessages {
  static final int NONCE_LENGTH = 16;

  /// The length of a request, and of an answer.
  static final int LENGTH = Long.BYTES + Ticket.PROOF_LENGTH;

  private HopMessages() {}

  static byte[] request(Ticket ticket, byte[] nonce) {
    return ByteBuffer.allocate(LENGTH).putLong(ticket.id()).put(ticket.prove(nonce)).array();
  }

  static byte[] answer(Ticket ticket, long pairId) {
    byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(pairId).array();
    return ByteBuffer.allocate(LENGTH).put(id).put(ticket.prove(id)).array();
  }

  static byte[] gone() {
    return new byte[LENGTH];
  }

  /// The id of the ticket in a request, or the pair id in an answer.
  static long number(byte[] message) {
    return ByteBuffer.wrap(message).getLong();
  }

  /// @param proven the bytes that the proof in the message has to cover
  static boolean isProven(byte[] message, Ticket ticket, byte[] proven) {
    return ticket.isProven(proven, Arrays.copyOfRange(message, Long.BYTES, LENGTH));
  }

  /// @return the pair id, or null if the link no longer waits
  static @Nullable Long readPairId(byte[] answer, Ticket ticket) {
    byte[] id = Arrays.copyOf(answer, Long.BYTES);
    return isProven(answer, ticket, id) ? number(answer) : null;
  }
}
