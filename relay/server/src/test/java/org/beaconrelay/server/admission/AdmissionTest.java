package org.beaconrelay.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.testing.Seeded;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(Seeded.class)
final class AdmissionTest {
  private static final int OFF = Integer.MAX_VALUE;
  private static final long SECOND_NS = 1_000_000_000L;
  private static final Set<LinkRefusal> TOO_FAST =
      Set.of(LinkRefusal.MAX_PENDING_PER_ADDRESS, LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
  private static final long ONE = 17;
  private static final long OTHER = 4711;

  private Admission admission = new Admission(OFF, new SourceLimits(OFF, OFF, OFF, 0, TOO_FAST));
  private long nowNs = Long.MAX_VALUE - 3;

  private @Nullable LinkRefusal enter(LimitedLink link, long source) {
    return admission.enter(link, source, nowNs);
  }

  private LimitedLink enters(long source) {
    LimitedLink link = new LimitedLink();
    assertThat(enter(link, source)).isNull();
    return link;
  }

  private @Nullable LinkRefusal refusal(long source) {
    LimitedLink link = new LimitedLink();
    LinkRefusal refusal = enter(link, source);
    leave(link);
    return refusal;
  }

  private void leave(LimitedLink link) {
    boolean _ = admission.leave(link, nowNs);
  }

  @Test
  void aLowerLimitHoldsOnlyForBridgeLinksThatArePairedLater() {
    admission.use(new SourceLimits(OFF, 1, OFF, 0, TOO_FAST), nowNs);
    enters(ONE);

    assertThat(admission.countAgain(new LimitedLink(), ONE, nowNs - 1, nowNs + 2)).isNull();
    assertThat(admission.countAgain(new LimitedLink(), ONE, nowNs + 1, nowNs + 2))
        .isEqualTo(LinkRefusal.MAX_LINKS_PER_ADDRESS);
  }

  @Test
  void refillsAtANewAnnounceRate() {
    admission.use(new SourceLimits(OFF, OFF, 1, 0, TOO_FAST), nowNs);
    enters(ONE);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
    admission.use(new SourceLimits(OFF, OFF, 1000, 0, TOO_FAST), nowNs);
    nowNs += SECOND_NS / 1000;
    enters(ONE);
  }

  @Test
  void delaysBoundedNumbersOfLinksInAllAndOfOneSource() {
    admission = new Admission(OFF, new SourceLimits(OFF, OFF, OFF, 4, TOO_FAST));
    LinkRefusal tooFast = LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS;
    LimitedLink first = new LimitedLink();
    assertThat(admission.delay(first, tooFast, 1, 0)).isTrue();
    assertThat(admission.delay(new LimitedLink(), tooFast, 1, 0)).isTrue();
    assertThat(admission.delay(new LimitedLink(), tooFast, 1, 0)).isFalse();
    assertThat(admission.delay(new LimitedLink(), LinkRefusal.MAX_PENDING, 2, 0)).isFalse();
    assertThat(admission.delay(first, LinkRefusal.MAX_PENDING, 1, 0)).isTrue();
    assertThat(admission.delay(new LimitedLink(), tooFast, 2, 0)).isTrue();
    assertThat(admission.delay(new LimitedLink(), tooFast, 3, 0)).isTrue();
    assertThat(admission.delay(new LimitedLink(), tooFast, 4, 0)).isFalse();
    admission.leave(first, 0);
    assertThat(admission.delay(new LimitedLink(), tooFast, 1, 0)).isTrue();
  }

  @Test
  void oneLimitCanDelayWhileTheOtherRejects() {
    admission =
        new Admission(
            OFF, new SourceLimits(1, OFF, 1, 4, Set.of(LinkRefusal.MAX_PENDING_PER_ADDRESS)));
    LinkRefusal overRate = LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS;
    LimitedLink delayed = new LimitedLink();
    assertThat(admission.delay(new LimitedLink(), overRate, ONE, nowNs)).isFalse();
    assertThat(admission.delay(delayed, LinkRefusal.MAX_PENDING_PER_ADDRESS, ONE, nowNs)).isTrue();
    assertThat(admission.delay(delayed, overRate, ONE, nowNs)).isFalse();
  }

  @Test
  void aDelayedLinkKeepsItsPlaceWhileItTriesAgain() {
    admission = new Admission(OFF, new SourceLimits(1, 2, OFF, 1, TOO_FAST));
    LinkRefusal tooFast = LinkRefusal.MAX_PENDING_PER_ADDRESS;
    LimitedLink slow = enters(ONE);
    LimitedLink delayed = new LimitedLink();
    assertThat(admission.delay(delayed, tooFast, ONE, nowNs)).isTrue();

    assertThat(enter(delayed, ONE)).isEqualTo(tooFast);
    assertThat(admission.delay(new LimitedLink(), tooFast, OTHER, nowNs))
        .as("on another shard meanwhile")
        .isFalse();
    assertThat(admission.delay(delayed, tooFast, ONE, nowNs)).isTrue();

    admission.endPending(slow);
    assertThat(enter(delayed, ONE)).as("the last link of its source").isNull();
    assertThat(admission.mostLinksOfOneSource()).isEqualTo(2);
    assertThat(admission.delay(new LimitedLink(), tooFast, OTHER, nowNs)).isTrue();
  }

  @Test
  void aDelayedLinkThatIsRejectedLeavesTheAccountOfItsSource() {
    admission = new Admission(OFF, new SourceLimits(1, OFF, OFF, 1, TOO_FAST));
    LinkRefusal tooFast = LinkRefusal.MAX_PENDING_PER_ADDRESS;
    enters(ONE);
    LimitedLink delayed = new LimitedLink();
    assertThat(admission.delay(delayed, tooFast, ONE, nowNs)).isTrue();

    assertThat(admission.admitForRejection(delayed, ONE, nowNs)).isTrue();
    assertThat(admission.mostLinksOfOneSource()).isOne();
    assertThat(admission.delay(new LimitedLink(), tooFast, OTHER, nowNs)).isTrue();
    leave(delayed);
    assertThat(refusal(ONE)).isEqualTo(tooFast);
  }

  @Test
  void knowsTheMostLinksOfOneSource(Random random) {
    List<List<LimitedLink>> sources =
        Stream.<List<LimitedLink>>generate(ArrayList::new).limit(4).toList();
    for (int step = 0; step < 2_000; step++) {
      int source = random.nextInt(sources.size());
      List<LimitedLink> links = sources.get(source);
      if (links.isEmpty() || random.nextInt(2_000) > step) {
        links.add(enters(source));
      } else {
        leave(links.removeLast());
      }
      assertThat(admission.mostLinksOfOneSource())
          .isEqualTo(sources.stream().mapToInt(List::size).max().orElseThrow());
    }
  }

  @Test
  void aPairedBridgeLinkGivesBackItsPlaceAndOneToken() {
    admission = new Admission(OFF, new SourceLimits(OFF, 3, 2, 0, TOO_FAST));
    for (int i = 0; i < 10; i++) {
      LimitedLink bridge = enters(ONE);
      boolean _ = admission.release(bridge, 0, nowNs);
      leave(bridge);
    }
    List<LimitedLink> waiting = List.of(enters(ONE), enters(ONE));
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);

    nowNs += SECOND_NS - 1;
    for (LimitedLink bridge : waiting) {
      boolean _ = admission.release(bridge, SECOND_NS - 1, nowNs);
    }
    enters(ONE);
    enters(ONE);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
    assertThat(admission.mostLinksOfOneSource()).isEqualTo(2);
  }

