package org.beaconrelay.endpoint.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/// A real TCP socket whose reads and writes are as short as a test wants.
final class ShortDescriptor extends Descriptor {
  private static final int ALL = Integer.MAX_VALUE;

  /// The limits of each call.
  volatile int readBytes = ALL;

  volatile int writeBytes = ALL;

  /// The limits of only the next call.
  volatile int nextReadBytes = ALL;

  volatile int nextWriteBytes = ALL;

  volatile boolean damagesNextWrite;
  volatile boolean failsWrites;

  final AtomicInteger calls = new AtomicInteger();

  ShortDescriptor(int fd) {
    super(fd, true);
  }

  @Override
  public int recv(ByteBuffer into, int position, int limit) throws IOException {
    calls.incrementAndGet();
    int length = Math.min(limit - position, Math.min(readBytes, nextReadBytes));
    nextReadBytes = ALL;
    return super.recv(into, position, position + length);
  }

  @Override
  public int send(ByteBuffer bytes, int position, int limit) throws IOException {
    calls.incrementAndGet();
    if (failsWrites) {
      throw new IOException("cannot write");
    }
    if (damagesNextWrite) {
      damagesNextWrite = false;
      bytes.put(limit - 1, (byte) ~bytes.get(limit - 1));
    }
    int length = Math.min(limit - position, Math.min(writeBytes, nextWriteBytes));
    nextWriteBytes = ALL;
    return length == 0 ? 0 : super.send(bytes, position, position + length);
  }

  @Override
  long send(ByteBuffer[] parts, int count) throws IOException {
    return super.send(parts, writeBytes == ALL ? count : 1);
  }
}
