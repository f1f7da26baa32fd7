package org.beaconrelay.protocol;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/// The identifier under which a bridge and its brokers meet: the SHA-256 of the bridge CA
/// certificate (DER).
///
/// It is stored as four big-endian longs instead of an array, which takes less memory per waiting
/// link and compares faster.
///
/// **Thread:** immutable.
public record InfoHash(long word0, long word1, long word2, long word3) {
  /// The length on the wire.
  public static final int LENGTH = 32;

  /// Reads 32 bytes of `source`, from `offset` on.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static InfoHash read(byte[] source, int offset) {
    ByteBuffer bytes = ByteBuffer.wrap(source, offset, LENGTH);
    return new InfoHash(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
  }

  /// Writes the 32 bytes to `target` from `offset` on.
  ///
  /// @throws IndexOutOfBoundsException if `target` is too short
  public void write(byte[] target, int offset) {
    ByteBuffer bytes = ByteBuffer.wrap(target, offset, LENGTH);
    bytes.putLong(word0).putLong(word1).putLong(word2).putLong(word3);
  }

  /// Computes the info_hash of a bridge CA certificate.
  ///
  /// @throws CertificateEncodingException if the certificate has no DER form
  public static InfoHash of(X509Certificate bridgeCa) throws CertificateEncodingException {
    return ofDer(bridgeCa.getEncoded());
  }

  /// Computes the info_hash of a certificate in DER, which is not parsed.
  public static InfoHash ofDer(byte[] bridgeCa) {
    try {
      return read(MessageDigest.getInstance("SHA-256").digest(bridgeCa), 0);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /// Formats it as 64 lower-case hex digits, as `beacon info-hash` prints it.
  public String toHex() {
    byte[] bytes = new byte[LENGTH];
    write(bytes, 0);
    return HexFormat.of().formatHex(bytes);
  }

  /// Parses 64 hex digits of either case.
  ///
  /// @throws IllegalArgumentException if `hex` is anything else
  public static InfoHash ofHex(String hex) {
    if (hex.length() != 2 * LENGTH) {
      throw new IllegalArgumentException("an info_hash has 64 hex digits, not " + hex.length());
    }
    return read(HexFormat.of().parseHex(hex), 0);
  }

  /// Hides the value, so that no log line or message contains it by accident. Use [#toHex] to get
  /// it (relay/CLAIMS.md, rule 5).
  @Override
  public String toString() {
    return "InfoHash[hidden]";
  }
}
