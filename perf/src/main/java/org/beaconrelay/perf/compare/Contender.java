package org.beaconrelay.perf.compare;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.perf.Folders;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.pairs.ForwardedPairs;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.pairs.RelayedPairs;

/// A relay or a chain that was started to be measured, by the script of its name in perf/peers.
///
/// **Owns:** the process, its working folder, the source of its pairs, and the network of a chain.
public record Contender(
    String name, Path folder, int port, PairSource pairs, DelayedNetwork network, Process started)
    implements AutoCloseable {
  private static final int READY_TIMEOUT_S = 60;
  private static final int STOP_TIMEOUT_S = 5;
  private static final int POLL_MS = 20;
  private static final String OUTPUT = "output.log";
  private static final int FIRST_PORT = 10_000;
  private static final int PORTS = 20_000;
  private static final AtomicInteger nextPort =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

  /// Starts the relay, and waits until a pair can be opened through it.
  ///
  /// @param launcher the beginning of the command line, such as `taskset`
  /// @param roundTrip from one end of a chain through its relay to the other end, and back
  public static Contender start(
      Path scripts, String name, List<String> launcher, Duration roundTrip)
      throws IOException, InterruptedException {
    return start(scripts, name, launcher, roundTrip, RelayedPairs.TENANTS);
  }

  /// @param bridgeCas how many share the pairs through a Beacon relay
  static Contender start(
      Path scripts, String name, List<String> launcher, Duration roundTrip, int bridgeCas)
      throws IOException, InterruptedException {
    Path script = scripts.resolve(words(name).getFirst()).toAbsolutePath();
    Path folder = Files.createTempDirectory("beacon-perf-");
    InetSocketAddress address = freeAddress();
    ForwardedPairs forwarded = ForwardedPairs.through(address);
    InetSocketAddress secondAddress = freeAddress();
    PairSource pairs =
        switch (script.getFileName().toString()) {
          case "beacon-replicas" ->
              new RelayedPairs(address, secondAddress, new RelayTrust.Plain(), bridgeCas);
          case String relay when relay.startsWith("beacon") ->
              new RelayedPairs(address, address, new RelayTrust.Plain(), bridgeCas);
          default -> forwarded; // only Beacon's endpoints announce
        };
    List<String> command = new ArrayList<>(launcher);
    command.add(script.toString());
    command.addAll(words(name).stream().skip(1).toList());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(OUTPUT).toFile());
    // A round trip passes four times between a relay and an end.
    DelayedNetwork network = new DelayedNetwork(roundTrip.dividedBy(4));
    int relayPort = secondAddress.getPort();
    int bridgePort = freeAddress().getPort();
    Map<String, Integer> ports =
        Map.of(
            "FRONT_PORT", address.getPort(),
            "BACK_PORT", forwarded.bridgePort(),
            "RELAY_PORT", relayPort,
            "RELAY_VIA", network.portTo(relayPort),
            "BRIDGE_PORT", bridgePort,
            "BRIDGE_VIA", network.portTo(bridgePort));
    ports.forEach((variable, port) -> builder.environment().put(variable, String.valueOf(port)));
    Contender contender =
        new Contender(name, folder, address.getPort(), pairs, network, builder.start());
    // If this process is interrupted.
    Runtime.getRuntime().addShutdownHook(new Thread(contender.started::destroy));
    try {
      contender.awaitReady();
      return contender;
    } catch (IOException | InterruptedException e) {
      contender.close();
      throw e;
    }
  }

  /// The script of a contender, and its arguments.
  static List<String> words(String name) {
    return List.of(name.split("=", -1));
  }

  /// Never the same one twice, and below the ports that Linux gives to other sockets meanwhile
  /// (ip_local_port_range, ip(7)).
  private static InetSocketAddress freeAddress() throws IOException {
    for (int tries = 0; tries < PORTS; tries++) {
      int port = FIRST_PORT + nextPort.getAndIncrement() % PORTS;
      try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return (InetSocketAddress) probe.getLocalSocketAddress();
      } catch (BindException _) {
        // in use: try the next
      }
    }
    throw new IOException("no free port from %d on".formatted(FIRST_PORT));
  }

  private void awaitReady() throws IOException, InterruptedException {
    long giveUpNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_TIMEOUT_S);
    while (true) {
      try {
        pairs.open().close();
        return;
      } catch (IOException e) {
        if (!started.isAlive() || giveUpNs - System.nanoTime() < 0) {
          throw new IOException(
              "%s did not start: %s%n%s".formatted(name, e.getMessage(), output()), e);
        }
        Thread.sleep(POLL_MS);
      }
    }
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve(OUTPUT));
  }

  public MeasuredProcess process() {
    return new MeasuredProcess(started.toHandle());
  }

  @Override
  public void close() throws IOException {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(started.toHandle()), started.descendants()).toList();
    started.destroy();
    try (pairs;
        network) {
      if (!started.waitFor(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
        all.forEach(ProcessHandle::destroyForcibly);
      }
    } catch (InterruptedException _) {
      all.forEach(ProcessHandle::destroyForcibly);
      Thread.currentThread().interrupt();
    }
    Folders.delete(folder);
  }
}
