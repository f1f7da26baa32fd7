package org.beaconrelay.server.rates;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.beaconrelay.server.rates.Line.Flow;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The bytes that each team and each pair gets of a [Line].
@ExtendWith(Seeded.class)
final class SharesTest {
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;
  private static final int SETTLE_MS = 3_000;
  private static final int SECONDS = 10;
  private static final int LINES = Integer.getInteger("beacon.lines", 40);

  /// The bytes per second of each group.
  private static long[] measure(Line line, List<List<Flow>> groups) {
    line.pass(SETTLE_MS);
    groups.forEach(Line::countAnew);
    line.pass(SECONDS * 1000);
    return groups.stream().mapToLong(group -> Line.readBytes(group) / SECONDS).toArray();
  }

  /// Max-min fairness: all get the same, and the bytes that one cannot use go to the others.
  private static long[] fairShares(long whole, long[] wanted) {
    long[] sorted = wanted.clone();
    Arrays.sort(sorted);
    long left = whole;
    int modest = 0;
    while (modest < sorted.length - 1 && sorted[modest] <= left / (sorted.length - modest)) {
      left -= sorted[modest++];
    }
    long most = left / (sorted.length - modest);
    return Arrays.stream(wanted).map(bytes -> Math.min(bytes, most)).toArray();
  }

  @ParameterizedTest
  @CsvSource({"2,1,20480", "2,2,20480", "2,16,64", "50,1,20480", "50,2,20480", "1000,4,102400"})
  void busyTeamsGetEqualShares(int teams, int shards, long kibPerSecond, Random random) {
    Line line = new Line(kibPerSecond * KIB, shards, 3, random);
    List<List<Flow>> flows = new ArrayList<>();
    for (int i = 0; i < teams; i++) {
      flows.add(line.busyFlows(line.team(0), i % 2 == 0 ? 1 : 6));
    }

    long[] got = measure(line, flows);

    for (long bytes : got) {
      assertThat(bytes).isCloseTo(kibPerSecond * KIB / teams, withinPercentage(4));
    }
    assertThat(Arrays.stream(got).sum()).isCloseTo(kibPerSecond * KIB, withinPercentage(2));
  }

  /// A tick then takes so long that a flow gets only about ten turns a second.
  @Test
  void aBusyShardGivesATeamWithOnePairItsShare(Random random) {
    Line line = new Line(100 * MIB, 1, 25, random);
    line.fillNs = 50_000;
    List<List<Flow>> byPairs = List.of(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < 1000; i++) {
      byPairs.get(i % 2).addAll(line.busyFlows(line.team(0), i % 2 == 0 ? 1 : 4));
    }

    for (long bytes : measure(line, byPairs)) {
      assertThat(bytes).isCloseTo(50 * MIB, withinPercentage(6));
    }
  }

  @Test
  void randomTeamsAndPairsGetTheirFairShares(Random random) {
    for (int i = 0; i < LINES; i++) {
      assertFair(random);
    }
  }

  private static void assertFair(Random random) {
    int teams = 1 + random.nextInt(12);
    long equalBytes = MIB << random.nextInt(7);
    long pairBytes = random.nextInt(3) == 0 ? equalBytes / (1 + random.nextInt(4)) : 0;
    Line line = new Line(teams * equalBytes, 1 + random.nextInt(8), random.nextInt(30), random);
    long[] wanted = new long[teams];
    List<List<Flow>> flows = new ArrayList<>();
    for (int i = 0; i < teams; i++) {
      long capBytes = random.nextBoolean() ? 0 : equalBytes * (2 + random.nextInt(20)) / 10;
      Share team = line.team(capBytes);
      List<Flow> own = new ArrayList<>();
      for (int left = 1 + random.nextInt(8); left > 0; left--) {
        own.add(line.flow(team, pairBytes).busy());
        line.pass(random.nextInt(20));
      }
      flows.add(own);
      long ofPairs = pairBytes == 0 ? Long.MAX_VALUE : pairBytes * own.size();
      wanted[i] = Math.min(capBytes == 0 ? Long.MAX_VALUE : capBytes, ofPairs);
    }

    long[] got = measure(line, flows);

    long[] fair = fairShares(teams * equalBytes, wanted);
    for (int i = 0; i < teams; i++) {
      assertThat(got[i]).as("team %d", i).isCloseTo(fair[i], withinPercentage(10));
      for (Flow flow : flows.get(i)) {
        assertThat(flow.readBytes / SECONDS)
            .as("a pair of team %d", i)
            .isCloseTo(got[i] / flows.get(i).size(), withinPercentage(15));
      }
    }
  }

