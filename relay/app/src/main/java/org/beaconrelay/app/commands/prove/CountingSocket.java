package org.beaconrelay.app.commands.prove;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.base.net.CountedOutput;

/// A socket that counts the bytes sent, including TLS records.
///
/// **Thread:** one that sends.
final class CountingSocket extends Socket {
  private final AtomicLong sentBytes = new AtomicLong();

  long sentBytes() {
    return sentBytes.get();
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new CountedOutput(super.getOutputStream(), sentBytes);
  }
}
