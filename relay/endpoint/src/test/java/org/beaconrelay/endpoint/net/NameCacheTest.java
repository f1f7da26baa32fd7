package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.beaconrelay.endpoint.text.Messages;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NameCacheTest {
  private static final InetAddress OLD = InetAddress.ofLiteral("192.0.2.1");
  private static final InetAddress NEW = InetAddress.ofLiteral("192.0.2.2");
  private static final NameCache.Lookup FAILING =
      host -> {
        throw new UnknownHostException(host + ": Temporary failure in name resolution");
      };

  /// The C library's own words. A label this long fits into no query, and a new one is in no cache.
  private static final NameCache.Lookup UNKNOWN =
      _ -> InetAddress.getAllByName("a".repeat(64) + System.nanoTime() + ".invalid");

  private final List<String> log = new ArrayList<>();
  private final List<Runnable> hanging = new ArrayList<>();
  private NameCache.Lookup dns = answering(OLD);
  private Executor threads = Runnable::run;
  private long nowNs;
  private final NameCache cache =
      new NameCache(host -> dns.of(host), lookup -> threads.execute(lookup), () -> nowNs);

  private static NameCache.Lookup answering(InetAddress address) {
    return _ -> new InetAddress[] {address};
  }

  @BeforeEach
  void resolveOnce() throws UnknownHostException {
    cache.reportTo(
        new Messages() {
          @Override
          public void inform(String text) {
            log.add(text);
          }

          @Override
          public void warn(String text) {
            log.add(text);
          }

          @Override
          public void complain(String text) {
            log.add(text);
          }
        });
    assertThat(cache.resolve("db")).containsExactly(OLD);
  }

  private List<InetAddress> after(Duration time) throws UnknownHostException {
    nowNs += time.toNanos();
    return cache.resolve("db");
  }

  private void refreshAfter(Duration time) {
    nowNs += time.toNanos();
    cache.refresh();
  }

  private void hang() {
    threads =
        lookup -> {
          hanging.add(lookup);
          nowNs += NameCache.MAX_WAIT.toNanos();
        };
  }

  @Test
  void anAnswerLastsOneSecond() throws UnknownHostException {
    dns = answering(NEW);
    assertThat(after(Duration.ofMillis(999))).containsExactly(OLD);
    assertThat(after(Duration.ofMillis(1))).containsExactly(NEW);
    assertThat(log).isEmpty();
  }

  @Test
  void theFirstCallerAfterAnIdleHourWaitsForTheNewAddress() throws UnknownHostException {
    dns = answering(NEW);
    Thread caller = Thread.currentThread();
    threads =
        lookup -> {
          nowNs -= Duration.ofMinutes(1).toNanos(); // so that the wait outlasts a busy host
          Thread.ofVirtual()
              .start(
                  () -> {
                    Patience.until(
                        Duration.ofMinutes(1),
                        "the caller waits",
                        () -> caller.getState() == Thread.State.TIMED_WAITING);
                    lookup.run();
                  });
        };
    assertThat(after(Duration.ofHours(1))).containsExactly(NEW);
  }

  @Test
  void callersShareOneSlowLookupAndThenGetItsAnswer() throws UnknownHostException {
    dns = answering(NEW);
    hang();
    for (int i = 0; i < 5; i++) {
      assertThat(after(NameCache.FRESH_TIME)).containsExactly(OLD);
    }
    assertThat(hanging).hasSize(1);
    assertThat(log).singleElement().asString().startsWith("DNS fails: the lookup of db gets no");

    hanging.getFirst().run();
    assertThat(cache.resolve("db")).containsExactly(NEW);
  }

  @Test
  void anAnswerServesForADayOfFailures() throws UnknownHostException {
    dns = FAILING;
    assertThat(after(NameCache.MAX_AGE.minusSeconds(1))).containsExactly(OLD);
    assertThat(cache.problem())
        .contains("Temporary failure", "its answer of 86399 s ago stays in use");
    assertThatThrownBy(() -> after(Duration.ofSeconds(1))).isInstanceOf(DnsFailureException.class);
  }

  @Test
  void aNameThatWasRemovedLeadsNowhereEvenIfDnsFailsLater() {
    dns = UNKNOWN;
    assertThatThrownBy(() -> after(NameCache.FRESH_TIME))
        .isExactlyInstanceOf(UnknownHostException.class);
    assertThat(log).isEmpty();

    dns = FAILING;
    assertThatThrownBy(() -> after(NameCache.FRESH_TIME)).isInstanceOf(DnsFailureException.class);
  }

  @Test
  void aNameThatIsUnknownOnlyAfterATimeoutKeepsItsAnswer() throws UnknownHostException {
    dns = UNKNOWN;
    hang();
    after(NameCache.FRESH_TIME);
    hanging.getFirst().run();
    assertThat(cache.resolve("db")).containsExactly(OLD);
  }

  @Test
  void anUnusedNameHasARecentAnswerWhenDnsFails() throws UnknownHostException {
    dns = answering(NEW);
    for (int hours = 0; hours < 48; hours++) {
      refreshAfter(Duration.ofHours(1));
    }
    dns = FAILING;
    assertThat(after(Duration.ofHours(1))).containsExactly(NEW);
  }

  @Test
  void reportsOneOutageWhileDnsComesAndGoes() throws UnknownHostException {
    for (int i = 0; i < 10; i++) {
      dns = FAILING;
      after(NameCache.FRESH_TIME);
      dns = answering(OLD);
      refreshAfter(Duration.ofSeconds(5));
      assertThat(cache.problem()).isEmpty();
    }
    refreshAfter(NameCache.RECOVERY_TIME);
    assertThat(log).hasSize(2).endsWith("DNS works again");
  }

  @Test
  void forgetsANameThatHasNoAddressAndNoUse() {
    dns = FAILING;
    refreshAfter(NameCache.MAX_AGE);
    assertThat(cache.problem()).isEmpty();
  }
}
