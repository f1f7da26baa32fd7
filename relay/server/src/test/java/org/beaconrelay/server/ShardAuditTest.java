package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.beaconrelay.server.ShardAudit.Books;
import org.beaconrelay.server.link.LinkTally;
import org.beaconrelay.server.link.PhaseCounts;
import org.junit.jupiter.api.Test;

/// The faults that the audit of a shard reports, here for a shard without links. Integration tests
/// check that a correct shard has none.
final class ShardAuditTest {
  private static final Books NOTHING = new Books(new PhaseCounts(), 0, 0, 0, 0, 0, 0);

  private Census take(ShardStatus held, Books books) {
    return ShardAudit.take(new LinkTally(), held, books);
  }

  private Census take(Books books) {
    return take(ShardStatus.NOTHING, books);
  }

  @Test
  void acceptsAnEmptyShard() {
    assertThat(take(NOTHING).faults()).isEmpty();
    assertThat(take(new Books(new PhaseCounts(), 0, 3, 0, 70, 70, 0)).faults()).isEmpty();
  }

  @Test
  void reportsAMissingLink() {
    assertThat(take(new Books(new PhaseCounts(), 1, 0, 0, 0, 0, 0)).faults())
        .containsExactly("open links: 0 found, 1 counted");
  }

  @Test
  void reportsAMissingPair() {
    assertThat(take(new Books(new PhaseCounts(), 0, 0, 1, 0, 0, 0)).faults())
        .containsExactly("pairs: 0 found, 1 counted");
  }

  @Test
  void reportsAWaitingEntryWithoutALink() {
    assertThat(take(new ShardStatus(1, 0, 0, 0, 0), NOTHING).faults())
        .containsExactly("waiting links: 0 found, 1 counted");
  }

  @Test
  void reportsALeasedPipeWithoutAFlow() {
    assertThat(take(new ShardStatus(0, 0, 1, 1, 4096), NOTHING).faults())
        .containsExactly("leased pipes: 0 found, 1 counted");
  }

  @Test
  void reportsAWrongByteCount() {
    assertThat(take(new Books(new PhaseCounts(), 0, 0, 0, 6, 7, 0)).faults())
        .containsExactly("delivered bytes: 6 found, 7 counted");
  }

  @Test
  void addsUp() {
    Census sum =
        take(new Books(new PhaseCounts(), 1, 2, 0, 0, 0, 0))
            .plus(take(new Books(new PhaseCounts(), 0, -2, 0, 1, 0, 0)));
    assertThat(sum.onTheWay()).isZero();
    assertThat(sum.faults()).hasSize(2);
  }

  @Test
  void reportsAWrongCountOfAPhase() {
    PhaseCounts phases = new PhaseCounts();
    phases.paired = 2;
    Books books = new Books(phases, 0, 0, 0, 0, 0, 0);
    assertThat(take(books).faults()).containsExactly("paired links: 0 found, 2 counted");
    assertThat(ShardAudit.trust(ShardStatus.NOTHING, books).pairedLinks()).isEqualTo(2);
  }
}
