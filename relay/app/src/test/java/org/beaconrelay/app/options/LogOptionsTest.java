package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.log.Destination;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.log.Privacy;
import org.beaconrelay.app.log.Retention;
import org.beaconrelay.app.terminal.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogOptionsTest {
  @TempDir private Path folder;

  private Problems problems = new Problems();
  private List<String> warnings = List.of();

  private LogSettings parse(String... flags) {
    OptionReader values = Flags.values(RelayOptions.ALL, flags);
    LogSettings settings = LogConfig.ofRelay(values).check(Purpose.READ, values);
    problems = values.problems();
    warnings = values.warnings();
    return settings;
  }

  private String problemOf(Path file) {
    parse("--connection-log", file.toString());
    assertThat(problems.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    String prefix = "flag --connection-log \"" + file + "\": ";
    assertThat(problems.lines()).hasSize(1).first().asString().startsWith(prefix);
    return problems.lines().getFirst().substring(prefix.length());
  }

  @Test
  void takesEveryOption() throws IOException {
    LogSettings settings =
        parse(
            "--connection-log", folder.resolve("log").toString(),
            "--log-address", "truncated",
            "--log-hash", "pseudonym",
            "--retention", "36h");
    assertThat(problems.lines()).isEmpty();
    assertThat(warnings).isEmpty();
    assertThat(settings)
        .isEqualTo(
            new LogSettings(
                new Destination.Files(folder.toRealPath().resolve("log")),
                Privacy.TRUNCATED,
                Privacy.PSEUDONYM,
                new Retention(Duration.ofHours(36))));
    assertThat(folder).as("no file is created yet").isEmptyDirectory();
  }

  @Test
  void acceptsStdoutAndOff() {
    assertThat(parse("--connection-log", "stdout").destination())
        .isEqualTo(new Destination.StandardOutput());
    assertThat(parse("--connection-log", "off").destination()).isEqualTo(new Destination.Off());
    assertThat(parse("--retention", "off", "--connection-log", "off").retention().isForEver())
        .isTrue();
    assertThat(problems.lines()).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @Test
  void treatsDevicesAsStreams() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("/dev/full"));
    for (Path device : List.of(Path.of("/dev/full"), link)) {
      assertThat(parse("--connection-log", device.toString()).destination())
          .isEqualTo(new Destination.Stream(device));
    }
    Files.delete(link); // JUnit warns of a link that leaves its folder
  }

  @Test
  void followsLinks() throws IOException {
    Path target = Files.createDirectory(folder.resolve("target"));
    Files.createFile(target.resolve("real"));
    Files.createSymbolicLink(folder.resolve("link"), target);
    Files.createSymbolicLink(folder.resolve("log"), target.resolve("real"));
    Path real = target.toRealPath();
    assertThat(parse("--connection-log", folder.resolve("log").toString()).destination())
        .isEqualTo(new Destination.Files(real.resolve("real")));
    assertThat(parse("--connection-log", folder.resolve("link/new").toString()).destination())
        .isEqualTo(new Destination.Files(real.resolve("new")));
  }

  @Test
  void refusesALinkThatLeadsNowhere() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("log"), folder.resolve("none"));
    assertThat(problemOf(link))
        .isEqualTo("is a link to a missing file: create the file, or remove the link");
  }

  @Test
  void warnsOfOptionsWithoutEffect() {
    parse("--log-address", "none", "--log-hash", "none", "--retention", "1d");
    assertThat(warnings)
        .containsExactly(
            "log-address has no effect without --connection-log: nothing is logged",
            "log-hash has no effect without --connection-log: nothing is logged",
            "retention has no effect without --connection-log: nothing is logged");
    parse("--connection-log", "/dev/null", "--retention", "1d");
    assertThat(warnings)
        .containsExactly(
            "retention has no effect with connection-log /dev/null: the program that reads the log"
                + " must delete old records");
  }

  @Test
  void refusesAFolder() {
    assertThat(problemOf(folder)).isEqualTo("is a directory: give a file in it");
  }

  @Test
  void refusesAFileInAFolderThatIsNotThere() {
    assertThat(problemOf(folder.resolve("none/log")))
        .isEqualTo(
            "no such directory. Create one that only this user can read: mkdir -m 700 "
                + folder.resolve("none"));
  }

  @Test
  void refusesAFileThatIsNoLog() throws IOException {
    assertThat(problemOf(Files.writeString(folder.resolve("passwd"), "root:x:0:0:root:/root\n")))
        .isEqualTo("is not a connection log: its first line is not a record. Give another file");
  }
}
