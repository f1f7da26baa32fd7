package org.beaconrelay.perf.fleet;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/// One exchange with a test service: the caller sends a header and its upload, and then the service
/// sends the download. Both compare every byte. A connection can carry one exchange after another.
///
/// | bytes of the header | content, with numbers in network order |
/// |---|---|
/// | 16 | `BEACON-LOAD 1`, CR, LF, LF |
/// | 4 | `offset` |
/// | 4 | `uploadBytes` |
/// | 8 | `downloadBytes` |
/// | 8 | `bytesPerSecond` |
///
/// @param offset where both directions begin in the text. So the bytes of another exchange show
/// @param bytesPerSecond at which the service sends; 0 for as fast as it can
public record Transfer(int offset, int uploadBytes, long downloadBytes, long bytesPerSecond) {
  static final int HEADER_BYTES = 40;

  /// It ends like the head of a request, so that a foreign service answers at once.
  private static final ByteBuffer GREETING =
      ByteBuffer.wrap("BEACON-LOAD 1\r\n\n".getBytes(US_ASCII));

  /// Both directions repeat a text of this length. It is a prime, so that a lost buffer shows.
  private static final int PERIOD = 65_521;

  /// Twice, so that it has a whole period from each offset on.
  private static final ByteBuffer TEXT = ByteBuffer.allocateDirect(2 * PERIOD);

  /// The most that a service holds for a caller.
  private static final int UPLOAD_BUFFER_BYTES = 16 << 10;

  private static final long ENDLESS = Long.MAX_VALUE;
  private static final int MIN_WRITES_PER_SECOND = 20;

  /// A download makes up for so much of a delay.
  private static final long MAX_BACKLOG_NS = Duration.ofSeconds(2).toNanos();

  static {
    byte[] period = new byte[PERIOD];
    new Random(1).nextBytes(period);
    TEXT.put(period).put(period);
  }

  public static Transfer of(int uploadBytes, long downloadBytes) {
    return new Transfer(randomOffset(), uploadBytes, downloadBytes, 0);
  }

  /// A request and its answer, each of this size. The header is a part of the request.
  public static Transfer request(int sizeBytes) {
    return of(Math.max(0, sizeBytes - HEADER_BYTES), sizeBytes);
  }

  /// A download that ends when the caller closes.
  public static Transfer stream(long bytesPerSecond) {
    return new Transfer(randomOffset(), 0, ENDLESS, bytesPerSecond);
  }

  private static int randomOffset() {
    return ThreadLocalRandom.current().nextInt(PERIOD);
  }

  // ---- the caller

  /// Returns when the last byte has come. The connection stays open.
  ///
  /// @throws ProtocolException if a byte was wrong, in either direction
  public void run(SocketChannel service) throws IOException {
    run(service, _ -> true);
  }

  /// @param goesOn gets the number of further right bytes, and says whether to wait for more
  public void run(SocketChannel service, IntPredicate goesOn) throws IOException {
    // In one write, so that a small request is one packet.
    ByteBuffer[] first = {header(), textAt(0, uploadBytes)};
    while (first[0].hasRemaining() || first[1].hasRemaining()) {
      service.write(first);
    }
    for (long done = first[1].limit(); done < uploadBytes; ) {
      done += service.write(textAt(done, uploadBytes - done));
    }
    ByteBuffer buffer =
        downloadBytes == ENDLESS
            ? ByteBuffer.allocateDirect(PERIOD)
            : ByteBuffer.allocate((int) Math.min(downloadBytes, PERIOD));
    for (long done = 0; done < downloadBytes; done += buffer.remaining()) {
      if (!readText(service, buffer, done, downloadBytes)) {
        throw new ProtocolException(
            "wrong bytes have arrived, after %d right ones".formatted(done));
      }
      if (!goesOn.test(buffer.remaining())) {
        return;
      }
    }
  }

  ByteBuffer header() {
    return ByteBuffer.allocate(HEADER_BYTES)
        .put(GREETING.duplicate())
        .putInt(offset)
        .putInt(uploadBytes)
        .putLong(downloadBytes)
        .putLong(bytesPerSecond)
        .flip();
  }

