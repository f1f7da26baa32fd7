package org.beaconrelay.app.commands.prove;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.Traffic;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// relay/CLAIMS.md, rules 1, 2 and 5, for the packaged relay with default settings: it writes down
/// nothing about links, and forgets them once they are closed.
@Timeout(180)
@Tag("slow")
final class NoTraceIT {
  private static final int ROUNDS = 10;

  /// The classes that hold data of a link.
  private static final String OF_LINKS =
      "org\\.beaconrelay\\.(server\\.link\\.(Link|Opening|Waiting|Paired|Pair|LinkRecord|Challenge)"
          + "|server\\.proof\\.(ShownCertificates|CertificatePair|VerifiedCertificates\\$Entry)"
          + "|server\\.rendezvous\\.(WaitingEntry)"
          + "|server\\.splice\\.(Splice|SpliceEnd|Flow|Pump)"
          + "|server\\.transport\\.(AnnounceReader|ProofReader|OuterTls)"
          + "|protocol\\.(Announce|InfoHash|Proof|AnnounceCheck\\$Complete))";

  @TempDir private Path folder;
  private Path home;

  @BeforeEach
  void makeHome() throws IOException {
    home = Files.createDirectory(folder.resolve("home"));
  }

  /// Starts the relay in a folder of its own, which is also its HOME and TMPDIR.
  private List<String> atHome() {
    return List.of(Tools.find("env"), "--chdir=" + home, "HOME=" + home, "TMPDIR=" + home);
  }

  /// The same with more JVM options, after the usual ones.
  private List<String> atHomeWith(String... options) {
    List<String> launcher = new ArrayList<>(atHome());
    launcher.addAll(
        List.of(
            Tools.find("sh"),
            "-c",
            "java=$1 options=$2; shift 2; exec \"$java\" \"$options\" "
                + String.join(" ", options)
                + " \"$@\"",
            "sh"));
    return launcher;
  }

  private BeaconProcess start(List<String> launcher, boolean tls) throws IOException {
    return BeaconProcess.start(
        launcher,
        folder,
        List.of("relay", "--listen", "127.0.0.1:0", "--tls", tls ? "self-signed" : "off"));
  }

  private static Traffic traffic(BeaconProcess relay, boolean tls) throws IOException {
    return new Traffic(relay.awaitReady().address(), tls);
  }

  /// The process ID of the relay itself, which may be a child of strace.
  private static String pid(BeaconProcess relay) {
    long pid = relay.figures().pid();
    return ProcessHandle.of(pid)
        .flatMap(process -> process.children().findFirst())
        .map(child -> String.valueOf(child.pid()))
        .orElse(String.valueOf(pid));
  }

  private void signal(BeaconProcess relay, String name) throws Exception {
    Programs.run(folder, "kill", "-" + name, pid(relay));
  }

  private static void assertNoTrace(Traffic traffic, String where, String text) {
    assertThat(traffic.foundIn(text.getBytes(UTF_8))).as(where + ":\n" + text).isEmpty();
  }

