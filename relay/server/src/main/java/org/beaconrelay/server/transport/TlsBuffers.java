package org.beaconrelay.server.transport;

import java.nio.ByteBuffer;
import org.beaconrelay.server.linux.Syscalls;

/// The TLS buffers that all links of a shard share, so that a waiting link needs none of its own.
/// Each crypto thread has a set too. They are direct, or Netty would allocate native memory for
/// each call.
///
/// **Thread:** confined to one.
public final class TlsBuffers {
  /// Room for a whole flight of handshake messages and one more record, because an engine needs
  /// room for a record before it writes.
  private static final int OUTBOUND_BYTES = 64 << 10;

  final Syscalls syscalls;
  final ByteBuffer inbound = ByteBuffer.allocateDirect(TlsRecords.MAX_LENGTH);
  final ByteBuffer outbound = ByteBuffer.allocateDirect(OUTBOUND_BYTES);
  final ByteBuffer plaintext = ByteBuffer.allocateDirect(TlsRecords.MAX_LENGTH);

  public TlsBuffers(Syscalls syscalls) {
    this.syscalls = syscalls;
  }
}
