package org.beaconrelay.base.pki;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// How long certificates are valid. It does not load BouncyCastle, which would double the start
/// time of a relay.
///
/// **Thread:** any.
public final class Validity {
  /// The lifetime of a CA. A new CA has a new info_hash, and all endpoints need a new
  /// configuration. It is also the lifetime of a relay's own certificate, so longer than any
  /// process runs.
  public static final Duration AUTHORITY = Duration.ofDays(3650);

  /// The default lifetime of issued certificates, long enough for renewal by hand.
  public static final Duration LEAF = Duration.ofDays(365);

  /// Certificates are valid from this long before now, because clocks differ. A clock that is
  /// further behind should be set, and the error message says so.
  static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(30);

  private Validity() {}

  /// Checks whether a certificate is valid at a time.
  ///
  /// @return the problem, worded to follow the certificate's name; null if there is none
  public static @Nullable String fault(X509Certificate certificate, Instant now) {
    Instant notBefore = certificate.getNotBefore().toInstant();
    Instant notAfter = certificate.getNotAfter().toInstant();
    if (now.isAfter(notAfter)) {
      return "expired at %s by this host's clock"
          .formatted(notAfter.truncatedTo(ChronoUnit.SECONDS));
    }
    return now.isBefore(notBefore)
        ? "is not valid before %s by this host's clock. Check the clocks"
            .formatted(notBefore.truncatedTo(ChronoUnit.SECONDS))
        : null;
  }

  /// When Beacon has issued a certificate.
  public static Instant issued(X509Certificate certificate) {
    return certificate.getNotBefore().toInstant().plus(CLOCK_TOLERANCE);
  }

  /// For how long a certificate was issued. It leaves out the time by which Beacon dates the start
  /// back, which would outweigh a short life.
  public static Duration lifetime(X509Certificate certificate) {
    Duration whole =
        Duration.between(
            certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    return whole.compareTo(CLOCK_TOLERANCE) > 0 ? whole.minus(CLOCK_TOLERANCE) : whole;
  }

  /// When half of a certificate's life is over.
  public static Instant halfTime(X509Certificate certificate) {
    Instant issued = issued(certificate);
    Instant end = certificate.getNotAfter().toInstant();
    // Not dividedBy, which computes with BigDecimal and loads it.
    return issued.plusMillis(Duration.between(issued, end).toMillis() / 2);
  }
}
