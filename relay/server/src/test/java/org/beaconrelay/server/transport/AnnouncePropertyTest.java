package org.beaconrelay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.AnnounceCheck;
import org.beaconrelay.protocol.AnnounceCheck.Complete;
import org.beaconrelay.protocol.AnnounceCheck.Incomplete;
import org.beaconrelay.protocol.AnnounceCheck.Refused;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.AnnounceModel;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(Seeded.class)
class AnnouncePropertyTest {
  private static final int ROUNDS = 100_000;

  @Test
  void everyAnnounceComesBackFromItsBytes(Random random) {
    for (int round = 0; round < ROUNDS; round++) {
      Announce announce = randomAnnounce(random);
      byte[] bytes = announce.toBytes();

      assertThat(bytes).hasSize(48);
      assertThat(AnnounceCheck.of(bytes, 48)).isEqualTo(new Complete(announce));
      assertThat(AnnounceCheck.of(bytes, random.nextInt(48))).isEqualTo(new Incomplete());
    }
  }

  @Test
  void checksRandomBytesByTheTable(Random random) {
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = new byte[48 + random.nextInt(16)];
      random.nextBytes(bytes);
      assertJudgedAsTheTableSays(bytes, random.nextInt(49));
    }
  }

  /// Random bytes rarely pass the magic, but a valid announce with a few wrong bytes does.
  @Test
  void checksDamagedAnnouncesByTheTable(Random random) {
    Set<RejectReason> seen = EnumSet.noneOf(RejectReason.class);
    int complete = 0;
    for (int round = 0; round < ROUNDS; round++) {
      byte[] bytes = randomAnnounce(random).toBytes();
      for (int damage = random.nextInt(4); damage > 0; damage--) {
        // Half of the errors are in the header, which most rules are about.
        int offset = random.nextBoolean() ? random.nextInt(8) : random.nextInt(48);
        bytes[offset] = (byte) (random.nextBoolean() ? random.nextInt(256) : random.nextInt(64));
      }
      int length = random.nextBoolean() ? 48 : random.nextInt(49);
      switch (assertJudgedAsTheTableSays(bytes, length)) {
        case Refused(RejectReason reason) -> seen.add(reason);
        case Complete _ -> complete++;
        case Incomplete _ -> {}
      }
    }

    // Otherwise the errors would not be detectable.
    assertThat(complete).isGreaterThan(ROUNDS / 100);
    assertThat(seen)
        .containsExactlyInAnyOrder(
            RejectReason.MALFORMED,
            RejectReason.UNSUPPORTED_VERSION,
            RejectReason.BAD_ROLE,
            RejectReason.BAD_FLAGS,
            RejectReason.TUNNEL_UNSUPPORTED);
  }

  private AnnounceCheck assertJudgedAsTheTableSays(byte[] bytes, int length) {
    AnnounceCheck check = AnnounceCheck.of(bytes, length);
    assertThat(check)
        .as(HexFormat.of().formatHex(bytes, 0, length))
        .isEqualTo(AnnounceModel.judge(bytes, length));
    return check;
  }

  private static Announce randomAnnounce(Random random) {
    return new Announce(
        random.nextBoolean() ? Role.BRIDGE : Role.BROKER,
        random.nextBoolean(),
        new InfoHash(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong()),
        // Small and large values are equally likely.
        random.nextLong() >>> (32 + random.nextInt(32)));
  }
}
