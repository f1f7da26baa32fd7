package org.beaconrelay.endpoint.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.status.BrokerAccounts.FREE_SERIES;
import static org.beaconrelay.endpoint.status.BrokerAccounts.KEPT_ABSENT;
import static org.beaconrelay.endpoint.status.BrokerAccounts.MAX_SERIES;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.status.BrokerAccounts.BrokerAccount;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.junit.jupiter.api.Test;

/// The bounds with many names.
final class BrokerAccountsTest {
  private final BrokerAccounts accounts = new BrokerAccounts();
  private Map<String, Long> scraped = Map.of();
  private long totalBytes;

  private BrokerAccount connect(String name, long bytes) {
    BrokerAccount account = accounts.hold(name);
    accounts.forgetIfDue();
    account.fromServiceBytes.addAndGet(bytes);
    totalBytes += bytes;
    return account;
  }

  private static Map<String, Long> bytesByName(List<BrokerRow> rows) {
    return rows.stream().collect(Collectors.toMap(BrokerRow::name, row -> row.counts().bytes()));
  }

  private static long sum(Map<String, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  /// The second scrape has the counts of new series too.
  private Map<String, Long> scrape() {
    scrapeOnce();
    return scrapeOnce();
  }

  /// Each series begins at 0. None may go, or go back.
  private Map<String, Long> scrapeOnce() {
    List<BrokerRow> rows = accounts.readSeries();
    assertThat(rows)
        .filteredOn(row -> !scraped.containsKey(row.name()))
        .allMatch(row -> row.counts().equals(Traffic.Counts.ZERO));
    Map<String, Long> now = bytesByName(rows);
    scraped.forEach((name, bytes) -> assertThat(now.get(name)).isGreaterThanOrEqualTo(bytes));
    assertThat(now).hasSizeLessThanOrEqualTo(MAX_SERIES + 1);
    scraped = now;
    return now;
  }

  /// Prometheus counts only what a series gains after its first sample.
  @Test
  void aNewSeriesBeginsAtZeroAndThenHasAllItsBytes() {
    connect("shop", 5);
    assertThat(scrapeOnce()).isEqualTo(Map.of("shop", 0L));
    connect("shop", 2);
    connect("batch", 9).release();
    assertThat(scrapeOnce()).isEqualTo(Map.of("shop", 7L, "batch", 0L));
    assertThat(scrapeOnce()).isEqualTo(Map.of("shop", 7L, "batch", 9L));
  }

  @Test
  void aFewBrokersHaveAllTheirBytesAndNoRest() {
    connect("shop", 5).release();
    connect("idle", 0);
    assertThat(scrape()).isEqualTo(Map.of("shop", 5L, "idle", 0L));
    connect("shop", 2);
    assertThat(scrape()).isEqualTo(Map.of("shop", 7L, "idle", 0L));
  }

  @Test
  void theBusyOneAmongFortyThousandGetsASeries() {
    for (int i = 0; i < 40_000; i++) {
      connect("b" + i, 1_000);
    }
    connect("batch", 7);
    assertThat(scrape()).hasSize(FREE_SERIES + 1).doesNotContainKey("batch");
    connect("batch", 20 << 20);
    assertThat(scrape()).containsEntry("batch", 20L << 20);
    assertThat(sum(scraped)).isEqualTo(totalBytes);
    assertThat(accounts.readAll()).hasSize(40_001);
  }

  @Test
  void aFleetThatGrowsEvenlyLeavesASeriesForAnOutlier() {
    for (long bytes = 1 << 10; bytes <= 1L << 36; bytes *= 2) {
      for (int i = 0; i < 1_000; i++) {
        connect("b" + i, bytes);
      }
      scrape();
    }
    connect("batch", 1L << 38);
    assertThat(scrape()).containsKey("batch");
  }

  @Test
  void theRestHasTheSlowestRoundTrip() {
    for (int i = 0; i < FREE_SERIES; i++) {
      connect("b" + i, 1);
    }
    connect("far", 0).tunnels.add(() -> 120);
    connect("near", 0).tunnels.add(() -> 3);
    assertThat(accounts.readSeries().getLast())
        .extracting(
            BrokerRow::name,
            BrokerRow::counts,
            BrokerRow::open,
            BrokerRow::tunnels,
            BrokerRow::roundTripMs)
        .containsExactly(Traffic.OTHER, Traffic.Counts.ZERO, 0, 2, 120L);
  }

  @Test
  void brokersThatComeAndGoTakeBoundedMemoryAndLoseNoByte() {
    SplittableRandom random = new SplittableRandom(1);
    connect("stays", 0);
    for (int i = 1; i <= 30_000; i++) {
      connect("b" + random.nextInt(10_000), 1L << random.nextInt(48)).release();
      if (i % 1_500 == 0) {
        assertThat(sum(scrape())).isEqualTo(totalBytes);
        Traffic all = new Traffic(accounts.readAll(), List.of());
        assertThat(all.brokers()).hasSizeLessThanOrEqualTo(MAX_SERIES + 2 * KEPT_ABSENT + 2);
        assertThat(sum(bytesByName(all.brokers()))).isEqualTo(totalBytes);
        assertThat(sum(bytesByName(all.busiestBrokers(10)))).isEqualTo(totalBytes);
        assertThat(all.busiestBrokers(10)).hasSize(11);
        assertThat(bytesByName(all.brokers())).containsKey("stays");
      }
    }
    assertThat(scraped).hasSize(MAX_SERIES + 1);
  }

  @Test
  void losesNoByteOfABrokerThatReturnsWhileItIsForgotten() throws Exception {
    int visits = 100_000;
    CompletableFuture<Void> eventLoop =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < visits; i++) {
                BrokerAccount account = accounts.hold("b" + i % 5_000);
                account.fromServiceBytes.incrementAndGet();
                account.release();
              }
            },
            task -> Thread.ofPlatform().start(task));
    for (int i = 0; i < 1_000 && !eventLoop.isDone(); i++) {
      accounts.forgetIfDue();
      scrape();
    }
    eventLoop.get(1, TimeUnit.MINUTES);
    assertThat(sum(scrape())).isEqualTo(visits);
  }
}
