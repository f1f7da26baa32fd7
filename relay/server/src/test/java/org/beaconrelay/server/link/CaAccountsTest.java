package org.beaconrelay.server.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.server.link.CaAccounts.MAX_UNUSED;

import java.util.List;
import org.junit.jupiter.api.Test;

final class CaAccountsTest {
  private static final long SECOND_NS = 1_000_000_000;

  private int reminders;
  private final CaAccounts accounts = new CaAccounts(() -> reminders++);

  private List<CaTraffic> at(int second) {
    return accounts.read(0, Integer.MAX_VALUE, second * SECOND_NS);
  }

  private void shortPair(long pseudonym, int second) {
    CaAccount account = accounts.enter(pseudonym);
    account.add(30, 6, second * SECOND_NS);
    accounts.leave(account, second * SECOND_NS);
  }

  @Test
  void showsASteadyRateExactlyAtAnyMoment() {
    CaAccount account = accounts.enter(7);
    for (int second = 0; second < 9; second++) {
      account.add(1000, 10, second * SECOND_NS);
      if (second > 0) {
        assertThat(at(second + 1)).containsExactly(new CaTraffic(7, 1, 1000, 10));
      }
    }
    assertThat(at(12)).containsExactly(new CaTraffic(7, 1, 0, 0));
  }

  @Test
  void dropsOldBytesWithoutAReadingInBetween() {
    accounts.enter(7).add(1000, 10, 0);
    assertThat(at(4)).containsExactly(new CaTraffic(7, 1, 0, 0));
  }

  @Test
  void keepsBytesThatComeWithAnOlderTime() {
    CaAccount account = accounts.enter(7);
    account.add(100, 0, 2 * SECOND_NS);
    account.add(100, 0, 2 * SECOND_NS - 1);
    assertThat(at(4)).containsExactly(new CaTraffic(7, 1, 100, 0));
  }

  @Test
  void countsClosedPairsUntilTheirRateIsZero() {
    for (int i = 0; i < 100; i++) {
      shortPair(7, 0);
    }
    assertThat(reminders).isPositive();
    assertThat(accounts.forget(3 * SECOND_NS)).isTrue();
    assertThat(at(3)).containsExactly(new CaTraffic(7, 0, 1000, 200));
    assertThat(accounts.forget(4 * SECOND_NS)).isFalse();
    assertThat(at(4)).isEmpty();
  }

  @Test
  void forgetsAQuietPairAtOnce() {
    accounts.leave(accounts.enter(7), 0);
    assertThat(at(0)).isEmpty();
    assertThat(reminders).isZero();
  }

  @Test
  void keepsAnAccountThatHasAPairAgain() {
    shortPair(7, 0);
    accounts.enter(7);
    assertThat(accounts.forget(9 * SECOND_NS)).isFalse();
    assertThat(at(9)).containsExactly(new CaTraffic(7, 1, 0, 0));
  }

  @Test
  void boundsAFloodOfClosedPairsAndLosesNoByte() {
    int flood = 3 * MAX_UNUSED;
    for (int i = 1; i <= flood; i++) {
      shortPair(i, i <= MAX_UNUSED ? 1 : 2);
      shortPair(0, 2);
    }
    List<CaTraffic> rows = accounts.read(CaTraffic.SEVERAL, Integer.MAX_VALUE, 3 * SECOND_NS);
    assertThat(rows).hasSize(1 + MAX_UNUSED).contains(new CaTraffic(0, 0, 10 * flood, 2 * flood));
    assertThat(rows.stream().reduce(CaTraffic.NONE, CaTraffic::plus))
        .isEqualTo(new CaTraffic(CaTraffic.SEVERAL, 0, 20 * flood, 4 * flood));
  }

  @Test
  void readsInBatches() {
    List.of(9L, 3L, 7L, 5L).forEach(accounts::enter);
    assertThat(accounts.read(CaTraffic.SEVERAL, 2, 0))
        .extracting(CaTraffic::pseudonym)
        .containsExactly(CaTraffic.SEVERAL, 3L);
    assertThat(accounts.read(4, 2, 0)).extracting(CaTraffic::pseudonym).containsExactly(5L, 7L);
  }
}
