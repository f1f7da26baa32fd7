package org.beaconrelay.perf.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunTablesTest {
  private static MeasuredRun run(String target, double gibPerSecond) {
    return new MeasuredRun(
        "bulk", Map.of("load", "bulk"), target, Map.of(Figure.GIB_PER_SECOND, gibPerSecond));
  }

  private static final MeasuredRuns RUNS =
      new MeasuredRuns(
          Map.of("kernel", "Linux"),
          List.of(
              run("direct", 9),
              run("beacon", 3),
              run("haproxy", 2),
              run("direct", 9),
              run("beacon", 4),
              run("haproxy", 1)));

  @Test
  void comparesTheFirstRelayWithTheOthersRoundByRound() {
    assertThat(RUNS.toText())
        .isEqualTo(
            """
            kernel   Linux

            | bulk  | direct           | beacon           | haproxy          |
            | ---   | ---              | ---              | ---              |
            | GiB/s | 9.00 (9.00-9.00) | 3.50 (3.00-4.00) | 1.50 (1.00-2.00) |

            | beacon divided by | haproxy          |
            | ---               | ---              |
            | GiB/s             | 2.75 (1.50-4.00) |
            """);
  }

  @Test
  void aRangeThatIncludesOneIsLevel() {
    List<MeasuredRun> runs =
        List.of(run("beacon", 1), run("haproxy", 2), run("beacon", 3), run("haproxy", 2));
    assertThat(new MeasuredRuns(Map.of(), runs).toText()).contains("1.00 (0.50-1.50) level");
  }

  @Test
  void readsItsOwnFiles(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("result.json");
    RUNS.write(file);
    assertThat(MeasuredRuns.read(file)).isEqualTo(RUNS);
  }
}