  /// Ends a connection after its last exchange, and waits until the service has done so too.
  public static void end(SocketChannel service) throws IOException {
    if (service.shutdownOutput().read(ByteBuffer.allocate(1)) >= 0) {
      throw new ProtocolException("an answer has too many bytes");
    }
  }

  // ---- the service

  /// Answers a caller until it ends, or breaks the protocol. Then closes the connection.
  public static void serve(ByteChannel caller) {
    serve(caller, () -> {});
  }

  /// @param onProgress runs after a valid header, and whenever bytes of an exchange have moved
  static void serve(ByteChannel caller, Runnable onProgress) {
    try (caller) {
      while (true) {
        Transfer transfer = readHeader(caller);
        onProgress.run();
        if (!transfer.receiveUpload(caller, onProgress)) {
          // Unlike a close, a wrong answer tells the caller that bytes were changed.
          caller.write(ByteBuffer.wrap(new byte[] {(byte) ~TEXT.get(transfer.offset)}));
          return;
        }
        transfer.sendDownload(caller, onProgress);
      }
    } catch (IOException _) {
      // The caller has ended, or notices that it misses its answer.
    }
  }

  private static Transfer readHeader(ByteChannel caller) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    while (header.hasRemaining()) {
      read(caller, header);
      int known = Math.min(header.position(), GREETING.capacity());
      if (!header.slice(0, known).equals(GREETING.slice(0, known))) {
        throw new ProtocolException("no caller of beacon load");
      }
    }
    header.position(GREETING.capacity());
    Transfer asked =
        new Transfer(header.getInt(), header.getInt(), header.getLong(), header.getLong());
    if (asked.offset < 0
        || asked.offset >= PERIOD
        || asked.uploadBytes < 0
        || asked.downloadBytes < 1
        || asked.bytesPerSecond < 0) {
      throw new ProtocolException("a number is out of range");
    }
    return asked;
  }

  /// @return whether all bytes were right
  private boolean receiveUpload(ByteChannel caller, Runnable onProgress) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(Math.min(uploadBytes, UPLOAD_BUFFER_BYTES));
    boolean isRight = true;
    for (long done = 0; done < uploadBytes; done += buffer.remaining()) {
      isRight &= readText(caller, buffer, done, uploadBytes);
      onProgress.run();
    }
    return isRight;
  }

  private void sendDownload(ByteChannel caller, Runnable onProgress) throws IOException {
    int pieceBytes =
        bytesPerSecond == 0
            ? PERIOD
            : Math.clamp(bytesPerSecond / MIN_WRITES_PER_SECOND, 1, PERIOD);
    long dueNs = System.nanoTime();
    for (long done = 0; done < downloadBytes; ) {
      int sent = caller.write(textAt(done, Math.min(pieceBytes, downloadBytes - done)));
      done += sent;
      onProgress.run();
      if (bytesPerSecond > 0 && done < downloadBytes) {
        dueNs = awaitTurn(dueNs + sent * 1_000_000_000L / bytesPerSecond);
      }
    }
  }

  /// @return `dueNs`, or a later time if that is too long ago
  private static long awaitTurn(long dueNs) throws InterruptedIOException {
    long leftNs = dueNs - System.nanoTime();
    if (leftNs <= 0) {
      return dueNs + Math.max(0, -leftNs - MAX_BACKLOG_NS);
    }
    try {
      Thread.sleep(Duration.ofNanos(leftNs));
      return dueNs;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  // ---- both

  /// Reads the next bytes of one direction. They remain in the buffer.
  ///
  /// @return whether they are right
  private boolean readText(ByteChannel from, ByteBuffer buffer, long doneBytes, long allBytes)
      throws IOException {
    read(from, buffer.clear().limit((int) Math.min(buffer.capacity(), allBytes - doneBytes)));
    return buffer.flip().equals(textAt(doneBytes, buffer.remaining()));
  }

  ByteBuffer textAt(long doneBytes, long atMostBytes) {
    return TEXT.slice((int) ((offset + doneBytes) % PERIOD), (int) Math.min(atMostBytes, PERIOD));
  }

  private static void read(ByteChannel from, ByteBuffer into) throws IOException {
    if (from.read(into) < 0) {
      throw new EOFException("the connection has ended before the last byte");
    }
  }
}
