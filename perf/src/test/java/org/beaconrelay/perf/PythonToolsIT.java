package org.beaconrelay.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.perf.compare.CompareCommand;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Short runs of the Python tools.
@Needs("python3")
final class PythonToolsIT {
  private static List<String> rows(String... command) throws IOException, InterruptedException {
    Process tool =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String report = tool.inputReader().readAllAsString();
    assertThat(tool.waitFor()).as(report).isZero();
    return report.lines().skip(2).toList();
  }

  @Test
  void measuresStarts() throws Exception {
    assertThat(rows("./startup", "--rounds=1"))
        .hasSize(2)
        .allMatch(row -> row.matches("\\| (off|self-signed) +\\| [1-9].*"));
  }

  @Test
  @Needs("openssl")
  void measuresWhatWaitingLinksCostReplicas() throws Exception {
    assertThat(rows("./replicas", "--links=100", "--rounds=1"))
        .singleElement()
        .asString()
        .matches("\\| 300 +\\| [1-9].*");
  }

  @Test
  void measuresKeepalive() throws Exception {
    assertThat(rows("./keepalive", "--links=50", "--keepalive=2,1,2"))
        .hasSize(4)
        .allMatch(row -> row.matches("\\| [\\w, ]+ +\\| [0-9].*"));
  }

  @Test
  @Needs(
      value = {"ip", "nsenter", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aMinuteOfFaultsDamagesNothing() throws Exception {
    assertThat(rows("./soak", "--minutes=1", "--lifetime=80s", "--bridges=2", "--replicas"))
        .anyMatch(row -> row.matches("\\| transfers whole +\\| [1-9].*"));
  }

  @Test
  @Needs("ss")
  void readersThatStandStillGoOnLater() throws Exception {
    assertThat(rows("./standstill", "--connections=300", "--seconds=2"))
        .contains("failed connections: 0");
  }

  @Test
  @Needs(
      value = {"ip", "nsenter", "haproxy"},
      root = true)
  void comparesOnAPath() throws Exception {
    // Not through ./compare, which would build the modules again while other tests use them.
    assertThat(
            rows(
                "./on-path",
                "20,10,0",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                CompareCommand.class.getName(),
                "--path=20,10,0",
                "--scenario=busy-line",
                "--contender=chain-haproxy,direct",
                "--rounds=1",
                "--set=warmup=0s",
                "--set=duration=1s"))
        .anyMatch(row -> row.matches("\\| small request, median, ms( +\\| \\d+){2} +\\|"));
  }

  @Test
  void attacksRelaysWithAndWithoutTls() throws Exception {
    assertThat(rows("./hostile", "--seconds=1", "--attack=many_hashes", "--attack=tls_garbage"))
        .hasSize(4)
        .allMatch(row -> row.matches("\\| (off|self-signed) +\\| \\w+ +\\| [1-9].*"));
  }
}
