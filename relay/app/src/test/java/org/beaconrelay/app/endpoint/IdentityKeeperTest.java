package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;

final class IdentityKeeperTest {
  /// Its first renewal fails. Meanwhile it learns that it belongs to a fleet.
  private static class Overdue implements KeptIdentity, EndpointObserver {
    final CompletableFuture<Thread> awaitsTurn = new CompletableFuture<>();
    volatile int tries;

    @Override
    public Instant renewalTime() {
      return Instant.EPOCH;
    }

    @Override
    public Duration renewalSpread() {
      if (tries == 0) {
        return Duration.ZERO;
      }
      awaitsTurn.complete(Thread.currentThread());
      return Duration.ofDays(1_000_000);
    }

    @Override
    public synchronized void renew(CheckedEndpoint config, boolean isEarly) throws IOException {
      tries = tries + 1;
      throw new IOException("no answer");
    }

    @Override
    public Map<String, String> relay() {
      return Map.of();
    }

    @Override
    public void use(CheckedEndpoint config) {}

    @Override
    public IdentityStatus status() {
      return IdentityStatus.NONE;
    }

    @Override
    public void onReady() {}

    @Override
    public void onChange(boolean isLost, String change) {}

    @Override
    public void onProblem(String problem) {}
  }

  private static IdentityKeeper keep(Overdue identity) {
    OptionReader values =
        Flags.values(
            BrokerOptions.ALL, "--listen", "127.0.0.1:0", "--identity", "folder", "--relay", "a:1");
    return IdentityKeeper.start(Endpoints.check(values, Role.BROKER), identity, identity);
  }

  @Test
  void aCertificateThatWasNotUsedYetWaitsForNoTurn() throws Exception {
    Semaphore uses = new Semaphore(0);
    IdentityKeeper keeper =
        keep(
            new Overdue() {
              @Override
              public synchronized void renew(CheckedEndpoint config, boolean isEarly) {
                tries = 1;
              }

              @Override
              public void use(CheckedEndpoint config) {
                uses.release();
                throw new IllegalArgumentException("not now");
              }
            });

    assertThat(uses.tryAcquire(2, 20, TimeUnit.SECONDS)).isTrue();
    keeper.stop();
  }

  @Test
  void eachTryWaitsForItsTurn() throws Exception {
    Overdue identity = new Overdue();
    IdentityKeeper keeper = keep(identity);

    Thread renewing = identity.awaitsTurn.get(20, TimeUnit.SECONDS);
    keeper.stop();
    renewing.join();

    assertThat(identity.tries).isOne();
  }

  @Test
  void aSignalDoesNotEndTheWaitForATurn() throws Exception {
    Semaphore waits = new Semaphore(0);
    Overdue identity =
        new Overdue() {
          @Override
          public Duration renewalSpread() {
            waits.release();
            return Duration.ofDays(1_000_000);
          }
        };
    IdentityKeeper keeper = keep(identity);
    assertThat(waits.tryAcquire(20, TimeUnit.SECONDS)).isTrue();

    CompletableFuture<String> first = keeper.requestRenewal();
    assertThat(waits.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
    assertThat(keeper.requestRenewal()).isSameAs(first).isNotDone();
    keeper.stop();

    assertThat(identity.tries).isZero();
  }

  @Test
  void signalsCauseOnlyABurstOfTries() throws Exception {
    Overdue identity =
        new Overdue() {
          @Override
          public Instant renewalTime() {
            return Instant.now().plus(Duration.ofDays(1));
          }

          @Override
          public Duration renewalSpread() {
            return Duration.ZERO;
          }
        };
    Instant begun = Instant.now();
    IdentityKeeper keeper = keep(identity);
    for (int i = 0; i < IdentityKeeper.EARLY_BURST; i++) {
      assertThat(keeper.requestRenewal().get(1, TimeUnit.MINUTES)).contains("no new certificate");
    }

    keeper.requestRenewal().completeOnTimeout("", 300, TimeUnit.MILLISECONDS).join();
    keeper.stop();

    long refills = Duration.between(begun, Instant.now()).dividedBy(IdentityKeeper.EARLY_INTERVAL);
    assertThat((long) identity.tries).isLessThanOrEqualTo(IdentityKeeper.EARLY_BURST + refills);
  }

  @Test
  void aPauseDoesNotLastFarBeyondTheEndOfACertificate() {
    Instant now = Instant.now();
    Duration hour = Duration.ofHours(1);
    assertThat(IdentityKeeper.limit(hour, now, Instant.MAX)).hasMinutes(5);
    assertThat(IdentityKeeper.limit(hour, now, now.plusSeconds(40))).hasSeconds(40);
    assertThat(IdentityKeeper.limit(hour, now, now.plusSeconds(1))).hasSeconds(10);
    assertThat(IdentityKeeper.limit(hour, now, Instant.MIN)).hasSeconds(10);
    assertThat(IdentityKeeper.limit(Duration.ofSeconds(1), now, Instant.MIN)).hasSeconds(1);
  }
}
