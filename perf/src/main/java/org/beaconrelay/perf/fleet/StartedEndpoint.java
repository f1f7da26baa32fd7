package org.beaconrelay.perf.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.beaconrelay.app.commands.prove.ReadyLine;
import org.beaconrelay.perf.MeasuredProcess;

/// A bridge or broker that a tool has started, and that is ready.
///
/// **Owns:** the process.
public final class StartedEndpoint implements AutoCloseable {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
  private static final int POLL_MS = 50;

  /// The prefix of a line in which an endpoint reports a problem.
  private static final String PROBLEM = "beacon: ";

  private final Process process;
  private final Path log;
  private final ReadyLine ready;

  private StartedEndpoint(Process process, Path log, ReadyLine ready) {
    this.process = process;
    this.log = log;
    this.ready = ready;
  }

  /// @param log gets its output
  static StartedEndpoint start(String role, ProcessBuilder builder, Path log)
      throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      long giveUpNs = System.nanoTime() + READY_TIMEOUT.toNanos();
      while (process.isAlive() && giveUpNs - System.nanoTime() > 0) {
        Optional<String> ready =
            Files.readAllLines(log).stream().filter(ReadyLine::isReady).findFirst();
        if (ready.isPresent()) {
          return new StartedEndpoint(process, log, new ReadyLine(ready.get()));
        }
        Thread.sleep(POLL_MS);
      }
      throw new IOException(
          "the %s is not ready; its output: %s"
              .formatted(role, String.join("; ", Files.readAllLines(log))));
    } catch (IOException | InterruptedException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /// Where a broker listens.
  public InetSocketAddress address() {
    return ready.address();
  }

  public MeasuredProcess measured() {
    return new MeasuredProcess(process.toHandle());
  }

  /// Since it was ready.
  Optional<String> lastProblem() throws IOException {
    try {
      return Files.readAllLines(log).stream()
          .dropWhile(line -> !ReadyLine.isReady(line))
          .filter(line -> line.contains(PROBLEM))
          .map(line -> line.substring(line.indexOf(PROBLEM) + PROBLEM.length()))
          .reduce((_, later) -> later);
    } catch (NoSuchFileException _) {
      return Optional.empty(); // a signal has ended the tool, which deletes its folder
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
