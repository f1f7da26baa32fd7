package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// At these sizes, work that grows with the square of the input takes many minutes.
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
final class LargeConfigTest {
  @TempDir private Path folder;

  private static String lines(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
  }

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve("conf"), text).toString();
  }

  private Outcome check(String role, String text) throws IOException {
    return Outcome.of(role, "--config", file(text), "--check-config");
  }

  @Test
  void takesALongBlocklist() throws IOException {
    String list =
        lines(150_000, i -> "deny-from=10.%d.%d.%d".formatted(i >> 16, i >> 8 & 255, i & 255));
    OptionReader values = Flags.values(RelayOptions.ALL, "--config", file(list));
    assertThat(values.get(RelayOptions.DENY_FROM)).hasSize(150_000);
    assertThat(values.problems().lines()).isEmpty();
  }

  @Test
  void refusesAFileBeyondTheLimit() throws IOException {
    assertThat(check("relay", "#".repeat(ConfigText.MAX_BYTES)).exitCode()).isZero();
    Outcome endless = Outcome.of("relay", "--config", "/dev/zero", "--check-config");
    assertThat(endless.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(endless.err()).contains("file /dev/zero: is larger than 4 MiB");
  }

  @Test
  void refusesTooManyServices() throws IOException {
    String services = lines(60_000, i -> "service=s%d=127.0.0.1:%d".formatted(i, i + 1));
    assertThat(check("bridge", services).err()).contains("name at most 60 services");
  }

  @Test
  @Tag("slow")
  void reportsOnlyTheFirstProblems() throws IOException {
    String tests = lines(20_000, "service-test=s%d=off"::formatted);
    assertThat(check("bridge", "service=db=127.0.0.1:1\n" + tests).err())
        .contains("s0 is none of the services", "further problems are not shown")
        .hasLineCount(Problems.MAX_LINES + 1);
  }

  @Test
  void aProblemThatIsFoundAgainIsNoFurtherOne() {
    Problems problems = new Problems();
    for (int i = 0; i <= Problems.MAX_LINES; i++) {
      problems.add("line " + i % Problems.MAX_LINES, "is wrong");
    }
    assertThat(problems.lines()).hasSize(Problems.MAX_LINES);
  }

  @Test
  void looksForAPasswordInALongLine() throws IOException {
    String config = file("proxy=" + ":".repeat(1 << 20));
    assertThat(Flags.values(BrokerOptions.ALL, "--config", config).warnings()).isEmpty();
  }

  @Test
  void refusesMoreSocketsThanARestartCanPassOn() throws IOException {
    IntFunction<String> line = i -> "listen=127.0.0.1:" + (1000 + i);
    assertThat(check("broker", lines(253, line)).err()).doesNotContain("sockets");
    assertThat(check("broker", lines(254, line)).err())
        .contains("needs 254 sockets, but a process can have 253");
    assertThat(check("relay", lines(252, line)).exitCode()).isZero();
    assertThat(check("relay", lines(253, line)).err())
        .contains("needs 253 sockets, but a process can have 252");
  }

  @ParameterizedTest
  @ValueSource(strings = {" #", "\\u", "\\u0041", " # @a:1"})
  void readsALongLine(String piece) {
    String pieces = piece.repeat(ConfigText.MAX_BYTES / piece.length());
    for (String line : List.of("a=\"" + pieces, "a=b" + pieces + "@proxy:1")) {
      assertThat(PropertiesText.read(line)).hasSize(1);
    }
  }

  @Test
  void refusesALongValue() throws IOException {
    assertThat(check("relay", "deny-from=" + "x".repeat(1 << 20)).err())
        .contains("is not an IP address")
        .hasSizeLessThan(1000);
  }

  @ParameterizedTest
  @Tag("system")
  @ValueSource(strings = {"x", "1", ":", "a.", "a:/", " ", "@", "=", "[", "\"", "-", "%"})
  void eachKindOfOptionRefusesALongValueOrTakesIt(String piece) {
    String value = "1" + piece.repeat(200_000 / piece.length()) + "!";
    Set<String> tried = new HashSet<>();
    for (OptionSet options : List.of(RelayOptions.ALL, BridgeOptions.ALL, BrokerOptions.ALL)) {
      for (Option<?> option : options.own()) {
        if (!tried.add(option.type().label() + option.type().parser().getClass())) {
          continue;
        }
        OptionReader values = Flags.values(options, option.flag(), value);
        assertThat(values.find(option) == null)
            .as(option.key())
            .isNotEqualTo(values.problems().isEmpty());
      }
    }
  }
}
