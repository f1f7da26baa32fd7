package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.perf.load.ChainCores.Role;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ChainCoresTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | 0.2 | 0.7 | 0.5 | 0.3 | 0   | 0   | the bridge, on a core shared with the relay
          1 | 0.6 | 0.3 | 0.2 | 0.3 | 0   | 0   | the relay, on a core shared with the bridge
          1 | 0.2 | 0.65 | 0.6 | 0.4 | 0  | 0   | the brokers, on a core shared with the generator
          2 | 0.2 | 0.3 | 0.5 | 1.4 | 0   | 0   | the generator, on 2 cores shared with the brokers
          1 | 0.1 | 0.3 | 0.2 | 0.2 | 1.1 | 0   | a busy host
          1 | 0.1 | 0.4 | 0.2 | 0.2 | 0   | 0.5 | a busy host
          8 | 0.3 | 1.0 | 0.6 | 0.5 | 0.4 | 0   | probably one thread of the bridge
          1 | 0.1 | 0.1 | 0.1 | 0.1 | 0   | 0   | not CPU time
          """)
  void namesTheLimit(
      int coresOfEachSide,
      double relay,
      double bridge,
      double brokers,
      double generator,
      double others,
      double stolen,
      String limit) {
    List<Integer> own = IntStream.range(0, coresOfEachSide).boxed().toList();
    List<Integer> far = IntStream.range(coresOfEachSide, 2 * coresOfEachSide).boxed().toList();
    List<Role> roles =
        List.of(
            new Role("the relay", far, relay, 0),
            new Role("the bridge", far, bridge, 0),
            new Role("the brokers", own, brokers, 0),
            new Role("the generator", own, generator, 0));
    assertThat(new ChainCores(roles, others, stolen).limit()).startsWith("The limit was " + limit);
  }

  @ParameterizedTest
  @CsvSource({"1.9, 0, the generator.", "0.3, 1.6, a busy host.", "0.3, 0, the chain"})
  void seesOnlyTheGeneratorOfADeployedChain(double generator, double others, String limit) {
    List<Role> roles = List.of(new Role("the generator", List.of(0, 1), generator, 0));
    assertThat(new ChainCores(roles, others, 0).limit()).startsWith("The limit was " + limit);
  }
}
