package org.beaconrelay.app.supervisor;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.base.threads.Failures;
import org.jspecify.annotations.Nullable;

/// The warnings before a certificate expires: 30 days, 7 days and 1 day ahead. If it is valid for
/// less than 150 days, these times shrink in proportion, so the first comes when a fifth of its
/// life is left. Issuers renew earlier: cert-manager when a third is left.
///
/// It leaves out a warning that is due at the start, because the configuration check reports it.
///
/// **Thread:** confined to one.
public final class ExpiryWarnings {
  private static final List<Duration> NOTICES =
      List.of(Duration.ofDays(30), Duration.ofDays(7), Duration.ofDays(1));

  /// Notices for a shorter life are shorter in proportion.
  private static final Duration LONG_LIFE = Duration.ofDays(150);

  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);

  private final String advice;
  private @Nullable X509Certificate known;
  private long given;

  /// @param advice the text of the warning, with the remedy; `%s` stands for the time
  ExpiryWarnings(String advice) {
    this.advice = advice;
  }

  /// Warns until the process ends.
  ///
  /// @param inUse the certificate in use that expires first; null for none
  /// @param advice the text of the warning, with the remedy; `%s` stands for the time
  public static void warnUntilExit(
      Supplier<@Nullable X509Certificate> inUse, String advice, Terminal terminal) {
    ExpiryWarnings warnings = new ExpiryWarnings(advice);
    Failures.retrying(() -> warnings.warnRegularly(inUse, terminal)).run();
  }

  private void warnRegularly(Supplier<@Nullable X509Certificate> inUse, Terminal terminal) {
    while (true) {
      X509Certificate certificate = inUse.get();
      String warning = certificate == null ? null : next(certificate, Instant.now());
      if (warning != null) {
        terminal.warn(warning);
      }
      LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
    }
  }

  /// Whether the first warning is due.
  public static boolean isDue(X509Certificate certificate, Instant now) {
    return due(certificate, now) > 0;
  }

  /// The number of warnings that are due.
  private static long due(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration life = Validity.lifetime(certificate);
    double share = Math.min(1, (double) life.toMillis() / LONG_LIFE.toMillis());
    long left = Duration.between(now, end).toMillis();
    return NOTICES.stream().filter(notice -> left < share * notice.toMillis()).count();
  }

  /// Call it regularly.
  ///
  /// @param inUse the certificate in use that expires first
  /// @return a warning, or null if none is due
  @Nullable String next(X509Certificate inUse, Instant now) {
    long due = due(inUse, now);
    boolean isDue = inUse.equals(known) && due > given;
    known = inUse;
    given = due;
    return isDue ? advice.formatted(inUse.getNotAfter().toInstant()) : null;
  }
}
