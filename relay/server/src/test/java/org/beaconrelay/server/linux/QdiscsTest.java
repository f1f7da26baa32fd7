package org.beaconrelay.server.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Reader;
import java.util.List;
import java.util.Set;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;

final class QdiscsTest {
  @Test
  @Needs("tc")
  void seesWhatTcShows() throws Exception {
    Process tc = new ProcessBuilder("tc", "qdisc", "show", "dev", "lo").start();
    try (Reader shown = tc.inputReader()) {
      List<String> names =
          shown.readAllLines().stream().map(line -> line.split(" ", -1)[1]).toList();
      assertThat(Qdiscs.read()).containsEntry(1, Set.copyOf(names));
    }
  }
}
