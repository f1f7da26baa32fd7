package org.beaconrelay.identity.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;

/// No request is sent, so nothing connects.
final class LoginConnectionsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private int created;

  private StoreHttp create() {
    created++;
    return new StoreHttp(PatientHttp.plainNodes(80, PATIENCE), null); // it never connects
  }

  @Test
  void atTheLimitAMountGetsOnlyItsFirstConnection() throws Exception {
    LoginConnections connections = new LoginConnections(this::create, 2, Duration.ZERO);
    connections.borrow("slow");
    connections.borrow("slow");
    assertThatThrownBy(() -> connections.borrow("slow")).hasMessageContaining("too slowly");
    StoreHttp first = connections.borrow("shop");
    assertThatThrownBy(() -> connections.borrow("shop")).hasMessageContaining("too slowly");
    connections.giveBack("shop", first);
    assertThat(connections.borrow("shop")).isSameAs(first);
  }

  @Test
  void aLoginThatWaitsGetsTheNextFreeConnection() throws Exception {
    LoginConnections connections = new LoginConnections(this::create, 1, Duration.ofHours(1));
    StoreHttp only = connections.borrow("shop");
    FutureTask<StoreHttp> next = new FutureTask<>(() -> connections.borrow("shop"));
    Thread thread = Thread.ofVirtual().start(next);
    Patience.until(PATIENCE, "it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
    connections.giveBack("shop", only);
    assertThat(next).succeedsWithin(PATIENCE).isSameAs(only);
  }

  @Test
  void keepsFewConnectionsAfterABurst() throws Exception {
    LoginConnections connections = new LoginConnections(this::create, 20, Duration.ZERO);
    for (int burst = 0; burst < 2; burst++) {
      List<StoreHttp> borrowed = new ArrayList<>();
      while (borrowed.size() < 20) {
        borrowed.add(connections.borrow("shop"));
      }
      borrowed.forEach(http -> connections.giveBack("shop", http));
    }
    assertThat(created).isEqualTo(2 * 20 - LoginConnections.MAX_IDLE);
  }
}
