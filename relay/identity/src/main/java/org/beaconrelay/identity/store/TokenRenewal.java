package org.beaconrelay.identity.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.list.StoreOutageException;
import org.beaconrelay.machines.Backoff;
import org.jspecify.annotations.Nullable;

/// The renewal of a bridge's token for the store. It renews after a third of the lifetime, and
/// warns if the token will expire.
///
/// The store audits each request, so a token is looked up only once. It has a connection of its
/// own, so that no renewal delays the reads that bring revocations.
///
/// **Thread:** confined to one; blocks. **Owns:** a thread, from [#start] until the process ends.
final class TokenRenewal {
  /// How often it looks for a new token in the file.
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// The pause after a failure doubles up to this, or to a quarter of the time that is left.
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  /// It warns daily when less than this is left, and less than a tenth of the token's lifetime. An
  /// agent would have replaced the token by then.
  private static final Duration NOTICE = Duration.ofDays(7);

  private static final int NOTICE_SHARE = 10;
  private static final String ADVICE = "Replace it before then, best with a periodic one";

  /// The lease of a token, as the store has reported it.
  ///
  /// @param lifetime the time that a full renewal grants
  private record Lease(Instant end, Duration lifetime, boolean isRenewable) {
    static final Lease ENDLESS = new Lease(Instant.MAX, Duration.ZERO, false);
  }

  private final StoreHttp http;
  private final Credential credential;
  private final InstantSource clock;
  private final Consumer<String> warnings;

  private String token = "";

  /// Null until the token was looked up.
  private @Nullable Lease lease;

  private Instant nextRequest = Instant.MIN;
  private Instant nextWarning = Instant.MIN;
  private final Backoff backoff = new Backoff(INTERVAL, MAX_PAUSE);

  /// Why the last request has failed; empty if it has not.
  private String problem = "";

  /// Whether it has warned of a token with a limited life. It warns only once, because an agent
  /// supplies such tokens again and again.
  private boolean hasToldOfLimit;

  TokenRenewal(
      StoreHttp http, Credential credential, InstantSource clock, Consumer<String> warnings) {
    this.http = http;
    this.credential = credential;
    this.clock = clock;
    this.warnings = warnings;
  }

  void start() {
    // A virtual thread would queue behind all handshakes.
    Failures.startDaemon("beacon-store-token", this::runRegularly);
  }

  private void runRegularly() {
    do {
      run();
    } while (Waits.sleep(INTERVAL));
  }

  /// Reads the token, and renews it or warns if that is due.
  void run() {
    Instant now = clock.instant();
    try {
      String latest = credential.read();
      if (!latest.equals(token)) {
        token = latest;
        lease = null;
        nextRequest = now;
        nextWarning = now;
        backoff.afterSuccess();
      }
    } catch (IOException _) {
      return; // the next read of the list reports it
    }
    if (!now.isBefore(nextRequest)) {
      ask(now);
    }
    warnOfEnd(now);
  }

  private void ask(Instant now) {
    try {
      Lease next = lease == null ? lookUp(now) : renew(lease, now);
      lease = next;
      problem = "";
      backoff.afterSuccess();
      nextRequest =
          next.isRenewable()
              ? next.end().minus(next.lifetime().multipliedBy(2).dividedBy(3))
              : Instant.MAX;
    } catch (IOException e) {
      onFailure(e, now);
    } finally {
      http.disconnect();
    }
  }

  private Lease lookUp(Instant now) throws IOException {
    StoreAnswer answer;
    try {
      answer = send("lookup-self", null);
    } catch (RefusedException _) { // a policy can allow only the renewal
      return renew(new Lease(now, Duration.ZERO, true), now);
    }
    if (answer.text("/data/expire_time").isEmpty()) {
      return Lease.ENDLESS;
    }
    Lease found =
        new Lease(
            now.plus(seconds(answer, "/data/ttl")),
            seconds(answer, "/data/creation_ttl"),
            answer.text("/data/renewable").equals("true"));
    // The answer does not show a period that comes from a token role.
    boolean mayBePeriodic = !(answer.text("/data/period") + answer.text("/data/role")).isEmpty();
    if (!found.isRenewable()) {
      tellOfLimit("cannot be renewed, and ends at " + textOf(found.end()));
    } else if (!mayBePeriodic || seconds(answer, "/data/explicit_max_ttl").isPositive()) {
      tellOfLimit("is renewed only up to its maximum age");
    }
    return found;
  }

  /// Near the maximum age, a renewal succeeds with less time, and a further one gives no more.
  private Lease renew(Lease before, Instant now) throws IOException {
    Duration left = seconds(send("renew-self", Map.of()), "/auth/lease_duration");
    Instant end = now.plus(left);
    boolean isShorter = left.compareTo(before.lifetime()) < 0;
    if (isShorter) {
      tellOfLimit("was renewed only until %s, which can be its maximum age".formatted(textOf(end)));
    }
    boolean isAtMaxAge =
        isShorter && Duration.between(before.end(), end).abs().compareTo(INTERVAL) <= 0;
    return new Lease(end, isAtMaxAge ? before.lifetime() : left, !isAtMaxAge);
  }

  private StoreAnswer send(String operation, @Nullable Map<String, ?> body) throws IOException {
    return http.send("auth/token/" + operation, body, token)
        .requireOk("It has ended, or lacks the policy `default`");
  }

  private static Duration seconds(StoreAnswer answer, String pointer) throws IOException {
    return Duration.ofSeconds(Math.clamp(answer.number(pointer), 0, Integer.MAX_VALUE));
  }

  private void onFailure(IOException e, Instant now) {
    String why = IoProblems.text(e);
    // Also a refused client certificate, which says nothing of the token.
    boolean isOutage =
        e instanceof StoreOutageException || e.getCause() instanceof StoreOutageException;
    if (!isOutage && !why.equals(problem)) { // the reads of the list report an outage
      warn("cannot be renewed: " + why);
    }
    problem = why;
    if (lease == null && isOutage) { // its end is not known, and can be near
      backoff.afterSuccess();
    }
    Duration pause = backoff.afterFailure();
    Duration left = lease == null ? Duration.ZERO : Duration.between(now, lease.end());
    if (left.isPositive() && pause.compareTo(left.dividedBy(4)) > 0) {
      // Retry before the token expires. The backoff then continues, because a renewal may have
      // succeeded although its answer was lost.
      pause = left.dividedBy(4);
      backoff.afterSuccess();
      backoff.raiseTo(pause.multipliedBy(2));
    }
    nextRequest = now.plus(pause);
  }

  private void warnOfEnd(Instant now) {
    Lease known = lease;
    if (known == null || known.equals(Lease.ENDLESS) || now.isBefore(nextWarning)) {
      return;
    }
    Duration left = Duration.between(now, known.end());
    Duration notice = Collections.min(List.of(NOTICE, known.lifetime().dividedBy(NOTICE_SHARE)));
    if (left.isPositive() && left.compareTo(notice) < 0) {
      nextWarning = now.plus(Duration.ofDays(1));
      warn(
          "ends at %s, and revocations then no longer reach this bridge. %s"
              .formatted(
                  textOf(known.end()),
                  problem.isEmpty() ? ADVICE : "Its renewal has failed: " + problem));
    }
  }

  private void tellOfLimit(String limit) {
    if (!hasToldOfLimit) {
      hasToldOfLimit = true;
      warn(limit + ". " + ADVICE);
    }
  }

  private static String textOf(Instant end) {
    return end.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private void warn(String text) {
    warnings.accept("the token of %s %s".formatted(credential, text));
  }
}
