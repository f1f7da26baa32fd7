package org.beaconrelay.base.net;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes that another stream has taken.
///
/// **Thread:** one writes, and any reads the count.
public final class CountedOutput extends FilterOutputStream {
  private final AtomicLong writtenBytes;

  public CountedOutput(OutputStream out, AtomicLong writtenBytes) {
    super(out);
    this.writtenBytes = writtenBytes;
  }

  @Override
  public void write(int octet) throws IOException {
    out.write(octet);
    writtenBytes.incrementAndGet();
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
    writtenBytes.addAndGet(length);
  }
}
