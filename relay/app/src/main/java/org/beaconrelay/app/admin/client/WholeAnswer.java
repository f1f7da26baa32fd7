package org.beaconrelay.app.admin.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.beaconrelay.base.files.IoProblems;

/// The body of a response, whose errors say that it was cut off. The JDK says only "closed" or
/// "Premature EOF", and a part may be printed by then.
final class WholeAnswer extends FilterInputStream {
  WholeAnswer(InputStream body) {
    super(body);
  }

  @Override
  public int read() throws IOException {
    try {
      return in.read();
    } catch (IOException e) {
      throw cutOff(e);
    }
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    try {
      return in.read(bytes, offset, length);
    } catch (IOException e) {
      throw cutOff(e);
    }
  }

  private static IOException cutOff(IOException cause) {
    return new IOException(
        "the answer was cut off (%s), so any output is incomplete. Check that the process runs. If a slow program reads the output, write it to a file first"
            .formatted(IoProblems.text(cause)),
        cause);
  }
}
