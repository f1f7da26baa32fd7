package org.beaconrelay.app.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// A log that another program reads: standard output, a FIFO or a device. Its records cannot be
/// removed later.
final class StreamTarget implements LineTarget {
  private final @Nullable Path path;
  private @Nullable OutputStream stream;

  /// @param path null for standard output
  StreamTarget(@Nullable Path path) {
    this.path = path;
  }

  /// Unlike [System#out], it throws if writing fails.
  private static final class StandardOutput extends FileOutputStream {
    StandardOutput() {
      super(FileDescriptor.out);
    }

    /// Standard output stays open, because it could not be opened again.
    @Override
    public void close() {}
  }

  @Override
  public long startOfSpan(long ms) {
    return 0;
  }

  @Override
  public void write(long spanStartMs, byte[] lines) throws IOException {
    if (stream == null) {
      // Opening a FIFO blocks until another program reads it.
      stream =
          path == null
              ? new StandardOutput()
              : Files.newOutputStream(path, StandardOpenOption.WRITE);
    }
    try {
      stream.write(lines);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  @Override
  public long maintain() {
    return Long.MAX_VALUE;
  }

  @Override
  public void close() throws IOException {
    OutputStream open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }
}
