package org.beaconrelay.testing;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;

/// The bytes that an earlier message has left in a reused buffer. A parser that reads past the end
/// of its message gets a different result with each filling.
public enum StaleBytes {
  /// Valid in most numbers, and invalid in a name.
  ZEROS(0),
  /// Valid in a name, and too large for most numbers.
  LETTERS('a');

  /// More than a length field of one byte can ask for.
  public static final int LENGTH = 256;

  private final byte value;

  StaleBytes(int value) {
    this.value = (byte) value;
  }

  /// Returns `length` stale bytes.
  public byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, value);
    return bytes;
  }

  /// Returns the first `length` bytes of `message`, followed by [#LENGTH] stale bytes.
  public byte[] behind(byte[] message, int length) {
    byte[] bytes = bytes(length + LENGTH);
    System.arraycopy(message, 0, bytes, 0, length);
    return bytes;
  }

  /// Runs a parser with each filling, and returns its outcome.
  ///
  /// @throws AssertionError if the outcomes are not equal
  public static <T> T sameOutcome(Function<StaleBytes, T> parser) {
    T first = parser.apply(ZEROS);
    T second = parser.apply(LETTERS);
    if (!Objects.equals(first, second)) {
      throw new AssertionError(
          "bytes behind the message change the outcome: %s, or %s".formatted(first, second));
    }
    return first;
  }
}