  /// They seldom wait for their team, so they do not count as backlogged, and the quanta are too
  /// large. If each is a team of its own, a pair that finds no room has to hold the relay's round
  /// too.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pairsJustBelowTheirOwnRateGetEqualShares(boolean isEachATeam) {
    for (int seed = 0; seed < 200; seed++) {
      Line line = new Line(isEachATeam ? 5 * MIB : 0, 1 + seed % 4, 25, new Random(seed));
      Share common = line.team(5 * MIB);
      List<List<Flow>> flows = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        Share team = isEachATeam ? line.team(0) : common;
        flows.add(List.of(line.flow(team, MIB * (105 + seed % 15) / 100).busy()));
        line.pass(seed % 7);
      }

      for (long bytes : measure(line, flows)) {
        assertThat(bytes).isCloseTo(MIB, withinPercentage(5));
      }
    }
  }

  /// If they counted as backlogged at the relay, the team without a cap would get tiny quanta.
  @Test
  void teamsAtTheirCapsLeaveTheRestToAnother(Random random) {
    Line line = new Line(20 * MIB, 2, 3, random);
    for (int i = 0; i < 50; i++) {
      line.busyFlows(line.team(16 * KIB), 1);
    }

    long[] got = measure(line, List.of(line.busyFlows(line.team(0), 1)));

    assertThat(got[0]).isCloseTo(20 * MIB - 50 * 16 * KIB, withinPercentage(3));
  }

  /// The relay's rate holds them back, so they count as backlogged there although they have caps.
  @Test
  void teamsBelowTheirCapsGetEqualSharesWithLateTicks(Random random) {
    Line line = new Line(50 * MIB, 2, 50, random);
    List<List<Flow>> flows = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      flows.add(line.busyFlows(line.team(MIB * 3 / 2), 1 + i % 3));
      line.pass(random.nextInt(7));
    }

    for (long bytes : measure(line, flows)) {
      assertThat(bytes).isCloseTo(MIB, withinPercentage(4));
    }
  }

  @ParameterizedTest
  @CsvSource({"0,1", "1024,1", "102400,1", "0,6144", "102400,6144"})
  void aCapHoldsOverAllPairsAndShards(long totalKib, long capKib, Random random) {
    Line line = new Line(totalKib * KIB, 4, 3, random);

    long[] got = measure(line, List.of(line.busyFlows(line.team(capKib * KIB), 8)));

    assertThat(got[0]).isCloseTo(capKib * KIB, withinPercentage(3));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50, 1000})
  void aMessageDoesNotWaitBesideBulk(int teams, Random random) {
    Line line = new Line(20 * MIB, 2, 3, random);
    Share busy = line.team(0);
    Share capped = line.team(16 * KIB);
    List<Flow> talkers =
        List.of(line.flow(line.team(0), 0), line.flow(busy, 0), line.flow(capped, 0));
    line.busyFlows(busy, 2);
    line.busyFlows(capped, 2);
    for (int i = 1; i < teams; i++) {
      line.busyFlows(line.team(0), 2);
    }
    line.pass(SETTLE_MS);

    for (int i = 0; i < 500; i++) {
      talkers.forEach(talker -> talker.send(50));
      line.pass(17);
    }

    assertThat(talkers).allSatisfy(talker -> assertThat(talker.waits).isZero());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyMessagesGetOnlyTheShareOfTheirTeam(boolean isEachPairNew, Random random) {
    Line line = new Line(2 * MIB, 2, 3, random);
    List<Flow> bulk = line.busyFlows(line.team(0), 1);
    Share team = line.team(0);
    List<Flow> talkers = new ArrayList<>();
    for (int ms = 0; ms < SECONDS * 1000; ms++) {
      if (isEachPairNew || talkers.size() < 500) {
        talkers.add(line.flow(team, 0));
      }
      talkers.get(ms % talkers.size()).send(2000);
      line.pass(1);
    }

    assertThat(Line.readBytes(talkers)).isCloseTo(SECONDS * MIB, withinPercentage(5));
    assertThat(Line.readBytes(bulk)).isCloseTo(SECONDS * MIB, withinPercentage(5));
  }

  /// Each of two clients opens a pair for one message, and the next as soon as that has passed.
  @ParameterizedTest
  @CsvSource({"64,4", "1024,4", "1024,16"})
  void pairsThatComeAndGoCannotStarveOneThatStays(long rateKib, long messageKib, Random random) {
    Line line = new Line(0, 2, 3, random);
    Share team = line.team(rateKib * KIB);
    Flow stays = line.flow(team, 0).busy();
    Flow[] clients = new Flow[2];

    for (int ms = 0; ms < SECONDS * 1000; ms++) {
      for (int i = 0; i < clients.length; i++) {
        if (clients[i] == null || clients[i].readBytes == messageKib * KIB) {
          clients[i] = line.flow(team, 0);
          clients[i].send(messageKib * KIB);
        }
      }
      line.pass(1);
    }

    assertThat(stays.readBytes / SECONDS).isGreaterThan(rateKib * KIB / 32);
  }

  @ParameterizedTest
  @CsvSource({"64,2", "64,50", "1024,50", "20480,500"})
  void theFirstMessageOfAPairDoesNotWaitBesideBulk(long rateKib, int bulkFlows, Random random) {
    Line line = new Line(0, 2, 3, random);
    Share team = line.team(rateKib * KIB);
    line.busyFlows(team, bulkFlows);
    line.pass(SETTLE_MS);

    for (int i = 0; i < 200; i++) {
      Flow flow = line.flow(team, 0);
      flow.send(1000);
      assertThat(flow.waits).isZero();
      line.pass(173);
    }
  }

  /// Each download uses its initial credit, and then waits for rounds. If that credit still
  /// counted, none would be left for the pairs with a message.
  @Test
  void theFirstMessageOfAPairDoesNotWaitBesideShortDownloads(Random random) {
    Line line = new Line(0, 2, 3, random);
    Share team = line.team(MIB);
    line.busyFlows(team, 1);
    line.pass(SETTLE_MS);
    int waits = 0;

    for (int i = 0; i < 500; i++) {
      line.flow(team, 0).send(20 * KIB);
      line.pass(10);
      Flow talker = line.flow(team, 0);
      talker.send(100);
      waits += talker.waits;
      line.pass(10);
    }

    assertThat(waits).isLessThan(25);
  }

  @Test
  void aLoadBelowTheRateNeverWaits(Random random) {
    Line line = new Line(100 * MIB, 2, 3, random);
    List<Flow> flows = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      flows.add(line.flow(line.team(i % 2 == 0 ? 0 : 20 * MIB), 0));
    }

    for (int i = 0; i < 5000; i++) {
      flows.get(random.nextInt(flows.size())).send(random.nextLong(100 * KIB));
      line.pass(1);
    }

    assertThat(flows).allSatisfy(flow -> assertThat(flow.waits).isZero());
  }

  /// Neither the teams that had paused nor the one that had the line for itself get less or more.
  @Test
  void teamsThatBeginAtOnceGetTheirSharesWithinASecond(Random random) {
    Line line = new Line(20 * MIB, 2, 3, random);
    List<Flow> flows = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      flows.add(line.flow(line.team(0), 0));
    }
    flows.getFirst().busy();
    line.pass(60_000);
    flows.subList(1, flows.size()).forEach(Flow::busy);
    line.pass(500);
    Line.countAnew(flows);

    line.pass(1000);

    for (Flow flow : flows) {
      assertThat(flow.readBytes).isCloseTo(20 * MIB / 50, withinPercentage(10));
    }
  }

  /// Most of them find no room at first, and wait. If their pause then earned them the deficit of a
  /// backlogged team, each turn would take four times as long.
  @Test
  void teamsThatBeginAfterAPauseAllReadWithinASecond(Random random) {
    Line line = new Line(20 * MIB, 2, 3, random);
    List<Flow> paused = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      paused.add(line.flow(line.team(0), 0));
    }
    line.busyFlows(line.team(0), 1);
    line.pass(SETTLE_MS);

    paused.forEach(Flow::busy);
    line.pass(1000);

    assertThat(paused.stream().filter(flow -> flow.readBytes == 0).count()).isZero();
  }

  /// Each grant is a second's share, so all teams are in debt at once. Small quanta would leave the
  /// line idle until they have repaid it.
  @Test
  void manyTeamsInDebtUseTheWholeRate(Random random) {
    Line line = new Line(1000L * Throttle.GRANT_BYTES, 2, 3, random);
    List<Flow> flows = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      flows.addAll(line.busyFlows(line.team(0), 1));
    }

    long[] got = measure(line, List.of(flows));

    assertThat(got[0]).isCloseTo(1000L * Throttle.GRANT_BYTES, withinPercentage(3));
  }

  @Test
  void manyFlowsUseTheWholeRateInFewFills(Random random) {
    Line line = new Line(MIB, 2, 3, random);
    List<Flow> flows = line.busyFlows(line.team(0), 500);
    line.pass(SECONDS * 1000);
    long fillsBefore = line.fills;

    long[] got = measure(line, List.of(flows));

    assertThat(got[0]).isCloseTo(MIB, withinPercentage(5));
    assertThat(line.fills - fillsBefore).isLessThan((SECONDS + 4) * MIB / Throttle.GRANT_BYTES);
  }

  @Test
  void aBurstIsAnEighthOfASecond(Random random) {
    Line line = new Line(80 * MIB, 2, 0, random);
    List<Flow> flows = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      flows.add(line.flow(line.team(0), 0));
    }
    line.pass(60_000);

    flows.getFirst().busy();
    flows.get(1).busy();
    assertThat(Line.readBytes(flows)).isLessThanOrEqualTo(10 * MIB + DeficitCounter.MESSAGE_BYTES);

    flows.forEach(flow -> flow.send(MIB)); // each can use the reserve once
    assertThat(Line.readBytes(flows)).isLessThanOrEqualTo(16 * MIB + DeficitCounter.MESSAGE_BYTES);
  }

  @Test
  void theSameLimitsKeepTheirDebt() {
    Shares total = requireNonNull(Shares.of(null, null, MIB, 0));
    Shares team = requireNonNull(Shares.of(null, total, 0, 0));
    Throttle flow = Throttle.of(null, team.toBroker(), KIB, 0);

    assertThat(Shares.of(team, total, 0, 1)).isSameAs(team);
    assertThat(Shares.of(team, total, KIB, 1)).isNotSameAs(team);
    assertThat(Shares.of(team, Shares.of(null, null, MIB, 0), 0, 1)).isNotSameAs(team);
    assertThat(Shares.of(team, null, 0, 1)).isNull();
    assertThat(Throttle.of(flow, team.toBroker(), KIB, 1)).isSameAs(flow);
    assertThat(Throttle.of(flow, team.toBroker(), 0, 1)).isNotSameAs(flow);
    assertThat(Throttle.of(flow, null, KIB, 1)).isNotSameAs(flow);
    assertThat(Throttle.of(flow, null, 0, 1)).isNull();
  }
}
