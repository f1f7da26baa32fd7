package org.beaconrelay.server.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.testing.Choices;
import org.beaconrelay.testing.StaleBytes;

/// Records are read one at a time and no byte beyond, however the input is split. Invalid records
/// are detected.
///
/// Input: two alternating lengths of pieces, and the bytes.
public final class TlsRecordsFuzz {
  private static final Wire WIRE = new Wire();
  private static final ByteBuffer ROOM = ByteBuffer.allocateDirect(TlsRecords.MAX_LENGTH);

  private TlsRecordsFuzz() {}

  public static void fuzzerTestOneInput(byte[] input) {
    StaleBytes.sameOutcome(stale -> run(input, stale.bytes(ROOM.capacity())));
  }

  /// @param filling the buffer's content before each read
  /// @return for each record, whether it is a ClientHello that offers only other protocols
  private static List<Boolean> run(byte[] input, byte[] filling) {
    List<Boolean> verdicts = new ArrayList<>();
    Choices choices = new Choices(input);
    int[] pieceBytes = {1 + choices.applyAsInt(256), 1 + choices.applyAsInt(4096)};
    byte[] bytes = choices.takeRest();
    TlsRecords records = new TlsRecords();
    int sent = 0;
    int taken = 0;
    int result = -Errno.EAGAIN;
    for (int i = 0; result == -Errno.EAGAIN && sent < bytes.length; i++) {
      int length = Math.min(pieceBytes[i % pieceBytes.length], bytes.length - sent);
      WIRE.send(bytes, sent, length);
      sent += length;
      for (result = take(records, filling); result > 0; result = take(records, filling)) {
        require(result == recordLength(bytes, taken, sent), "a record of " + result);
        require(isTaken(bytes, taken, result), "another record");
        verdicts.add(ClientHello.isIn(ROOM) && ClientHello.offersOnlyOthers(ROOM, "brp/1"));
        taken += result;
      }
    }
    byte[] unread = WIRE.takeUnread();

    require(result == recordLength(bytes, taken, sent), "ends with " + result);
    if (result == -Errno.EPROTO) { // the buffer has the beginning, for the relay's answer
      require(isTaken(bytes, taken, ROOM.remaining()), "another beginning");
      taken += ROOM.remaining();
      require(Arrays.equals(unread, Arrays.copyOfRange(bytes, taken, sent)), "takes too much");
    } else {
      require(unread.length == 0, "leaves bytes of a record unread");
    }
    return verdicts;
  }

  private static int take(TlsRecords records, byte[] filling) {
    ROOM.clear().put(filling);
    return records.take(WIRE.syscalls, WIRE.fd(), ROOM);
  }

  private static boolean isTaken(byte[] bytes, int offset, int length) {
    return ROOM.position() == 0
        && ROOM.remaining() == length
        && ROOM.slice(0, length).equals(ByteBuffer.wrap(bytes, offset, length));
  }

  /// A second implementation of RFC 8446, section 5: the length of the record at `offset`, or
  /// EAGAIN if it is incomplete at `end`, or EPROTO. The header is read before its length is
  /// checked.
  private static int recordLength(byte[] bytes, int offset, int end) {
    int have = end - offset;
    if (have >= 1 && (bytes[offset] < 20 || bytes[offset] > 23)) {
      return -Errno.EPROTO;
    }
    if (have >= 2 && bytes[offset + 1] != 3) {
      return -Errno.EPROTO;
    }
    if (have < 5) {
      return -Errno.EAGAIN;
    }
    int length = 5 + Byte.toUnsignedInt(bytes[offset + 3]) * 256 + (bytes[offset + 4] & 0xFF);
    if (length > 5 + 16_640) {
      return -Errno.EPROTO;
    }
    return have < length ? -Errno.EAGAIN : length;
  }

  private static void require(boolean holds, Object what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }

  /// Seeds: two records and the beginning of a third; the longest record; one byte more; a
  /// ClientHello that offers only `h2`.
  public static List<byte[]> seeds() {
    byte[] handshake = {22, 3, 1, 0, 4, 1, 0, 0, 0};
    byte[] alert = {21, 3, 3, 0, 2, 1, 0};
    byte[] longest = Arrays.copyOf(new byte[] {23, 3, 3, 0x41, 0}, 5 + 16_640);
    byte[] hello =
        Seeds.join(
            new byte[] {22, 3, 1, 0, 56, 1, 0, 0, 52, 3, 3},
            new byte[32],
            new byte[] {0, 0, 2, 0x13, 1, 1, 0, 0, 9, 0, 16, 0, 5, 0, 3, 2, 'h', '2'});
    byte[] pieces = {-1, 15, -1};
    return List.of(
        Seeds.join(pieces, handshake, alert, new byte[] {23, 3}),
        Seeds.join(new byte[] {0, 0, 2}, alert, handshake),
        Seeds.join(pieces, longest, alert),
        Seeds.join(pieces, new byte[] {23, 3, 3, 0x41, 1}),
        Seeds.join(pieces, hello));
  }
}
