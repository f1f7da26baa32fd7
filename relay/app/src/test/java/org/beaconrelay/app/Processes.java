package org.beaconrelay.app;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.testing.Patience;

/// Starts the relays, bridges and brokers of a test, and kills them at its end.
///
/// **Thread:** any.
final class Processes implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Path folder;
  private final List<BeaconProcess> started = new CopyOnWriteArrayList<>();

  /// @param folder where standard error goes
  Processes(Path folder) {
    this.folder = folder;
  }

  /// An immutable command line, which can start several processes.
  final class Command {
    private final List<String> launcher;
    private final List<String> arguments;

    private Command(List<String> launcher, List<String> arguments) {
      this.launcher = List.copyOf(launcher);
      this.arguments = List.copyOf(arguments);
    }

    Command with(String... options) {
      return with(List.of(options));
    }

    Command with(List<String> options) {
      return new Command(launcher, Stream.concat(arguments.stream(), options.stream()).toList());
    }

    /// Adds the address and the pin of a relay with outer TLS.
    Command through(RelayJar relay) {
      return with(
          "--relay=127.0.0.1:" + relay.address().getPort(),
          "--relay-pin=" + relay.readyLine().certificateSha256());
    }

    /// @param launcher see [BeaconProcess#start]
    Command launchedBy(List<String> launcher) {
      return new Command(launcher, arguments);
    }

    /// Starts a process with further options.
    BeaconProcess start(String... options) throws IOException {
      BeaconProcess process = BeaconProcess.start(launcher, folder, with(options).arguments);
      started.add(process);
      return process;
    }

    /// The same, and waits until it is ready.
    BeaconProcess startReady(String... options) throws IOException {
      BeaconProcess process = start(options);
      process.awaitReady();
      return process;
    }
  }

  /// @param arguments the name of the command first
  Command command(String... arguments) {
    return command(List.of(arguments));
  }

  Command command(List<String> arguments) {
    return new Command(List.of(), arguments);
  }

  /// Starts a relay with outer TLS on a free port, and waits until it is ready.
  RelayJar startRelay() throws IOException {
    RelayJar relay = RelayJar.readyWithTls(folder);
    started.add(relay);
    return relay;
  }

  /// Starts a broker on a free port, and does not wait for it.
  BeaconProcess startBroker(String invitation, String... options) throws IOException {
    return command("broker", "--invite=" + invitation, "--listen=127.0.0.1:0").start(options);
  }

  /// Standard error of all processes.
  String allErr() {
    return started.stream().map(BeaconProcess::allErr).collect(Collectors.joining());
  }

  /// Kills all processes, and returns their standard output and standard error.
  String killAndReadAll() throws InterruptedException {
    StringBuilder output = new StringBuilder();
    for (BeaconProcess process : started) {
      output.append(process.killAndReadAll());
    }
    return output.toString();
  }

  /// Waits until all are gone, so that none writes to a folder that JUnit is deleting.
  @Override
  public void close() {
    started.forEach(BeaconProcess::close);
    Patience.until(
        PATIENCE, "all processes end", () -> started.stream().noneMatch(BeaconProcess::isAlive));
  }
}
