package org.beaconrelay.app.commands.prove;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `beacon prove` with relays for which the claims are true, and with some for which they are
/// false.
@Timeout(300)
@Tag("system")
final class ProveIT {
  private static final Pattern VERDICT = Pattern.compile("\"verdict\": \"([A-Z ]+)\"");

  @TempDir private Path folder;

  private Outcome prove(List<String> launcher, String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("prove", "--amount", "8MiB"));
    arguments.addAll(List.of(options));
    try (BeaconProcess prove = BeaconProcess.start(launcher, folder, arguments)) {
      return prove.awaitEnd();
    }
  }

  /// A program that runs the packaged one with one argument replaced.
  private String programThatReplaces(String word, String into) throws Exception {
    Path program = folder.resolve("beacon-that-" + into);
    Files.writeString(
        program,
        """
        #!/bin/sh
        for word; do
          shift
          [ "$word" = %s ] && word=%s
          set -- "$@" "$word"
        done
        exec %s "$@"
        """
            .formatted(word, into, String.join(" ", BeaconProcess.program("relay"))));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    return program.toString();
  }

  private static List<String> verdicts(String json) {
    return VERDICT.matcher(json).results().map(MatchResult::group).map(ProveIT::verdict).toList();
  }

  private static String verdict(String field) {
    return field.replaceFirst(".*: \"", "").replace("\"", "");
  }

  @Test
  @Needs("strace")
  void provesEveryClaim() throws Exception {
    Outcome outcome = prove(List.of());
    assertThat(outcome.err()).as(outcome.out()).isEmpty();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out().lines())
        .filteredOn(line -> line.matches("\\d+\\. .*"))
        .hasSize(4)
        .allMatch(line -> line.matches("\\d+\\. HELD: .*"));
    assertThat(outcome.out())
        .endsWith("\nALL HELD: 4 of 4 claims")
        .containsPattern(" date +20\\d\\d-\\d\\d-\\d\\dT")
        .containsPattern(" host +Linux \\d")
        .containsPattern(" program +/\\S+/java @\\S+")
        .containsPattern(" version +\\S")
        .containsPattern(" commit +\\S")
        .containsPattern(" build-sha256 +[0-9a-f]{64}")
        .containsPattern(" ran +beacon relay --listen 127.0.0.1:0 --tls off --data-path splice ")
        .containsPattern(" ran +beacon relay .* --tls self-signed --data-path copy ")
        .containsPattern(" figure +sent_to_relay_itself_bytes 96\n")
        .containsPattern(" figure +read_bytes 96\n")
        .containsPattern(" figure +canary_found_times 0\n")
        .containsPattern(" figure +control_canary_found_times [1-9]");
    assertThat(outcome.out().lines())
        .filteredOn(line -> !line.matches(" +(program|ran) .*|.*/.*"))
        .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
  }

  @Test
  @Needs({"strace", "python3"})
  void detectsARelayThatCopies() throws Exception {
    Path report = folder.resolve("report.json");
    Outcome outcome =
        prove(
            List.of(),
            "--json",
            "--out",
            report.toString(),
            "--program",
            programThatReplaces("splice", "copy"));
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.err()).isEqualTo("beacon: prove: not every claim holds: see the report\n");
    String json = Files.readString(report);
    assertThat(json).contains("\"all_held\": false", "The canary is in the relay's memory, at ");
    assertThat(verdicts(json)).hasSize(4).containsOnly("NOT HELD");
    Programs.run(folder, "python3", "-m", "json.tool", report.toString());
  }

  @Test
  @Needs("strace")
  void needsARelayThatCopiesAsControl() throws Exception {
    Outcome outcome =
        prove(List.of(), "--json", "--program", programThatReplaces("copy", "splice"));
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
    assertThat(verdicts(outcome.out())).hasSize(4).containsOnly("PROVES NOTHING");
  }

  @Test
  void reportsMissingStrace() throws Exception {
    List<String> withoutPrograms = List.of("/usr/bin/env", "PATH=" + folder);
    Outcome outcome = prove(withoutPrograms, "--json");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
    assertThat(verdicts(outcome.out())).containsExactly("HELD", "HELD", "NOT TESTED", "NOT TESTED");
    assertThat(outcome.out()).contains("strace is not installed: install it, or ");

    Outcome without = prove(withoutPrograms, "--count-reads", "off");
    assertThat(without.exitCode()).as(without.out()).isEqualTo(ExitCode.OK);
    assertThat(without.out()).endsWith("\nALL HELD: 2 of 2 claims");
  }

  /// An unprivileged process may read the memory of its children.
  @Test
  @Needs(
      value = {"strace", "setpriv"},
      root = true)
  void needsNoPrivileges() throws Exception {
    String setpriv = Tools.find("setpriv");
    Outcome outcome = prove(List.of(setpriv, "--reuid=65534", "--regid=65534", "--clear-groups"));
    assertThat(outcome.out()).containsPattern(" user +nobody\n").endsWith("4 of 4 claims");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void doesNotOverwriteAFile() throws Exception {
    Path report = Files.writeString(folder.resolve("report"), "mine");
    Outcome outcome = prove(List.of(), "--out", report.toString());
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(outcome.err()).contains("exists already and is not overwritten");
    assertThat(report).hasContent("mine");
  }
}
