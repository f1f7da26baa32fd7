package org.beaconrelay.app.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.log.BrokerShares.Limit;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.junit.jupiter.api.Test;

final class BrokerSharesTest {
  private static final AccessEvent.What OPENED = new AccessEvent.Opened(1, "db", null, 0);

  private final ManualClock clock = new ManualClock("2026-11-26T10:00:00Z");
  private long totalBytes = 1L << 40;

  /// Of other programs.
  private long otherBytes;

  private long logBytes;

  private BrokerShares shares(int linesPerDay) {
    return new BrokerShares(
        linesPerDay,
        100,
        () -> new DiskSpace(totalBytes, totalBytes - otherBytes - logBytes, logBytes),
        clock);
  }

  private AccessEvent event(String broker, AccessEvent.What what) {
    return new AccessEvent(clock.millis(), "0000000a", broker, AccessLogTest.CERTIFICATE, what);
  }

  /// @return how many of the lines were written
  private int write(BrokerShares shares, String broker, int lines) {
    int written = 0;
    for (int i = 0; i < lines; i++) {
      AccessEvent event = event(broker, OPENED);
      if (shares.take(event) == null) {
        shares.release(event);
        logBytes += LinkLines.MAX_BYTES;
        written++;
      }
    }
    return written;
  }

  private void pass(BrokerShares shares, Duration time) {
    clock.advance(time);
    shares.takeDue(clock.millis());
  }

  @Test
  void aBrokerGetsItsLinesBackOverADay() {
    BrokerShares shares = shares(240);
    assertThat(write(shares, "noisy", 1_000)).isEqualTo(240);
    assertThat(write(shares, "quiet", 240)).isEqualTo(240);
    pass(shares, Duration.ofHours(6));
    assertThat(write(shares, "noisy", 1_000)).isEqualTo(60);
    pass(shares, Duration.ofDays(-30));
    assertThat(write(shares, "noisy", 1_000)).isZero();
    pass(shares, Duration.ofDays(5));
    assertThat(write(shares, "noisy", 1_000)).isEqualTo(240);
  }

  @Test
  void aClockThatIsSetBackTakesNoLines() {
    BrokerShares shares = shares(240);
    assertThat(write(shares, "quiet", 40)).isEqualTo(40);
    pass(shares, Duration.ofDays(-30));
    assertThat(write(shares, "quiet", 1_000)).isEqualTo(200);
  }

  @Test
  void byDefaultNoLineIsOmittedWhileTheDiskHasRoom() {
    BrokerShares shares =
        shares(Flags.values(BridgeOptions.ALL).get(BridgeOptions.MAX_LOG_LINES_PER_BROKER));
    int linesPerHour = 2 * 100 * 3_600; // 100 connections a second
    for (int hour = 0; hour < 4; hour++) {
      assertThat(write(shares, "busy", linesPerHour)).isEqualTo(linesPerHour);
      pass(shares, Duration.ofHours(1));
    }
  }

  @Test
  void aSteadyBrokerWithManyLinesOutlastsTheOneThatFillsTheDisk() {
    totalBytes = 10_000L * LinkLines.MAX_BYTES;
    BrokerShares shares = shares(0);
    write(shares, "steady", 2_000);
    assertThat(write(shares, "noisy", 20_000)).isEqualTo(7_001);
    assertThat(write(shares, "steady", 20_000)).isEqualTo(500);
    assertThat(write(shares, "quiet", 200)).isEqualTo(200);
  }

  @Test
  void aLargeFleetDoesNotHideTheBrokerThatFillsTheDisk() {
    totalBytes = 100_000L * LinkLines.MAX_BYTES;
    BrokerShares shares = shares(0);
    write(shares, "noisy", 100_000);
    for (int i = 0; i < BrokerShares.MAX_BROKERS - 1; i++) {
      assertThat(write(shares, "pod" + i, 1)).isOne();
    }
    pass(shares, Duration.ofMinutes(1));
    assertThat(write(shares, "noisy", 1_000)).isZero();
  }

  @Test
  void oneBrokerTakesNineTenthsOfASmallDiskUntilItsLinesAreRemoved() {
    totalBytes = 1_000L * LinkLines.MAX_BYTES;
    BrokerShares shares = shares(0);
    for (int i = 0; i < 3; i++) {
      assertThat(write(shares, "noisy", 5_000)).isEqualTo(901);
      assertThat(shares.take(event("noisy", OPENED))).isEqualTo(Limit.DISK);
      logBytes = 0;
    }
  }

  @Test
  void oneBrokerTakesHalfOfWhatIsLeftOnANearlyFullDisk() {
    otherBytes = totalBytes - 999L * LinkLines.MAX_BYTES;
    BrokerShares shares = shares(0);
    assertThat(write(shares, "noisy", 5_000)).isEqualTo(500);
    assertThat(write(shares, "quiet", 200)).isEqualTo(200);
    logBytes = 0;
    assertThat(write(shares, "noisy", 5_000)).isEqualTo(500);
  }

  @Test
  void removedLinesDoNotCountAgainstABrokerWhenAnotherFillsTheDisk() {
    BrokerShares shares = shares(0);
    write(shares, "steady", 5_000);
    logBytes = 0;
    pass(shares, Duration.ofMinutes(1));
    otherBytes = totalBytes - 999L * LinkLines.MAX_BYTES;
    assertThat(write(shares, "noisy", 5_000)).isEqualTo(500);
    assertThat(write(shares, "steady", 200)).isEqualTo(200);
  }

  @Test
  void oneBrokerTakesHalfOfTheQueue() {
    BrokerShares shares = shares(0);
    for (int i = 0; i < 50; i++) {
      assertThat(shares.take(event("noisy", OPENED))).isNull();
    }
    assertThat(shares.take(event("noisy", OPENED))).isEqualTo(Limit.QUEUE);
    assertThat(write(shares, "quiet", 1_000)).isEqualTo(1_000);
    shares.release(event("noisy", OPENED));
    assertThat(shares.take(event("noisy", OPENED))).isNull();
  }

  @Test
  void addsUpOnceAMinuteHoweverManyNamesABrokerAsksFor() {
    BrokerShares shares = shares(1);
    pass(shares, Duration.ZERO);
    for (int i = 0; i < 50; i++) {
      shares.take(event("noisy", new AccessEvent.Refused("name" + i, null, "no_such_service")));
    }
    assertThat(shares.takeDue(clock.millis() + 59_999)).isEmpty();
    List<BrokerShares.Omitted> due = shares.takeDue(clock.millis() + 60_000);
    assertThat(due).singleElement().satisfies(sums -> assertThat(sums.lines).isEqualTo(49));
    assertThat(shares.held()).isZero();
  }

  @Test
  void keepsALimitedNumberOfAccountsAndForgetsIdleOnes() {
    BrokerShares shares = shares(10);
    for (int i = 0; i < BrokerShares.MAX_BROKERS; i++) {
      write(shares, "pod" + i, 1);
    }
    assertThat(write(shares, "one", 10) + write(shares, "another", 10)).isEqualTo(10);
    write(shares, "pod0", 10);
    pass(shares, Duration.ofHours(12));
    assertThat(write(shares, "one", 10) + write(shares, "another", 10)).isEqualTo(20);
    assertThat(write(shares, "pod0", 10)).isEqualTo(5);
  }
}
