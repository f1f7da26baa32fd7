package org.beaconrelay.perf.fleet;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The test service ends and closes after any input. It answers only a whole, valid request, and
/// its answer does not depend on how the input is split.
///
/// Input: the length of pieces, and the bytes of a caller.
public final class TransferFuzz {
  private static final int MAX_ANSWER_BYTES = 100_000;
  private static final int GREETING_BYTES = 16;

  private TransferFuzz() {}

  static List<byte[]> seeds() {
    return Stream.of(
            new Transfer(7, 0, 1, 0), new Transfer(65_520, 50, 90, 0), Transfer.stream(999))
        .map(
            transfer -> {
              ByteBuffer upload = transfer.textAt(0, transfer.uploadBytes());
              return ByteBuffer.allocate(1 + 2 * Transfer.HEADER_BYTES + upload.remaining())
                  .put((byte) 3)
                  .put(transfer.header())
                  .put(upload)
                  .put(transfer.header())
                  .array();
            })
        .toList();
  }

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] sent = Arrays.copyOfRange(input, 1, input.length);
    byte[] answer = serve(sent, 1 + (input[0] & 0xFF));
    require(Arrays.equals(answer, serve(sent, Integer.MAX_VALUE)), "depends on the pieces");
    require((answer.length > 0) == hasRequest(ByteBuffer.wrap(sent)), "answers the wrong callers");
  }

  private static boolean hasRequest(ByteBuffer sent) {
    return sent.remaining() >= Transfer.HEADER_BYTES
        && sent.slice(0, GREETING_BYTES).equals(Transfer.stream(0).header().limit(GREETING_BYTES))
        && Integer.toUnsignedLong(sent.getInt(16)) < 65_521
        && Integer.toUnsignedLong(sent.getInt(20)) <= sent.remaining() - Transfer.HEADER_BYTES
        && sent.getLong(24) > 0
        && sent.getLong(32) >= 0;
  }

  private static byte[] serve(byte[] sent, int pieceBytes) {
    Caller caller = new Caller(ByteBuffer.wrap(sent), pieceBytes);
    Transfer.serve(caller);
    require(!caller.isOpen(), "leaves the connection open");
    return caller.answer.toByteArray();
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(problem);
    }
  }

  /// It goes away after a long answer, and when a download has a pace.
  private static final class Caller implements ByteChannel {
    final ByteArrayOutputStream answer = new ByteArrayOutputStream();
    private final ByteBuffer sent;
    private final int pieceBytes;
    private boolean isOpen = true;

    Caller(ByteBuffer sent, int pieceBytes) {
      this.sent = sent;
      this.pieceBytes = pieceBytes;
    }

    @Override
    public int read(ByteBuffer into) {
      if (!sent.hasRemaining()) {
        return -1;
      }
      byte[] piece = new byte[Math.min(pieceBytes, Math.min(into.remaining(), sent.remaining()))];
      sent.get(piece);
      into.put(piece);
      return piece.length;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      byte[] piece = new byte[from.remaining()];
      from.get(piece);
      answer.writeBytes(piece);
      if (answer.size() > MAX_ANSWER_BYTES || lastRate() != 0) {
        throw new IOException("the caller has gone");
      }
      return piece.length;
    }

    /// The rate in the latest header. The service reads no byte beyond a request.
    private long lastRate() {
      int header = 0;
      while (header + Transfer.HEADER_BYTES + sent.getInt(header + 20) < sent.position()) {
        header += Transfer.HEADER_BYTES + sent.getInt(header + 20);
      }
      return sent.getLong(header + 32);
    }

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public void close() {
      isOpen = false;
    }
  }
}
