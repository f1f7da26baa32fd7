package org.beaconrelay.app;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// A long pseudo-random stream from one TLS program to the other, of which every byte is compared.
/// The receiver pauses now and then, so that back-pressure reaches the sender.
final class BulkFlow {
  private static final int CHUNK_BYTES = 1 << 16;
  private static final int CHUNKS_BETWEEN_PAUSES = 512;
  private static final long PAUSE_MS = 50;

  /// Chunk n begins at byte n of it, because a gibibyte of random numbers takes longer than the
  /// test.
  private final byte[] block;

  private final int chunks;
  private final FutureTask<Void> sent;
  private final FutureTask<Void> received;

  /// Starts both ends; `lengthBytes` is a multiple of 64 KiB.
  BulkFlow(long seed, long lengthBytes, TlsProgram from, TlsProgram to) {
    chunks = Math.toIntExact(lengthBytes / CHUNK_BYTES);
    block = new byte[chunks + CHUNK_BYTES];
    new SplittableRandom(seed).nextBytes(block);
    sent = start(() -> send(from.plaintextOut()));
    received = start(() -> receive(to));
  }

  private static FutureTask<Void> start(Callable<Void> end) {
    FutureTask<Void> task = new FutureTask<>(end);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private Void send(OutputStream sink) throws IOException {
    for (int i = 0; i < chunks; i++) {
      sink.write(block, i, CHUNK_BYTES);
    }
    sink.flush();
    return null;
  }

  private Void receive(TlsProgram program) throws Exception {
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int i = 0; i < chunks; i++) {
      if (program.plaintextIn().readNBytes(chunk, 0, CHUNK_BYTES) < CHUNK_BYTES) {
        throw new EOFException(
            "%d chunks are missing: %s".formatted(chunks - i, program.messages()));
      }
      if (!Arrays.equals(chunk, 0, CHUNK_BYTES, block, i, i + CHUNK_BYTES)) {
        throw new AssertionError("chunk %d differs from what was sent".formatted(i));
      }
      if ((i + 1) % CHUNKS_BETWEEN_PAUSES == 0) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      }
    }
    return null;
  }

  /// Waits until everything has arrived, and fails if a byte differs.
  void assertArrives() throws Exception {
    received.get();
    sent.get();
  }
}
