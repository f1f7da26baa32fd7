package org.beaconrelay.server.transport;

import java.nio.ByteBuffer;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.Syscalls;

/// Reads TLS records from a socket one at a time, and no byte beyond. The bytes after a
/// close_notify are not TLS and stay in the kernel (docs/protocol.md, section 6).
///
/// ```text
/// +---------------+---------------+---------------+---------------+---------------+
/// |     type      |    legacy version = 3, 1 or 3 |            length             |
/// +---------------+---------------+---------------+---------------+---------------+
/// ```
///
/// Source: RFC 8446, section 5.1 and 5.2.
///
/// **Thread:** shard-confined.
final class TlsRecords {
  static final int HEADER_LENGTH = 5;

  /// The longest TLS 1.3 record: 2^14 bytes of content, and 256 bytes of encryption overhead.
  static final int MAX_LENGTH = HEADER_LENGTH + (1 << 14) + 256;

  /// The maximum length of a record without content. An alert or a key update takes two dozen bytes
  /// unless it is padded.
  static final int SHORT_LENGTH = 256;

  private static final int FIRST_TYPE = 20; // change_cipher_spec
  private static final int LAST_TYPE = 23; // application_data
  private static final int VERSION_OFFSET = 1;
  private static final int LENGTH_OFFSET = 3;
  private static final byte[] NOTHING = {};

  /// Whether a record is encrypted. In TLS 1.3, all of an endpoint's messages after its hello are.
  static boolean isEncrypted(ByteBuffer tlsRecord) {
    return tlsRecord.get(0) == LAST_TYPE;
  }

  /// The length of the record at the position of `bytes`; 0 unless it is whole and encrypted.
  static int encryptedLength(ByteBuffer bytes) {
    int at = bytes.position();
    if (bytes.remaining() < HEADER_LENGTH || bytes.get(at) != LAST_TYPE) {
      return 0;
    }
    int length = HEADER_LENGTH + (bytes.getShort(at + LENGTH_OFFSET) & 0xFFFF);
    return length <= bytes.remaining() ? length : 0;
  }

  /// The received part of an incomplete record.
  private byte[] begun = NOTHING;

  /// Reads the next record.
  ///
  /// @param record buffer for [#MAX_LENGTH]; receives the whole record, or the beginning of invalid
  ///   data
  /// @return length of the record, 0 at the end of the stream, or `-errno`: EAGAIN (incomplete),
  ///   EPROTO (not a TLS record, or too long)
  int take(Syscalls syscalls, int fd, ByteBuffer record) {
    record.clear().put(begun);
    begun = NOTHING;
    int wanted = wanted(record);
    while (wanted >= 0 && record.position() < wanted) {
      record.limit(wanted);
      int received = syscalls.receive(fd, record);
      if (received == -Errno.EAGAIN) {
        begun = new byte[record.position()];
        record.flip().get(begun);
        return received;
      }
      if (received <= 0) {
        return received;
      }
      wanted = wanted(record);
    }
    record.flip();
    return wanted < 0 ? -Errno.EPROTO : wanted;
  }

  /// The position to read up to: the end of the header, then the end of the record; -1 if the data
  /// is not a TLS record.
  private int wanted(ByteBuffer record) {
    int have = record.position();
    if (have > 0 && (record.get(0) < FIRST_TYPE || record.get(0) > LAST_TYPE)) {
      return -1;
    }
    if (have > VERSION_OFFSET && record.get(VERSION_OFFSET) != 3) {
      return -1;
    }
    if (have < HEADER_LENGTH) {
      return HEADER_LENGTH;
    }
    int length = HEADER_LENGTH + (record.getShort(LENGTH_OFFSET) & 0xFFFF);
    return length <= MAX_LENGTH ? length : -1;
  }
}
