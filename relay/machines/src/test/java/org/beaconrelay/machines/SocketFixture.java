package org.beaconrelay.machines;

import java.util.function.BooleanSupplier;
import org.beaconrelay.machines.session.LocalSocket;

/// One connection for [SocketContract]: the socket under test, and the application at its far end.
public interface SocketFixture {
  /// The ending that the application has found behind the data.
  enum End {
    NONE,
    FIN,
    RESET
  }

  /// A caller or service. It reads only in [#receive].
  interface Remote {
    /// Sends as much from `offset` as the kernel takes, and returns that number of bytes.
    int send(byte[] data, int offset);

    /// Reads what has arrived, without waiting.
    byte[] receive();

    /// The first end that [#receive] has found.
    End end();

    void shutdownOutput();

    /// Closes with a reset. A Unix socket sends one only if it has unread data. It may be called on
    /// the socket's loop, so that the next write finds the reset before an event reports it.
    void reset();
  }

  /// Connected, but not attached.
  LocalSocket local();

  Remote remote();

  /// False for a Unix socket.
  boolean isTcp();

  /// A loop other than the socket's first.
  Loop otherLoop();

  /// Whether the caller runs on this loop.
  boolean isOn(Loop loop);

  /// Lets the loops run until the condition holds, and fails after a generous timeout.
  void await(String wanted, BooleanSupplier condition);

  void close();
}
