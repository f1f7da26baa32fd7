package org.beaconrelay.app.log;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Replaces addresses and info_hashes by pseudonyms. A value has the same pseudonym for one day
/// (UTC) and a different one on the next day.
///
/// A pseudonym is an HMAC-SHA-256 with a random key, which exists only in memory and is replaced at
/// midnight. Without the key, nobody can find the address by trying all addresses.
///
/// **Thread:** one at a time.
final class Pseudonyms {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final int PSEUDONYM_BYTES = 8;
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private Mac mac;
  private long day;

  Pseudonyms(InstantSource clock) {
    this.clock = clock;

    replaceKey(today());
  }

  /// Returns the current pseudonym of a value, 16 hex digits.
  String of(byte[] value) {
    rotateKeyDaily();
    return HexFormat.of().formatHex(mac.doFinal(value), 0, PSEUDONYM_BYTES);
  }

  /// Replaces the key if the day has changed. Call it regularly, so that the old key is forgotten
  /// even if no pseudonym is requested.
  void rotateKeyDaily() {
    long today = today();
    if (today != day) {
      replaceKey(today);
    }
  }

  private long today() {
    return Math.floorDiv(clock.millis(), DAY_MS);
  }

  private void replaceKey(long today) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    try {
      mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has HMAC-SHA-256, for keys of any length", e);
    }
    day = today;
  }
}
