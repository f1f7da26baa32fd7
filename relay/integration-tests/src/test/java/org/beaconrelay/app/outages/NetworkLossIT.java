package org.beaconrelay.app.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.Deployment;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.RotatedLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A network that silently drops all packets for a while.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Needs(
    value = {"ip", "sysctl", "python3", "curl"},
    root = true)
@Tag("system")
final class NetworkLossIT {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
  private static final int CUT_SECONDS = 20;
  private static final Duration NOTICE_LIMIT = Duration.ofSeconds(60);

  @TempDir private Path folder;

  @Test
  void recoversWhenTheNetworkIsBack() throws Exception {
    try (Deployment deployment = Deployment.withoutBridge(folder)) {
      deployment.startBridge("store");
      assertThat(deployment.ask(REQUEST_TIMEOUT)).isEqualTo(Deployment.SECRET);
      for (String host : List.of("store", "relay", "cluster")) {
        deployment.networks().cut(host);
        deployment.assertRequestFails(Duration.ofSeconds(3));
        deployment.networks().restore(host);
        assertThat(deployment.ask(REQUEST_TIMEOUT))
            .as("after %s", host)
            .isEqualTo(Deployment.SECRET);
      }
    }
  }

  /// Keepalive sends no probe while data waits, so the relay has to notice it itself.
  @Test
  void endsTheAnswerToADeadCluster() throws Exception {
    Path log = folder.resolve("links.log");
    try (Deployment deployment =
        Deployment.withoutBridge(
            folder, "--user-timeout", "3s", "--connection-log", log.toString())) {
      deployment.startBridge("store");
      try (Deployment.LongRequest _ = deployment.startLongRequest()) {
        deployment.networks().cut("cluster");
        Patience.until(
            NOTICE_LIMIT,
            "the relay ends the link",
            () -> contains(log, "\"close_reason\":\"silent\""));
      }
    }
  }

  @Test
  void anAnswerContinuesAfterACutAndFromAnotherAddress() throws Exception {
    try (Deployment deployment = Deployment.withoutBridge(folder)) {
      deployment.startBridge("store");
      try (Deployment.LongRequest answer = deployment.startLongRequest()) {
        deployment.networks().cut("store");
        TimeUnit.SECONDS.sleep(CUT_SECONDS);
        deployment.networks().restore("store");
        answer.awaitMore(answer.received(), NOTICE_LIMIT);
        deployment.networks().readdress("store");
        long before = answer.received();
        TimeUnit.SECONDS.sleep(1); // what was on its way has arrived
        answer.awaitMore(Math.max(before, answer.received()), NOTICE_LIMIT);
        assertThat(answer.process().isAlive()).isTrue();
      }
    }
  }

  private static boolean contains(Path log, String text) {
    return RotatedLog.lines(log).stream().anyMatch(line -> line.contains(text));
  }

  private static boolean answers(Deployment deployment) {
    try {
      return deployment.ask(REQUEST_TIMEOUT).equals(Deployment.SECRET);
    } catch (AssertionError e) {
      return false; // reset
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /// To the relay, the links of a bridge on a dead host look as alive as those of the new bridge.
  @Test
  void usesTheNewBridgeInsteadOfStaleLinks() throws Exception {
    try (Deployment deployment = Deployment.withoutBridge(folder)) {
      deployment.startBridge("store");
      assertThat(deployment.ask(REQUEST_TIMEOUT)).isEqualTo(Deployment.SECRET);
      deployment.networks().cut("store"); // before the kill, so that no FIN or reset gets out
      deployment.kill(Deployment.Party.BRIDGE);
      deployment.kill(Deployment.Party.SERVICE);
      deployment.startService("spare");
      deployment.startBridge("spare");
      // The broker resets callers until it detects that the old bridge does not respond.
      Patience.until(NOTICE_LIMIT, "the new bridge answers", () -> answers(deployment));
      assertThat(deployment.serviceLog("spare")).contains("\"GET /secret HTTP/1.1\" 200");
    }
  }
}
