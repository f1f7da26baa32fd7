package org.beaconrelay.testing;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.AnnounceCheck;
import org.beaconrelay.protocol.AnnounceCheck.Complete;
import org.beaconrelay.protocol.AnnounceCheck.Incomplete;
import org.beaconrelay.protocol.AnnounceCheck.Refused;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;

/// A second implementation of the announce check, as a list of rules. It shares no constants with
/// the code under test, so that a wrong constant is detected.
public final class AnnounceModel {
  /// The valid values of the bytes `from` to `to`, and the reason if they are invalid.
  private record Rule(int from, int to, IntPredicate right, RejectReason otherwise) {}

  private AnnounceModel() {}

  /// Checks the first `length` of `bytes` like [AnnounceCheck#of].
  public static AnnounceCheck judge(byte[] bytes, int length) {
    for (Rule rule : table(length > 5 && bytes[5] == 2, length > 7 && bytes[7] / 8 == 1)) {
      for (int offset = rule.from(); offset <= rule.to() && offset < length; offset++) {
        if (!rule.right().test(Byte.toUnsignedInt(bytes[offset]))) {
          return new Refused(rule.otherwise());
        }
      }
    }
    return length < 48 ? new Incomplete() : new Complete(decoded(ByteBuffer.wrap(bytes)));
  }

  private static List<Rule> table(boolean isBroker, boolean hasTag) {
    return List.of(
        new Rule(0, 0, value -> value == 'B', RejectReason.MALFORMED),
        new Rule(1, 1, value -> value == 'C', RejectReason.MALFORMED),
        new Rule(2, 2, value -> value == 'N', RejectReason.MALFORMED),
        new Rule(3, 3, value -> "0123456789".indexOf(value) >= 0, RejectReason.MALFORMED),
        new Rule(3, 3, value -> value == '1', RejectReason.UNSUPPORTED_VERSION),
        new Rule(4, 4, value -> value == 1, RejectReason.MALFORMED),
        new Rule(5, 5, value -> value == 1 || value == 2, RejectReason.BAD_ROLE),
        new Rule(6, 6, value -> value == 0, RejectReason.BAD_FLAGS),
        new Rule(7, 7, value -> value < (isBroker ? 24 : 16), RejectReason.BAD_FLAGS),
        new Rule(7, 7, value -> value % 4 < 2, RejectReason.TUNNEL_UNSUPPORTED),
        new Rule(44, 47, value -> hasTag || value == 0, RejectReason.MALFORMED));
  }

  private static Announce decoded(ByteBuffer wire) {
    return new Announce(
        wire.get(5) == 1 ? Role.BRIDGE : Role.BROKER,
        wire.get(7) / 4 % 2 == 1,
        new InfoHash(wire.getLong(8), wire.getLong(16), wire.getLong(24), wire.getLong(32)),
        wire.getLong(40) >>> 32);
  }
}
