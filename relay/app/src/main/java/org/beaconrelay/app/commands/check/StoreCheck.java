package org.beaconrelay.app.commands.check;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.app.admin.client.AdminClient;
import org.beaconrelay.app.admin.metrics.PartMetrics;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.list.StoreOutageException;
import org.beaconrelay.identity.list.StoreSetup;
import org.beaconrelay.identity.list.StoreUpgrade;
import org.beaconrelay.identity.list.StoredIdentity;
import org.beaconrelay.identity.list.VersionedEntries;
import org.jspecify.annotations.Nullable;

/// The part of `beacon check` that tests whether revocations reach a bridge with a secret store. It
/// reads the list with the bridge's login, and asks the running bridge for the age of its own.
///
/// **Thread:** any.
///
/// @param admin the bridge's admin port; null if it has none
record StoreCheck(VersionedEntries store, @Nullable InetSocketAddress admin) {
  private static final Pattern AGE =
      Pattern.compile("^" + PartMetrics.LIST_AGE + " (\\d+\\.\\d+(E\\d+)?)$", Pattern.MULTILINE);

  /// Begins both tests on threads of their own.
  ///
  /// @return completes within `atMost`
  CompletableFuture<Section> start(Duration atMost) {
    Supplier<Line> age =
        () ->
            admin == null || admin.getPort() == 0
                ? age(Status.SKIP, "With the bridge's --admin, the running bridge is asked too", "")
                : age(admin);
    return start(PathHop.STORE, this::read, atMost)
        .thenCombine(
            start(PathHop.LIST_AGE, age, atMost),
            (first, second) -> new Section("list of brokers", List.of(first, second)));
  }

  private static CompletableFuture<Line> start(PathHop hop, Supplier<Line> test, Duration atMost) {
    Line late = new Line(hop, "", Status.FAIL, atMost.toMillis(), "no answer within --timeout", "");
    return CompletableFuture.supplyAsync(test, Thread.ofVirtual()::start)
        .completeOnTimeout(late, atMost.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Tries again after an outage, because the first request also loads classes, which can take
  /// longer than its timeout on a busy host. A refusal is final.
  private Line read() {
    long begunNs = System.nanoTime();
    try {
      try {
        return readList(begunNs);
      } catch (StoreOutageException e) {
        Line second = readList(begunNs);
        return second.status() != Status.OK
            ? second
            : line(
                Status.WARN,
                begunNs,
                "%s, but the first try has failed: %s"
                    .formatted(second.result(), IoProblems.text(e)),
                "If this happens again, look at the load and the log of the store");
      }
    } catch (IOException e) {
      return line(
          Status.FAIL,
          begunNs,
          IoProblems.text(e),
          "Check that the store is unsealed, and that it accepts the bridge's token or login. Until"
              + " then, a bridge cannot start, and one that runs learns of no revocation. It needs"
              + " no restart");
    }
  }

  private Line readList(long begunNs) throws IOException {
    String result = "read the list, with %d brokers".formatted(StoredIdentity.countBrokers(store));
    if (!StoreSetup.hasFormat1(store)) {
      return line(Status.OK, begunNs, result, "");
    }
    result += ". It has format 1";
    String advice =
        "A bridge of this version starts only if it can upgrade the list. Run `beacon store"
            + " upgrade` with a token that may create entries";
    try {
      String lacked = StoreUpgrade.lackedRight(store);
      return lacked == null
          ? line(Status.OK, begunNs, result + ", which the next start upgrades", "")
          : line(
              Status.FAIL, begunNs, result + ", and the bridge lacks the right " + lacked, advice);
    } catch (RefusedException e) {
      return line(
          Status.WARN,
          begunNs,
          result + ", and the bridge's rights are unknown: " + IoProblems.text(e),
          advice);
    }
  }

  private static Line line(Status status, long begunNs, String result, String advice) {
    long tookMs = Duration.ofNanos(System.nanoTime() - begunNs).toMillis();
    return new Line(PathHop.STORE, "", status, tookMs, result, advice);
  }

  private static Line age(InetSocketAddress admin) {
    Matcher metric;
    try {
      metric = AGE.matcher(AdminClient.read(admin, "/metrics"));
    } catch (ConnectException _) {
      return age(Status.SKIP, "No bridge runs at --admin", "");
    } catch (IOException e) {
      return age(Status.WARN, "the admin port: " + IoProblems.text(e), "See `beacon status`");
    }
    if (!metric.find()) {
      return age(
          Status.WARN, "the process at --admin has no list of brokers", "Restart the bridge");
    }
    double ageS = Double.parseDouble(metric.group(1));
    String result = "the running bridge has read it %.0f s ago".formatted(ageS);
    return ageS <= BridgeIdentity.REVOCATION_TIME.toSeconds()
        ? age(Status.OK, result, "")
        : age(
            Status.FAIL, result, "Later revocations do not apply there. `beacon status` says why");
  }

  private static Line age(Status status, String result, String advice) {
    return new Line(PathHop.LIST_AGE, "", status, 0, result, advice);
  }
}
