package org.beaconrelay.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

final class ToolCommandTest {
  @Command(name = "count")
  static final class Count extends ToolCommand {
    @Option(names = "--names", split = ",")
    List<String> names = List.of();

    @Override
    public Integer call() {
      return names.size();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"a,b | 2", "a, | 64", "a,,b | 64"})
  void refusesAnEmptyEntryOfAList(String list, int exitCode) {
    assertThat(ToolCommand.run(new Count(), "--names", list)).isEqualTo(exitCode);
  }
}