  @Test
  void waitingLinksDoNotHoardTokens() {
    admission = new Admission(OFF, new SourceLimits(OFF, OFF, 1, 0, TOO_FAST));
    LimitedLink bridge = enters(ONE);
    nowNs += SECOND_NS;
    enters(ONE);
    boolean _ = admission.release(bridge, SECOND_NS, nowNs);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
  }

  @Test
  void limitsPendingLinksOfASource() {
    admission = new Admission(OFF, new SourceLimits(2, OFF, OFF, 0, TOO_FAST));
    LimitedLink first = enters(ONE);
    LimitedLink second = enters(ONE);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.MAX_PENDING_PER_ADDRESS);
    assertThat(refusal(OTHER)).isNull();

    admission.endPending(first);
    LimitedLink third = enters(ONE);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.MAX_PENDING_PER_ADDRESS);
    leave(second); // without having announced
    leave(first);
    enters(ONE);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.MAX_PENDING_PER_ADDRESS);
    assertThat(admission.pendingCount()).isEqualTo(2);
    leave(third);
    assertThat(refusal(ONE)).isNull();
  }

  @Test
  void limitsPendingLinksOfAllSources() {
    admission = new Admission(2, new SourceLimits(OFF, OFF, OFF, 0, TOO_FAST));
    LimitedLink first = enters(ONE);
    enters(OTHER);
    assertThat(refusal(3)).isEqualTo(LinkRefusal.MAX_PENDING);
    admission.endPending(first);
    assertThat(refusal(3)).isNull();
  }

  @Test
  void limitsLinksOfASource() {
    admission = new Admission(OFF, new SourceLimits(OFF, 2, OFF, 0, TOO_FAST));
    LimitedLink first = enters(ONE);
    LimitedLink second = enters(ONE);
    admission.endPending(first);
    admission.endPending(second);
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.MAX_LINKS_PER_ADDRESS);
    assertThat(refusal(OTHER)).isNull();
    leave(second);
    assertThat(refusal(ONE)).isNull();
  }

  @Test
  void limitsTheRateOfASource() {
    admission = new Admission(OFF, new SourceLimits(OFF, OFF, 10, 0, TOO_FAST));
    for (int i = 0; i < 10; i++) {
      assertThat(refusal(ONE)).isNull(); // closed links count, too
    }
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
    assertThat(refusal(OTHER)).isNull();
    nowNs += SECOND_NS / 10;
    assertThat(refusal(ONE)).isNull();
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
  }

  @Test
  void usesNoTokenForARefusedLink() {
    admission = new Admission(OFF, new SourceLimits(OFF, 1, 10, 0, TOO_FAST));
    LimitedLink only = enters(ONE);
    for (int i = 0; i < 100; i++) {
      assertThat(refusal(ONE)).isEqualTo(LinkRefusal.MAX_LINKS_PER_ADDRESS);
    }
    leave(only);
    assertThat(refusal(ONE)).isNull();
  }

  @Test
  void admitsSomeRefusedLinksForRejection() {
    LimitedLink rejected = new LimitedLink();
    for (int i = 0; i < Admission.NOTICES_PER_SECOND; i++) {
      assertThat(admission.admitForRejection(rejected, ONE, nowNs)).isTrue();
      leave(rejected);
    }
    assertThat(admission.admitForRejection(rejected, ONE, nowNs)).isFalse();
    assertThat(admission.admitForRejection(rejected, OTHER, nowNs)).isTrue();
    leave(rejected);
    nowNs += SECOND_NS;
    assertThat(admission.admitForRejection(rejected, ONE, nowNs)).isTrue();
    assertThat(admission.pendingCount()).isOne();
    leave(rejected);
    assertThat(admission.pendingCount()).isZero();
  }

  @Test
  void admitsNoRefusedLinkAtThePendingLimit() {
    admission = new Admission(1, new SourceLimits(OFF, OFF, OFF, 0, TOO_FAST));
    enters(ONE);
    assertThat(admission.admitForRejection(new LimitedLink(), OTHER, nowNs)).isFalse();
  }

  @Test
  void countsALinkOnceHoweverOftenItLeaves() {
    LimitedLink link = enters(ONE);
    enters(ONE);
    leave(link);
    leave(link);
    admission.endPending(link);
    assertThat(admission.pendingCount()).isOne();
    assertThat(admission.sourceCount()).isOne();
  }

  // ---- accounts

  @Test
  void removesTheAccountAfterTheLastLink() {
    LimitedLink first = enters(ONE);
    LimitedLink second = enters(ONE);
    leave(first);
    assertThat(admission.sourceCount()).isOne();
    assertThat(admission.leave(second, nowNs)).isFalse();
    assertThat(admission.sourceCount()).isZero();
  }

  @Test
  void keepsTokenBucketsForASecond() {
    admission = new Admission(OFF, new SourceLimits(OFF, OFF, 10, 0, TOO_FAST));
    for (int i = 0; i < 9; i++) {
      leave(enters(ONE));
    }
    assertThat(admission.leave(enters(ONE), nowNs)).isTrue();
    nowNs += SECOND_NS - 1;
    assertThat(admission.forget(nowNs)).isTrue();
    assertThat(admission.sourceCount()).isOne();
    nowNs++;
    assertThat(admission.forget(nowNs)).isFalse();
    assertThat(admission.sourceCount()).isZero();
  }

  @Test
  void keepsTheAccountOfAReturningSource() {
    admission = new Admission(OFF, new SourceLimits(OFF, 1, 10, 0, TOO_FAST));
    leave(enters(ONE));
    LimitedLink again = enters(ONE);
    nowNs += SECOND_NS;
    assertThat(admission.forget(nowNs)).isFalse();
    assertThat(admission.sourceCount()).isOne();
    assertThat(refusal(ONE)).isEqualTo(LinkRefusal.MAX_LINKS_PER_ADDRESS);
    leave(again);
  }

  @Test
  void limitsAccountsDuringAFlood() {
    admission =
        new Admission(
            OFF, new SourceLimits(OFF, OFF, 1, 0, TOO_FAST)); // each is remembered for a second
    for (long source = 0; source < 10L * Admission.MAX_IDLE_ACCOUNTS; source++) {
      leave(enters(source));
      assertThat(admission.sourceCount()).isLessThanOrEqualTo(Admission.MAX_IDLE_ACCOUNTS);
    }
    assertThat(refusal(10L * Admission.MAX_IDLE_ACCOUNTS - 1))
        .as("the latest source")
        .isEqualTo(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
  }

  /// Works during a flood without a timer.
  @Test
  void removesAccountsAsFastAsItCreatesThem() {
    admission = new Admission(OFF, new SourceLimits(OFF, OFF, 100, 0, TOO_FAST));
    for (long source = 0; source < 100_000; source++) {
      nowNs += SECOND_NS / 100_000;
      leave(enters(source));
      assertThat(admission.sourceCount()).isLessThan(3_000); // a hundredth of a second of them
    }
  }

  // ---- against a model

  /// The expected state of a source.
  private static final class Counted {
    int links;
    int pending;
  }

  @Test
  void countsAsAModelDoes(Random random) {
    for (int run = 0; run < 100; run++) {
      int maxPending = 1 + random.nextInt(20);
      int maxPendingPerSource = 1 + random.nextInt(10);
      int maxLinksPerSource = 1 + random.nextInt(10);
      admission =
          new Admission(
              maxPending,
              new SourceLimits(maxPendingPerSource, maxLinksPerSource, OFF, 0, TOO_FAST));
      Map<Long, Counted> model = new HashMap<>();
      List<Open> open = new ArrayList<>();
      for (int step = 0; step < 1_000; step++) {
        nowNs += random.nextLong(SECOND_NS);
        if (open.isEmpty() || random.nextInt(3) == 0) {
          long source = random.nextInt(5);
          Counted counted = model.computeIfAbsent(source, _ -> new Counted());
          int pending = model.values().stream().mapToInt(each -> each.pending).sum();
          LimitedLink link = new LimitedLink();
          LinkRefusal refusal = enter(link, source);
          if (pending >= maxPending) {
            assertThat(refusal).isEqualTo(LinkRefusal.MAX_PENDING);
          } else if (counted.pending >= maxPendingPerSource) {
            assertThat(refusal).isEqualTo(LinkRefusal.MAX_PENDING_PER_ADDRESS);
          } else if (counted.links >= maxLinksPerSource) {
            assertThat(refusal).isEqualTo(LinkRefusal.MAX_LINKS_PER_ADDRESS);
          } else {
            assertThat(refusal).isNull();
            counted.links++;
            counted.pending++;
            open.add(new Open(link, counted));
          }
        } else if (random.nextBoolean()) {
          open.get(random.nextInt(open.size())).endPending(admission);
        } else {
          Open leaving = open.remove(random.nextInt(open.size()));
          leaving.endPending(admission);
          leaving.counted.links--;
          leave(leaving.link);
        }
        assertThat(admission.pendingCount())
            .isEqualTo(model.values().stream().mapToInt(each -> each.pending).sum());
        assertThat(admission.sourceCount())
            .isEqualTo((int) model.values().stream().filter(each -> each.links > 0).count());
      }
    }
  }

  private static final class Open {
    final LimitedLink link;
    final Counted counted;
    private boolean settled;

    Open(LimitedLink link, Counted counted) {
      this.link = link;
      this.counted = counted;
    }

    void endPending(Admission admission) {
      if (!settled) {
        settled = true;
        counted.pending--;
        admission.endPending(link);
      }
    }
  }
}
