package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.beaconrelay.app.prove.Program;
import org.beaconrelay.app.prove.ReadyLine;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.ProcessFigures;
import org.jspecify.annotations.Nullable;

/// The packaged program, running one of its commands in a process of its own.
class BeaconProcess implements AutoCloseable {
  private static final Path JAR = Path.of("target", "beacon.jar").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// A relay notices after a minute that the host of a waiting link is gone.
  private static final Duration KEEPALIVE_PATIENCE = Duration.ofMinutes(2);

  /// The JVM option that limits the compiler, or empty: see `it.compiler` in pom.xml.
  private static final String COMPILER = System.getProperty("beacon.compiler", "");

  private static final Set<String> SERVICES = Set.of("relay", "bridge", "broker");
  private static final Pattern DEBUG_LINE = Pattern.compile("(?m)^beacon: debug: .*\n?");

  private final @Nullable Stalls stalls;
  private final Process process;
  private final Path err;
  private final BufferedReader out;
  private final List<String> lines = new ArrayList<>();
  private @Nullable ReadyLine ready;

  /// See [#start].
  BeaconProcess(List<String> launcher, Path folder, List<String> arguments) throws IOException {
    String name = arguments.getFirst();
    this.stalls = SERVICES.contains(name) ? Stalls.current() : null;
    this.err = Files.createTempFile(stalls == null ? folder : stalls.folder(), name, ".err");
    this.process = command(launcher, arguments, stalls != null).redirectError(err.toFile()).start();
    this.out = process.inputReader();
    if (stalls != null) {
      stalls.add(process, err);
    }
  }

  /// Starts the program with the JVM options that the `beacon` script uses.
  ///
  /// @param launcher a command that executes the program, such as prlimit and its options; or empty
  /// @param folder where standard error goes
  /// @param arguments the command first; a relay has no admin port unless they contain `--admin`
  static BeaconProcess start(List<String> launcher, Path folder, List<String> arguments)
      throws IOException {
    return new BeaconProcess(launcher, folder, arguments);
  }

  /// The command line in front of the name of a command.
  static List<String> program(String name) {
    assertThat(JAR).as("the packaged program").exists();
    Path config = JAR.resolve("../../../../native-config").normalize();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + config.resolve("jvm.options"));
    boolean isRelay = name.equals("relay") || name.equals("prove");
    if (isRelay) {
      command.add("@" + config.resolve("relay.options"));
    } else if (name.equals("bridge") || name.equals("broker")) {
      command.add("@" + config.resolve("endpoint.options"));
    }
    // `prove` searches gigabytes of memory, so it needs the optimizing compiler.
    if (!COMPILER.isEmpty() && !name.equals("prove")) {
      command.add(COMPILER);
    }
    command.add("-Djava.library.path=" + JAR.resolveSibling("native"));
    command.add(
        "-XX:SharedArchiveFile=" + JAR.resolveSibling(isRelay ? "relay.jsa" : "beacon.jsa"));
    command.addAll(List.of("-jar", JAR.toString()));
    return command;
  }

  private static ProcessBuilder command(
      List<String> launcher, List<String> arguments, boolean isWatched) {
    List<String> all = new ArrayList<>(arguments);
    if (arguments.getFirst().equals("relay") && !arguments.contains("--admin")) {
      all.addAll(List.of("--admin", "off")); // several relays cannot share the default port
    }
    List<String> program = program(arguments.getFirst());
    if (isWatched) {
      program.addAll(program.indexOf("-jar"), Stalls.JVM_OPTIONS);
      all.add("--log-level=debug");
    }
    ProcessBuilder builder = new Program(program).builder(launcher, all);
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    return builder;
  }

  /// Waits for the `ready` line, unless it was already read.
  ReadyLine awaitReady() throws IOException {
    while (ready == null) {
      String line = nextLine();
      if (line == null) {
        throw new AssertionError("it exited before it was ready: " + lines + err());
      }
      lines.add(line);
      ready = ReadyLine.isReady(line) ? new ReadyLine(line) : null;
    }
    return ready;
  }

  private @Nullable String nextLine() throws IOException {
    String line = out.readLine();
    return line == null ? null : Outcome.withoutTimes(line);
  }

  /// The `ready` line. Call [#awaitReady] first.
  final ReadyLine readyLine() {
    return Objects.requireNonNull(ready);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /// The process as the kernel sees it.
  ProcessFigures figures() {
    return new ProcessFigures(process.pid());
  }

  /// Waits until it has no more sockets and pipes open than `count`.
  void awaitDescriptors(int count) {
    Patience.until(
        KEEPALIVE_PATIENCE,
        "descriptors are back at " + count,
        () -> figures().openKernelObjects() <= count);
  }

  /// Sends SIGTERM. Uses the handle, because [Process#destroy] also closes the output.
  void terminate() {
    process.toHandle().destroy();
  }

  /// Sends SIGHUP.
  void hangUp() throws IOException, InterruptedException {
    signal("HUP");
  }

  /// Sends a signal.
  ///
  /// @param name as kill(1) takes it: `HUP`
  void signal(String name) throws IOException, InterruptedException {
    Process kill =
        new ProcessBuilder("sh", "-c", "kill -s %s %d".formatted(name, process.pid())).start();
    assertThat(kill.waitFor()).isZero();
  }

  /// Sends SIGKILL, and waits until it is gone. Its output stays readable.
  void kill() throws InterruptedException {
    process.toHandle().destroyForcibly();
    assertThat(process.waitFor(PATIENCE)).as("the process ends").isTrue();
  }

  /// Kills it, and returns all that it has written to standard output and standard error.
  String killAndReadAll() throws InterruptedException {
    kill();
    return awaitEnd().out() + "\n" + errWithDebugLines();
  }

  /// Waits for the next line on standard output, and checks that it begins with `word`.
  void awaitLine(String word) throws IOException {
    String line = nextLine();
    assertThat(line).startsWith(word + " ");
    lines.add(line);
  }

  /// Waits until standard error contains a text.
  void awaitErr(String text) {
    Patience.until(PATIENCE, "standard error says: " + text, () -> allErr().contains(text));
  }

  /// Waits for the end of the process, without reading its output.
  int awaitExitCode() throws InterruptedException {
    assertThat(process.waitFor(PATIENCE)).as("the process ends").isTrue();
    return process.exitValue();
  }

  /// Waits for the end of the process.
  ///
  /// @return its output and its exit code
  Outcome awaitEnd() throws InterruptedException {
    out.lines().map(Outcome::withoutTimes).forEach(lines::add);
    assertThat(process.waitFor(PATIENCE)).as("the process ends").isTrue();
    return new Outcome(process.exitValue(), String.join("\n", lines), err());
  }

  /// Standard error without the warnings about the host, which differ between machines.
  String err() {
    return allErr()
        .lines()
        .filter(line -> !line.startsWith("beacon: warning: host: "))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /// Standard error without the debug lines that [Stalls] has turned on: they must not satisfy a
  /// test that expects a message at the usual level.
  String allErr() {
    String all = errWithDebugLines();
    return stalls == null ? all : DEBUG_LINE.matcher(all).replaceAll("");
  }

  private String errWithDebugLines() {
    try {
      return Outcome.withoutTimes(Files.readString(err));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