  private static String jdkTool(String name, Path folder, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", name).toString());
    command.addAll(List.of(arguments));
    return Programs.run(folder, command.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Needs("strace")
  void printsNothingAboutLinksAndWritesNoFile(boolean tls) throws Exception {
    Path calls = folder.resolve("calls");
    List<String> launcher = new ArrayList<>(atHome());
    launcher.addAll(
        List.of(
            Tools.find("strace"),
            "-f",
            "--seccomp-bpf",
            "-qq",
            "-e",
            "signal=none",
            "-e",
            "trace=?open,openat,?openat2,?creat,?mkdir,mkdirat,?rename,?renameat,?renameat2,?link,"
                + "linkat,?symlink,symlinkat,?mknod,mknodat,?memfd_create",
            "-o",
            calls.toString()));
    Outcome outcome;
    Traffic traffic;
    try (BeaconProcess relay = start(launcher, tls)) {
      traffic = traffic(relay, tls);
      traffic.run(ROUNDS);
      try (TestLink _ = traffic.waiting()) {
        signal(relay, "QUIT"); // a dump of all threads, on standard output
        signal(relay, "TERM");
        outcome = relay.awaitEnd();
      }
    }
    assertThat(outcome.out()).contains("Full thread dump", "\nstop pairs-ended=");
    assertNoTrace(traffic, "standard output", outcome.out());
    assertNoTrace(traffic, "standard error", outcome.err());
    assertThat(outcome.err()).isEmpty();
    assertThat(traffic.knownCount()).isGreaterThan(10 * ROUNDS);
    try (Stream<Path> left = Files.list(home)) {
      assertThat(left).as("files").isEmpty();
    }
    assertThat(calls).as("strace has seen the relay").content().contains("beacon.jar");
    assertThat(filesMade(calls)).isEmpty();
  }

  /// The system calls that created a file or opened one for writing.
  private static List<String> filesMade(Path calls) throws IOException {
    List<String> made = new ArrayList<>();
    for (String call : Files.readAllLines(calls)) {
      boolean makes = call.matches(".*(O_WRONLY|O_RDWR|O_CREAT).*|\\d++ ++(?!open).*\\(.*");
      // The last pattern: the process exited before strace knew the name of the call.
      boolean isNothing =
          call.matches(
              ".* = -1 E.*|.*resumed>.*|.*\"/(dev/null|proc/self/.*)\".*|\\d+ \\?{3}\\( <detached"
                  + " .*");
      if (makes && !isNothing) {
        made.add(call);
      }
    }
    return made;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forgetsLinksOnceTheyAreClosed(boolean tls) throws Exception {
    try (BeaconProcess relay = start(atHomeWith("-XX:-DisableAttachMechanism"), tls)) {
      Traffic traffic = traffic(relay, tls);
      int before = relay.figures().openKernelObjects();
      long socketsBefore = sockets(relay);
      traffic.run(ROUNDS);
      try (TestLink _ = traffic.waiting()) {
        assertThat(classesOfLinks(relay)).contains(WaitingEntry.class.getName());
      }
      // The one more is where the JVM now listens for jcmd.
      Patience.until(
          Duration.ofMinutes(1), "all links are closed", () -> sockets(relay) <= socketsBefore + 1);
      relay.awaitDescriptors(before + TOLERATED_PIPE_DESCRIPTORS);
      assertThat(classesOfLinks(relay)).isEmpty();
      Patience.until(
          Duration.ofMinutes(1),
          "no account of a bridge CA is left",
          () -> hasOnlyTheSumOfEachShard(relay));
      assertThat(threadNames(relay)).isNotEmpty();
      assertNoTrace(traffic, "threads", String.join("\n", threadNames(relay)));
    }
  }

  /// Empty pipes stay in the pool, with two descriptors each.
  private static final int TOLERATED_PIPE_DESCRIPTORS = 64;

  private static long sockets(BeaconProcess relay) {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc", pid(relay), "fd"))) {
      return descriptors.filter(NoTraceIT::isSocket).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isSocket(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException _) {
      return false; // closed since the listing
    }
  }

  /// The classes in [#OF_LINKS] that still have objects.
  private Set<String> classesOfLinks(BeaconProcess relay) throws Exception {
    String histogram = jdkTool("jcmd", folder, pid(relay), "GC.class_histogram");
    assertThat(histogram).contains("java.lang.String");
    return histogram
        .lines()
        .map(line -> line.strip().split(" +", -1))
        .filter(columns -> columns.length >= 4 && columns[3].matches(OF_LINKS))
        .map(columns -> columns[3])
        .collect(Collectors.toSet());
  }

  /// Each shard has one account that belongs to no bridge CA.
  private boolean hasOnlyTheSumOfEachShard(BeaconProcess relay) {
    try {
      return jdkTool("jcmd", folder, pid(relay), "GC.class_histogram")
              .lines()
              .filter(line -> line.matches(".*\\.link\\.CaAccounts?"))
              .map(line -> line.strip().split(" +", -1)[1])
              .distinct()
              .count()
          == 1;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> threadNames(BeaconProcess relay) throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc", pid(relay), "task"))) {
      for (Path thread : threads.toList()) {
        try {
          names.add(Files.readString(thread.resolve("comm")).strip());
        } catch (IOException _) {
          // It has ended since the listing, as idle compiler and carrier threads do.
        }
      }
    }
    return names;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("system")
  void leavesNoTraceInAFlightRecording(boolean tls) throws Exception {
    Path recording = folder.resolve("relay.jfr");
    List<String> launcher =
        atHomeWith("-XX:-DisableAttachMechanism", "-XX:StartFlightRecording=settings=default");
    try (BeaconProcess relay = start(launcher, tls)) {
      Traffic traffic = traffic(relay, tls);
      traffic.run(ROUNDS);
      jdkTool("jcmd", folder, pid(relay), "JFR.dump", "filename=" + recording);
      assertThat(traffic.foundIn(Files.readAllBytes(recording))).isEmpty();
      String printed = jdkTool("jfr", folder, "print", recording.toString());
      assertThat(printed).contains("jdk.ActiveRecording");
      assertNoTrace(traffic, "the recording", printed);
    }
  }

  /// The crash report of a JVM contains registers and the objects that they point to.
  @Test
  void writesNoCrashReport() throws Exception {
    try (BeaconProcess relay = start(atHome(), false)) {
      Traffic traffic = traffic(relay, false);
      traffic.run(1);
      try (TestLink _ = traffic.waiting()) {
        signal(relay, "SEGV");
        Outcome outcome = relay.awaitEnd();
        assertThat(outcome.exitCode()).isNotZero();
        assertThat(outcome.out().lines()).last().asString().startsWith("ready ");
        assertThat(outcome.err()).isEmpty();
      }
      try (Stream<Path> left = Files.list(home)) {
        assertThat(left).as("files").isEmpty();
      }
    }
  }

  @Test
  void findsTracesInAConnectionLog() throws Exception {
    try (BeaconProcess relay =
        BeaconProcess.start(
            List.of(),
            folder,
            List.of(
                "relay",
                "--listen",
                "127.0.0.1:0",
                "--tls",
                "off",
                "--connection-log",
                "stdout"))) {
      Traffic traffic = traffic(relay, false);
      traffic.run(1);
      relay.terminate();
      assertThat(traffic.foundIn(relay.awaitEnd().out().getBytes(UTF_8))).isPresent();
    }
  }
}
