package org.beaconrelay.server.transport;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.AnnounceCheck;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.AnnounceModel;
import org.beaconrelay.testing.Choices;
import org.beaconrelay.testing.StaleBytes;
import org.jspecify.annotations.Nullable;

/// The relay handles any input in place of an announce as specified, however it is split.
///
/// Input: whether there is outer TLS, a reason to reject the link in any case, and the input of
/// [InPieces].
public final class AnnounceFuzz {
  private AnnounceFuzz() {}

  public static void fuzzerTestOneInput(byte[] input) {
    Choices choices = new Choices(input);
    RejectReason refusal = RejectReason.ofCode(choices.applyAsInt(32));
    InPieces stream = new InPieces(choices);
    AnnounceReader reader = new AnnounceReader(refusal);

    AnnounceCheck check = new AnnounceCheck.Incomplete();
    while (check instanceof AnnounceCheck.Incomplete && stream.comes()) {
      check = Objects.requireNonNull(reader.read(stream));
    }
    if (check instanceof AnnounceCheck.Incomplete) { // an empty input has no pieces
      check = Objects.requireNonNull(reader.read(stream));
    }

    int length = Math.min(Announce.LENGTH, stream.bytes().length);
    AnnounceCheck model = AnnounceModel.judge(stream.bytes(), length);
    require(check.equals(expected(model, refusal, stream.ends())), check);
    AnnounceCheck inUsedBuffer =
        StaleBytes.sameOutcome(
            stale -> AnnounceCheck.of(stale.behind(stream.bytes(), length), length));
    require(inUsedBuffer.equals(model), inUsedBuffer);
    require(stream.taken() <= Announce.LENGTH, "takes " + stream.taken());
    require(reader.isEmpty() == (stream.taken() == 0), "empty");
    if (model instanceof AnnounceCheck.Complete(Announce announce)
        && (stream.bytes()[7] & 1) == 0) { // bit 0 has no meaning and is not kept
      require(
          Arrays.equals(announce.toBytes(reader.tag()), Arrays.copyOf(stream.bytes(), length)),
          announce);
    }
  }

  private static AnnounceCheck expected(
      AnnounceCheck model, @Nullable RejectReason refusal, boolean ends) {
    if (model instanceof AnnounceCheck.Incomplete) {
      return ends ? new AnnounceCheck.Refused(RejectReason.MALFORMED) : model;
    }
    return refusal == null ? model : new AnnounceCheck.Refused(refusal);
  }

  private static void require(boolean holds, Object instead) {
    if (!holds) {
      throw new AssertionError("violates the protocol: " + instead);
    }
  }

  /// Seeds: a bridge, in one piece; a broker that offers a proof, byte by byte.
  public static List<byte[]> seeds() {
    InfoHash infoHash = new InfoHash(1, 2, 3, 4);
    byte[] bridge = Announce.of(Role.BRIDGE, infoHash).toBytes();
    byte[] broker = new Announce(Role.BROKER, true, infoHash, 60_000).toBytes();
    return List.of(Seeds.join(new byte[4], bridge), Seeds.join(new byte[] {0, 1, 1, 1}, broker));
  }
}
