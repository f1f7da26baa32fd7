package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.beaconrelay.server.replicas.Ticket;
import org.junit.jupiter.api.Test;

/// The bytes in front of a pair's ciphertext, which the network between two replicas can see.
final class HopMessagesTest {
  private static final Ticket TICKET = new Ticket(1, 0x1122334455667788L, 0x99AABBCCDDEEFF00L);

  /// Anyone who knows the key could take the waiting link.
  private static void assertHidesTheKey(byte[] message) {
    for (long half : new long[] {TICKET.keyHigh(), TICKET.keyLow()}) {
      byte[] secret = ByteBuffer.allocate(Long.BYTES).putLong(half).array();
      for (int i = 0; i + secret.length <= message.length; i++) {
        assertThat(Arrays.copyOfRange(message, i, i + secret.length)).isNotEqualTo(secret);
      }
    }
  }

  @Test
  void areTheNumberOfTheTicketThePairIdAndProofs() {
    byte[] request = HopMessages.request(TICKET, new byte[HopMessages.NONCE_LENGTH]);
    assertThat(request).hasSize(Long.BYTES + Ticket.PROOF_LENGTH);
    assertThat(HopMessages.number(request)).isEqualTo(TICKET.id());
    assertHidesTheKey(request);

    byte[] answer = HopMessages.answer(TICKET, 7);
    assertThat(answer).hasSize(Long.BYTES + Ticket.PROOF_LENGTH);
    assertThat(HopMessages.readPairId(answer, TICKET)).isEqualTo(7);
    assertHidesTheKey(answer);
  }
}
