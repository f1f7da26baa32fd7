package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShortfallTest {
  private static final Load.Rate MESSAGES =
      new Load.Rate("messages", 30_000, "messages per second", 1);
  private static final Load.Rate PAIRINGS = new Load.Rate("pairings", 1, "pairings per second", 1);
  private static final Load.Rate BULK =
      new Load.Rate("mbit", 3_000, "Mbit/s", BulkLoad.BYTES_PER_MBIT);

  private static String verdict(String scenario, Shortfall... parts) throws IOException {
    return Shortfall.verdict(
        List.of(parts), Scenario.read(Path.of(scenario), Map.of()), "The limit was the relay");
  }

  @Test
  void namesEachPartWithItsKey() throws IOException {
    assertThat(verdict("mixed", new Shortfall(MESSAGES, 12_000, 1), new Shortfall(BULK, 900, 1)))
        .isEqualTo(
            "The load is too high: it has reached 12000 of 30000 messages per second, and 900 of"
                + " 3000 Mbit/s. The limit was the relay. Lower it with --set messages=6000 --set"
                + " mbit=450.");
  }

  @Test
  void aLoadWithOnePartHasTheKeyRate() throws IOException {
    assertThat(verdict("messages", new Shortfall(MESSAGES, 12_000, 1)))
        .endsWith("--set rate=6000.");
  }

  @ParameterizedTest
  @CsvSource({"0.75, 0.7 of 1 pairings per second.", "0.999, 0.9 of 1", "1.2, with gaps"})
  void neverSeemsToHaveKeptItsRate(double reached, String text) throws IOException {
    assertThat(verdict("mixed", new Shortfall(PAIRINGS, reached, 1))).contains(text);
  }

  @ParameterizedTest
  @CsvSource({"1, 5", "2, 1", "1, 0", "250, 5"})
  void theWarmUpOfPairingsTakesNoneFromTheMeasurement(int perSecond, int warmupS) {
    long intervalNs = Duration.ofSeconds(1).toNanos() / perSecond;
    long warmupNs = Duration.ofSeconds(warmupS).toNanos();
    long dueNs = 0;
    while (dueNs < warmupNs) {
      dueNs += PairingLoad.gapNs(dueNs, intervalNs, warmupNs);
    }
    assertThat(dueNs).isLessThanOrEqualTo(warmupNs + intervalNs);
    assertThat(PairingLoad.gapNs(dueNs, intervalNs, warmupNs)).isEqualTo(intervalNs);
  }
}
