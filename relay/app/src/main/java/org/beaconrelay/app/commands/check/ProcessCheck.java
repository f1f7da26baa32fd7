package org.beaconrelay.app.commands.check;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.admin.api.EndpointStatusJson;
import org.beaconrelay.app.admin.client.AdminClient;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// The part of `beacon check` that asks the running bridge or broker whether it is ready. That
/// process can have other options, files and rights than the check.
///
/// **Thread:** any; blocks.
///
/// @param role `bridge` or `broker`
record ProcessCheck(String role, InetSocketAddress admin) {
  /// Enough for a process that has just started, and for a health check to pass again.
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(250);

  /// @param status null unless a process of this role has sent it
  record Result(Line line, @Nullable EndpointStatusJson status) {
    static final Result NOT_TESTED =
        new Result(ProcessCheck.line(Status.SKIP, "not tested", ""), null);

    boolean hasAnswered() {
      return status != null;
    }
  }

  /// @return null if it has no admin port, or one that the kernel chooses
  static @Nullable ProcessCheck of(CheckedEndpoint config) {
    return config
        .admin()
        .filter(address -> address.getPort() != 0)
        .map(address -> new ProcessCheck(Enums.word(config.role()), address))
        .orElse(null);
  }

  /// @param timeout the timeout of the whole check
  Result run(Duration timeout) {
    long patienceNs = Math.min(PATIENCE.toNanos(), timeout.toNanos() / 2);
    long endNs = System.nanoTime() + patienceNs;
    Result late =
        noAnswer(
            "the admin port does not answer in time",
            "The %s may hang. Restart it".formatted(role));
    return CompletableFuture.supplyAsync(() -> askUntil(endNs), Thread.ofVirtual()::start)
        .completeOnTimeout(late, 2 * patienceNs, TimeUnit.NANOSECONDS)
        .join();
  }

  private Result askUntil(long endNs) {
    Result result = ask();
    while (result.line().status() == Status.FAIL
        && System.nanoTime() - endNs < 0
        && Waits.sleep(PAUSE)) {
      result = ask();
    }
    return result;
  }

  private Result ask() {
    try {
      return judge(AdminClient.status(admin));
    } catch (ConnectException _) {
      return noAnswer(
          "no %s runs at --admin".formatted(role),
          "Start it, or read its log: it may lack rights that this check has. To test only the"
              + " path, add --admin off");
    } catch (IOException e) {
      return noAnswer(
          "the admin port gives no status: " + IoProblems.text(e),
          "Check that no other program has the port of --admin, and see `beacon status`");
    }
  }

  Result judge(EndpointStatusJson status) {
    if (!status.role().equals(role)) {
      return noAnswer("the process at --admin is no " + role, "Give each its own --admin");
    }
    if (!status.ready()) {
      return new Result(
          failure("is not ready: " + String.join("; ", status.notReadyReasons())), status);
    }
    // With the options of this check, a caller would make the broker find its service.
    if (!status.notApplied().isEmpty() && !status.serviceProblems().isEmpty()) {
      return new Result(failure("refuses callers: " + status.serviceProblems().getFirst()), status);
    }
    return new Result(
        status.problems().isEmpty()
            ? line(Status.OK, "the running %s is ready".formatted(role), "")
            : line(
                Status.WARN,
                "the running %s has a problem: %s".formatted(role, status.problems().getFirst()),
                "See `beacon status`"),
        status);
  }

  private Line failure(String fault) {
    String result = "the running %s %s".formatted(role, fault);
    // Beside a bridge, the check shows no certificate itself.
    if (role.equals("bridge") && fault.contains(RejectReason.PROOF_INVALID.name())) {
      return new Line(
          PathHop.PROOF,
          "",
          Status.FAIL,
          0,
          result,
          "Unless that names another cause, compare the clocks of bridge and relay. The bridge"
              + " tries again within 90 s");
    }
    return line(
        Status.FAIL,
        result,
        "The path works with these options. If they have changed, reload the %s. If a relay has refused it, restart it"
            .formatted(role));
  }

  private static Result noAnswer(String result, String advice) {
    return new Result(line(Status.FAIL, result, advice), null);
  }

  private static Line line(Status status, String result, String advice) {
    return new Line(PathHop.PROCESS, "", status, 0, result, advice);
  }
}
