package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.beaconrelay.endpoint.enrol.VersionedEntries.RefusedException;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;

/// Lets the store check the tokens of brokers, and limits the failures of each invitation, because
/// the store audits every attempt.
///
/// An invitation has one login at a time. So its limit is exact, and it cannot take all connections
/// to the store.
///
/// **Thread:** any; blocks.
final class TokenChecks {
  static final int FAILURE_BURST = 60;
  static final Duration FAILURE_INTERVAL = Duration.ofSeconds(1);

  /// Leaves the store about half of the time that a tunnel for enrolment has.
  private static final Duration TURN_TIMEOUT = Duration.ofSeconds(4);

  /// The logins of one invitation.
  private static final class Attempts {
    final Lock turn = new ReentrantLock(true);
    final Allowance failures = new Allowance(FAILURE_BURST, FAILURE_INTERVAL);

    /// Why the store could not answer the last one that has failed; null if it has said no.
    @Nullable String outage;
  }

  private final Logins logins;
  private final InstantSource clock;
  private final Map<String, Attempts> byInvitation = new ConcurrentHashMap<>();

  TokenChecks(Logins logins, InstantSource clock) {
    this.logins = logins;
    this.clock = clock;
  }

  /// @param token empty if the broker has sent none
  /// @return see [Logins#logIn]
  /// @throws DeniedException unless the token passes the login of this broker
  /// @throws IOException if the store cannot say
  SortedMap<String, String> check(InvitedBroker broker, String token) throws IOException {
    Login login = broker.login();
    if (login == null) {
      throw denial(broker, "its record has lost the login. Revoke it, and invite it again");
    }
    if (token.isEmpty()) {
      throw denial(broker, "it has sent no token");
    }
    Attempts attempts = byInvitation.computeIfAbsent(broker.id(), _ -> new Attempts());
    Waits.lock(attempts.turn, TURN_TIMEOUT, "the store answers logins too slowly");
    try {
      if (!attempts.failures.delay(clock.instant()).isZero()) {
        throw attempts.outage == null
            ? DeniedException.of(broker.name(), DenyReason.TOO_MANY_LOGINS)
            : new IOException(attempts.outage);
      }
      return logIn(broker, login, token, attempts);
    } finally {
      attempts.turn.unlock();
    }
  }

  private SortedMap<String, String> logIn(
      InvitedBroker broker, Login login, String token, Attempts attempts) throws IOException {
    try {
      return logins.logIn(login, token);
    } catch (IOException e) {
      attempts.failures.take(clock.instant()); // also for an error, which a token could cause
      String why = "login %s: %s".formatted(login, e.getMessage());
      attempts.outage = e instanceof RefusedException ? null : why;
      throw attempts.outage == null ? denial(broker, why) : new IOException(why, e);
    }
  }

  private static DeniedException denial(InvitedBroker broker, String why) {
    return DeniedException.of(broker.name(), DenyReason.NO_LOGIN, why);
  }
}
