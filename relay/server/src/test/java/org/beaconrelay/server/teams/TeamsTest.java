package org.beaconrelay.server.teams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.rates.Shares;
import org.beaconrelay.server.settings.DelaySettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.TeamSettings;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TeamsTest {
  private static final TeamSettings SHOP = new TeamSettings("shop", 0, 0);

  private final Teams teams = new Teams(true);
  private final InfoHash one = InfoHashes.random();
  private final InfoHash other = InfoHashes.random();

  private void useTotal(long bytesPerSecond) {
    teams.useRates(
        new LimitSettings(10, 10, 10, 10, DelaySettings.NONE, 10, 10, 10, 0, bytesPerSecond), 0);
  }

  private Bytes takeOfShop() {
    return teams.takeDeliveredBytes().byTeam().getOrDefault("shop", Bytes.NONE);
  }

  @Test
  void withoutARateNothingIsKeptOrLimited() {
    teams.useList(Map.of(one, SHOP));

    assertThat(teams.sharesOf(teams.enter(one), 0)).isNull();
    assertThat(teams.sharesOf(teams.enter(other), 0)).isNull();
    assertThat(teams.unlistedCount()).isZero();
  }

  @Test
  void aCaWithoutFieldsIsATeamWhileItHasAPair() {
    useTotal(1024);
    Team team = teams.enter(one);
    assertThat(teams.enter(one)).isSameAs(team);

    teams.leave(one, team);
    assertThat(teams.unlistedCount()).isOne();
    teams.leave(one, team);

    assertThat(teams.unlistedCount()).isZero();
    assertThat(teams.enter(one)).isNotSameAs(teams.enter(other));
  }

  /// With a new team for each pair, it would never repay what it has overdrawn.
  @Test
  void aCaWithoutFieldsKeepsItsShareFromOnePairToTheNext() {
    useTotal(1024);
    RecentTeams recent = new RecentTeams(teams, () -> {});
    Team team = teams.enter(one);
    Shares shares = teams.sharesOf(team, 0);

    for (int pair = 0; pair < 6; pair++) {
      recent.leave(one, team);
      if (pair % 2 == 1) {
        assertThat(recent.forget()).isTrue();
      }
      assertThat(teams.sharesOf(teams.enter(one), 0)).isSameAs(shares);
    }
    recent.leave(one, team);

    assertThat(recent.forget()).isTrue();
    assertThat(recent.forget()).isFalse();
    assertThat(teams.unlistedCount()).isZero();
  }

  @Test
  void noOtherTeamIsKeptAfterItsPair() {
    teams.useList(Map.of(one, new TeamSettings("shop", 1024, 0)));
    RecentTeams recent = new RecentTeams(teams, () -> {});

    for (InfoHash hash : List.of(one, other)) {
      Team team = teams.enter(hash);
      var _ = teams.sharesOf(team, 0);
      recent.leave(hash, team);
    }

    assertThat(teams.eachStatus().toList().getFirst().pairs()).isZero();
    assertThat(recent.forget()).isFalse();
  }

  @Test
  void onlyANameMakesTwoCasOneTeam() {
    teams.useList(Map.of(one, SHOP, other, SHOP));
    assertThat(teams.enter(one)).isSameAs(teams.enter(other));

    TeamSettings capped = new TeamSettings(null, 1024, 0);
    teams.useList(Map.of(one, capped, other, capped));
    assertThat(teams.enter(one)).isNotSameAs(teams.enter(other));
    assertThat(teams.eachStatus().toList()).isEmpty();
  }

  @Test
  @ExtendWith(Seeded.class)
  void anySeriesOfListsGivesTheTeamsOfTheLast(Random random) {
    List<InfoHash> hashes = Stream.generate(InfoHashes::random).limit(5).toList();
    for (int version = 0; version < 500; version++) {
      Map<InfoHash, TeamSettings> list = new HashMap<>();
      int maxLinks = 1 + random.nextInt(2);
      for (InfoHash hash : hashes) {
        int name = random.nextInt(5);
        if (name > 0) {
          list.put(hash, new TeamSettings(name == 1 ? null : "team " + name, 0, maxLinks));
        }
      }

      teams.useList(list);

      Map<InfoHash, TeamSettings> found = new HashMap<>();
      for (TeamStatus team : teams.eachStatus().toList()) {
        assertThat(team.hashes()).isNotEmpty();
        team.hashes().forEach(hash -> assertThat(found.put(hash, team.settings())).isNull());
      }
      assertThat(hashes.stream().filter(hash -> teams.listed(hash) != null))
          .containsExactlyInAnyOrderElementsOf(list.keySet());
      Map<InfoHash, TeamSettings> named = new HashMap<>(list);
      named.values().removeIf(fields -> fields.name() == null);
      assertThat(found).isEqualTo(named);
    }
  }

  /// Otherwise each edit of the list would give all teams a new burst.
  @Test
  void aChangeOfOneLineLeavesTheSharesOfOthers() {
    useTotal(1 << 20);
    TeamSettings capped = new TeamSettings(null, 1024, 0);
    teams.useList(Map.of(one, SHOP, other, capped));
    Shares ofOne = teams.sharesOf(teams.enter(one), 0);
    Shares ofOther = teams.sharesOf(teams.enter(other), 0);

    teams.useList(Map.of(one, new TeamSettings("shop", 0, 10), other, capped));

    assertThat(teams.sharesOf(teams.enter(one), 0)).isSameAs(ofOne);
    assertThat(teams.sharesOf(teams.enter(other), 0)).isSameAs(ofOther);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLogGetsTheLastBytesOfARemovedTeamOnce(boolean isTakenMeanwhile) {
    teams.useList(Map.of(one, SHOP));
    ByteMeter meter = teams.enter(one).meter(3);
    meter.add(10, 1);

    teams.useList(Map.of());
    Bytes first = isTakenMeanwhile ? takeOfShop() : Bytes.NONE;
    meter.add(20, 2); // its shard has not reached the pair yet
    teams.forgetLeaving();

    assertThat(first.plus(takeOfShop())).isEqualTo(new Bytes(30, 3));
    assertThat(teams.takeDeliveredBytes()).isEqualTo(new DeliveredBytes(Bytes.NONE, Map.of()));
  }

  @Test
  void withoutALogNothingOfARemovedTeamIsKept() {
    Teams unlogged = new Teams(false);
    unlogged.useList(Map.of(one, SHOP));
    unlogged.enter(one).meter(0).add(10, 1);

    unlogged.useList(Map.of());
    unlogged.forgetLeaving();

    assertThat(unlogged.takeDeliveredBytes().byTeam()).isEmpty();
  }
}
