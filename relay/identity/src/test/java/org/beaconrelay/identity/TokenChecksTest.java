package org.beaconrelay.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.beaconrelay.identity.invitation.Login;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Fleets of pods, against a store that accepts the tokens that begin with `right`. The figures are
/// those of docs/join.md.
final class TokenChecksTest {
  private static final String JOINED = "joined";
  private static final String REFUSED = "NO_LOGIN login shop/broker: no such claim";
  private static final String FAILED = "login shop/broker: 500";
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @RegisterExtension private final Enrolments site = new Enrolments(Enrolments.Form.PAGES);
  private final TokenChecks checks = new TokenChecks(this::logIn, () -> site.now);
  private final Queue<String> logins = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Boolean> hangEnds = new CompletableFuture<>();
  private volatile Predicate<String> passes = token -> token.startsWith("right");
  private volatile Predicate<String> causesError = token -> token.startsWith("error");
  private volatile Predicate<String> hangs = _ -> false;
  private InvitedBroker shop;
  private InvitedBroker other;
  private int second;

  @BeforeEach
  void invite() throws Exception {
    site.folder()
        .invite(
            List.of("shop", "other"),
            new BridgeIdentity.Terms(
                new TreeSet<>(), true, new Login("shop", "broker"), Duration.ofDays(1)),
            (_, _) -> {});
    shop = site.folder().all().getFirst();
    other = site.folder().all().getLast();
  }

  @AfterEach
  void endHang() {
    hangEnds.complete(true);
  }

  private SortedMap<String, String> logIn(Login login, String token) throws IOException {
    logins.add(token);
    if (hangs.test(token)) {
      hangEnds.join();
    }
    if (causesError.test(token)) {
      throw new IOException("500");
    }
    if (!passes.test(token)) {
      throw new RefusedException("no such claim");
    }
    return Collections.emptySortedMap();
  }

