package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.server.admission.LinkRefusal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RefusalSummaryTest {
  private final Map<LinkRefusal, Long> counts = new EnumMap<>(LinkRefusal.class);
  private final List<String> told = new ArrayList<>();
  private long untold;
  private long nowNs = Long.MAX_VALUE - 7;
  private final RefusalSummary summary =
      new RefusalSummary(
          refusal -> counts.getOrDefault(refusal, 0L), () -> untold, told::add, () -> nowNs);

  private void count(LinkRefusal refusal, long amount) {
    counts.merge(refusal, amount, Long::sum);
  }

  private void pass(long seconds) {
    nowNs += TimeUnit.SECONDS.toNanos(seconds);
    summary.look();
  }

  @Test
  void reportsNothingWithoutRejections() {
    pass(3600);
    pass(3600);
    summary.tellRest();
    assertThat(told).isEmpty();
  }

  @Test
  void tellsTheFirstSoonAndThenOnceAMinute() {
    pass(100);
    count(LinkRefusal.MAX_PENDING, 1);
    pass(2);
    assertThat(told).containsExactly("links rejected in 2s: 1 by max-pending");
    for (int i = 0; i < 29; i++) {
      count(LinkRefusal.MAX_PENDING, 100);
      count(LinkRefusal.MAX_LINKS, 1);
      pass(2);
    }
    assertThat(told).hasSize(1);
    count(LinkRefusal.MAX_PENDING, 100);
    pass(2);
    assertThat(told)
        .hasSize(2)
        .endsWith("links rejected in 60s: 29 by max-links, 3000 by max-pending");
    pass(600);
    assertThat(told).hasSize(2);
  }

  @Test
  void countsLinksRejectedWithoutAReply() {
    count(LinkRefusal.MAX_LINKS_PER_ADDRESS, 50);
    untold = 34;
    pass(2);
    assertThat(told)
        .containsExactly(
            "links rejected in 2s: 50 by max-links-per-address, 34 of them without a reply");
  }

  @Test
  void tellsTheRestAtTheEnd() {
    count(LinkRefusal.MAX_PENDING, 1);
    pass(2);
    count(LinkRefusal.MAX_PENDING, 2);
    pass(2);
    summary.tellRest();
    summary.tellRest();
    assertThat(told).hasSize(2).endsWith("links rejected in 2s: 2 by max-pending");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MAX_LINKS_OF_TEAM") // a field of the list
  void callsEachLimitByItsOption(LinkRefusal refusal) {
    assertThat(RelayOptions.ALL.own())
        .extracting(Option::key)
        .contains(RefusalSummary.label(refusal));
  }
}