  private String ask(InvitedBroker invitation, String token) {
    try {
      checks.check(invitation, token);
      return JOINED;
    } catch (DeniedException e) {
      return (e.reason() + " " + e.detail()).strip();
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Lets time pass, in which each pod asks every 10 s.
  ///
  /// @return the answers that the pods have got
  private List<String> run(int seconds, int pods, IntFunction<String> tokenOfPod) {
    List<String> answers = new ArrayList<>();
    for (int end = second + seconds; second < end; second++) {
      site.pass(Duration.ofSeconds(1));
      for (int pod = second % 10; pod < pods; pod += 10) {
        answers.add(ask(shop, tokenOfPod.apply(pod)));
      }
    }
    return answers;
  }

  private List<String> runRefused(int seconds) {
    return run(seconds, 500, pod -> "wrong-" + pod);
  }

  /// @return when the login hangs, or waits for its turn, or has ended
  private FutureTask<String> askInBackground(String token) {
    FutureTask<String> answer = new FutureTask<>(() -> ask(shop, token));
    Thread thread = Thread.ofVirtual().start(answer);
    Patience.until(PATIENCE, "it blocks", () -> thread.getState() != Thread.State.RUNNABLE);
    return answer;
  }

  @ParameterizedTest
  @CsvSource({"100,3", "500,10"})
  void validPodsJoinBesideRefusedOnesWhoseTokensRotate(int pods, int failuresPerSecond) {
    int seconds = 480;
    for (int i = 0; i < seconds; i++) {
      assertThat(run(1, pods, pod -> "wrong-%d-%d".formatted(pod, (second + pod) / 480)))
          .containsOnly(REFUSED);
      assertThat(ask(shop, "right-" + i)).isEqualTo(JOINED);
    }
    assertThat(logins.size() - seconds).isLessThan(pods + failuresPerSecond * seconds);
  }

  @Test
  void validPodsAreNotLimited() {
    for (int i = 0; i < 2_200; i++) {
      assertThat(ask(shop, "right-" + i % 1_100)).isEqualTo(JOINED);
    }
    assertThat(logins).hasSize(2_200);
  }

  @Test
  void aMendedRoleLetsOnePodInAtOnce() {
    assertThat(ask(shop, "wrong")).isEqualTo(REFUSED);
    passes = _ -> true;
    assertThat(ask(shop, "wrong")).isEqualTo(JOINED);
  }

  @Test
  void aMendedRoleLetsAllPodsInWhenTheyAskAgain() {
    runRefused(30);
    passes = _ -> true;
    assertThat(runRefused(10)).containsOnly(JOINED);
  }

  @Test
  void aMendedPodJoinsWithinAMinuteBesideRefusedOnesAndThenCountsAsValid() {
    runRefused(90);
    passes = "wrong-333"::equals;
    assertThat(runRefused(60)).contains(JOINED);
    assertThat(ask(shop, "wrong-333")).isEqualTo(JOINED);
  }

  @Test
  void anErrorCostsAValidPodOnlyOneAttemptBesideRefusedOnes() {
    runRefused(90);
    causesError = "right"::equals;
    assertThat(ask(shop, "right")).isEqualTo(FAILED);
    causesError = _ -> false;
    runRefused(10);
    assertThat(ask(shop, "right")).isEqualTo(JOINED);
  }

  @Test
  void aLargeFleetJoinsAfterAnOutage() {
    causesError = _ -> true;
    assertThat(run(30, 2_000, pod -> "right-" + pod)).containsOnly(FAILED);
    assertThat(logins).hasSizeLessThan(1_660 + 16 * 30);
    causesError = _ -> false;
    assertThat(run(10, 2_000, pod -> "right-" + pod)).containsOnly(JOINED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wrong", "error"})
  void oneTokenInALoopHardlyReachesTheStore(String token) {
    assertThat(run(50, 500, _ -> token)).containsOnly(token.equals("error") ? FAILED : REFUSED);
    assertThat(logins).hasSizeBetween(60, 125);
    assertThat(ask(shop, "right")).isEqualTo(JOINED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wrong", "error"})
  void endlessDifferentTokensAreLimitedForEachInvitation(String kind) {
    run(20, 1_000, pod -> kind + pod + "-" + second);
    assertThat(logins).hasSizeBetween(1_000, 1_000 + 5 * 20);
    assertThat(ask(shop, "right")).isEqualTo(kind.equals("error") ? FAILED : "TOO_MANY_LOGINS");
    assertThat(ask(other, "right")).isEqualTo(JOINED);
    site.pass(Duration.ofSeconds(1));
    assertThat(run(10, 100, pod -> "right-" + pod)).containsOnly(JOINED);
  }

  @Test
  void aRefusalHoldsOnlyForItsInvitation() {
    for (int i = 0; i < 100; i++) {
      ask(other, "wrong-1");
      ask(shop, "wrong-2");
    }
    passes = _ -> true;
    assertThat(ask(other, "wrong-2")).isEqualTo(JOINED);
  }

  @Test
  void aClockThatIsSetBackKeepsNoPodOut() {
    runRefused(30);
    site.pass(Duration.ofHours(-1));
    passes = "wrong-333"::equals;
    assertThat(runRefused(70)).contains(JOINED);
  }

  @Test
  void theMemoryKeepsTheTokensThatAreStillSent() {
    FailedTokens failed = new FailedTokens();
    FailedTokens.Failure failure = new FailedTokens.Failure(site.now, "no", true);
    failed.add("shop", "repeated", failure);
    for (int i = 0; i < FailedTokens.MAX_TOKENS; i++) {
      failed.add("shop", "once-" + i, failure);
      assertThat(failed.find("shop", "repeated")).isNotNull();
    }
    assertThat(failed.find("shop", "once-0")).isNull();
    assertThat(failed.find("shop", "once-1")).isNotNull();
  }

  @Test
  void tokensAtWhichTheStoreHangsHoldUpNoOther() {
    hangs = causesError;
    List<FutureTask<String>> hanging = new ArrayList<>();
    while (hanging.size() < 15) {
      hanging.add(askInBackground("error-" + hanging.size()));
    }
    assertThat(ask(shop, "right")).isEqualTo(JOINED);
    assertThat(hanging).noneMatch(FutureTask::isDone);
  }

  @Test
  void failedTokensNeitherWaitNorTakeTheTurnsOfOthers() {
    run(10, 20, pod -> "error-" + pod);
    logins.clear();
    hangs = causesError;
    List<FutureTask<String>> repeats = new ArrayList<>();
    for (int pod = 0; pod < 4; pod++) {
      repeats.add(askInBackground("error-" + pod));
    }
    Patience.until(PATIENCE, "they hang", () -> logins.size() == 4);
    assertThat(run(10, 20, pod -> "error-" + pod)).containsOnly(FAILED);
    assertThat(ask(shop, "right")).isEqualTo(JOINED);
    assertThat(repeats).noneMatch(FutureTask::isDone);
  }

  @Test
  void anInvitationHasFewLoginsAtATimeAndFurtherOnesWait() throws Exception {
    hangs = token -> token.startsWith("right-");
    List<FutureTask<String>> pods = new ArrayList<>();
    for (int pod = 0; pod < 18; pod++) {
      pods.add(askInBackground("right-" + pod));
    }
    assertThat(logins).hasSizeLessThanOrEqualTo(16);
    assertThat(ask(other, "right")).isEqualTo(JOINED);
    endHang();
    for (FutureTask<String> pod : pods) {
      assertThat(pod.get()).isEqualTo(JOINED);
    }
  }
}
