package org.beaconrelay.perf.fleet;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.beaconrelay.app.curves.NativeCurves;
import org.beaconrelay.app.endpoint.SwarmBroker;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.perf.Folders;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.Progress;
import org.jspecify.annotations.Nullable;

/// A bridge that a tool starts on the cores of its relay, with a [TestService] behind it, and its
/// brokers on the cores of the tool. A broker has its own process, or runs in the tool's.
///
/// **Owns:** the processes and the service. The shared brokers and the temporary folder stay until
/// this process ends.
public final class OwnEndpoints implements Closeable, EndpointObserver {
  /// How the threads of the shared brokers are named.
  public static final String SHARED_THREADS = "brokers";

  private static final Duration LIFETIME = Duration.ofDays(1);

  /// Brokers may share one core. If more of them dialled at once, their handshakes would time out.
  private static final int AT_ONCE = 16;

  private final Path folder;
  private final TestService service;
  private final StartedEndpoint bridge;
  private final List<StartedEndpoint> processes = new ArrayList<>();
  private final List<SwarmBroker> prepared = new ArrayList<>();
  private final List<InetSocketAddress> shared = new ArrayList<>();
  private @Nullable IoLoops loops;
  private int invited;
  private volatile @Nullable String sharedProblem;

  private OwnEndpoints(Path folder, TestService service, StartedEndpoint bridge) {
    this.folder = folder;
    this.service = service;
    this.bridge = bridge;
  }

  /// Returns when the bridge is ready.
  public static OwnEndpoints start(OwnRelay relay, List<String> bridgeFlags)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("beacon-chain-");
    // It has the key of a CA, so it must also go if the tool is interrupted.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder)));
    TestService service =
        TestService.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "bridge",
                "--relay=127.0.0.1:" + relay.address().getPort(),
                relay.trust() instanceof RelayTrust.Plain
                    ? "--relay-tls=off"
                    : "--relay-pin=" + relay.run().ready().certificateSha256(),
                "--proxy=off",
                "--identity=" + folder.resolve("bridge"),
                BridgeOptions.SERVICES.flag() + "=127.0.0.1:" + service.port()));
    arguments.addAll(bridgeFlags);
    try {
      return new OwnEndpoints(
          folder,
          service,
          StartedEndpoint.start("bridge", relay.beside(arguments), folder.resolve("bridge.log")));
    } catch (IOException | InterruptedException e) {
      service.close();
      throw e;
    }
  }

  public MeasuredProcess bridge() {
    return bridge.measured();
  }

  /// So many brokers with a process each. A caller has got through each of them.
  public List<StartedEndpoint> brokerProcesses(int count) throws IOException, InterruptedException {
    while (processes.size() < count) {
      Progress.update("%d of %d brokers run".formatted(processes.size(), count));
      Path identity = enrol(inviter());
      processes.add(
          StartedEndpoint.start(
              "broker",
              OwnRelay.besideThisProcess(
                  List.of(
                      "broker", "--identity=" + identity, "--listen=127.0.0.1:0", "--proxy=off")),
              folder.resolve(identity.getFileName() + ".log")));
      await(processes.getLast().address());
    }
    return List.copyOf(processes.subList(0, count));
  }

  public void endBrokerProcesses() {
    processes.forEach(StartedEndpoint::close);
    processes.clear();
  }

  /// So many brokers in this process. A caller has got through each of them.
  public List<InetSocketAddress> sharedBrokers(int count) throws IOException, InterruptedException {
    prepareShared(count - shared.size());
    connectShared();
    return List.copyOf(shared.subList(0, count));
  }

  /// Gives further shared brokers their certificates. That costs bridge and relay nothing.
  public void prepareShared(int count) throws IOException {
    Inviter inviter = inviter();
    while (prepared.size() < count) {
      Progress.update("%d of %d brokers have a certificate".formatted(prepared.size(), count));
      prepared.add(
          new SwarmBroker(
              Map.of(
                  EndpointOptions.KEPT_IDENTITY, enrol(inviter).toString(),
                  BrokerOptions.LISTEN, "127.0.0.1:0",
                  EndpointOptions.PROXY, "off")));
    }
  }

  /// Starts the prepared brokers, and returns when a caller has got through each.
  public void connectShared() throws IOException, InterruptedException {
    if (loops == null) {
      NativeCurves.install(Progress::say); // as `beacon broker` does
      loops =
          IoLoops.start(SHARED_THREADS, MeasuredProcess.coresOf(ProcessHandle.current()).size());
    }
    Queue<InetSocketAddress> started = new ArrayDeque<>();
    while (!prepared.isEmpty() || !started.isEmpty()) {
      if (!prepared.isEmpty() && started.size() < AT_ONCE) {
        started.add(prepared.removeLast().start(loops.next(), this));
      } else {
        await(started.element());
        shared.add(started.remove());
        Progress.update("%d brokers have a tunnel".formatted(shared.size()));
      }
    }
  }

  private Inviter inviter() throws IOException {
    try {
      return new Inviter(folder.resolve("bridge"), LIFETIME);
    } catch (PkiException e) {
      throw new IOException("cannot read the identity of the bridge: " + e.problem(), e);
    }
  }

  /// @return the identity of a further broker
  private Path enrol(Inviter inviter) throws IOException {
    String name = "broker-" + invited++;
    try {
      inviter.enrol(inviter.invite(name), folder.resolve(name));
      return folder.resolve(name);
    } catch (PkiException e) {
      throw new IOException("cannot invite a broker: " + e.problem(), e);
    }
  }

  private void await(InetSocketAddress broker) throws IOException, InterruptedException {
    try {
      Brokers.requireTestService(broker, Brokers.ANSWER_TIMEOUT);
    } catch (IOException e) {
      throw new IOException("no caller gets through a new broker", e);
    }
  }

  /// The last problem that the bridge has reported, and one of a broker, as sentences.
  public List<String> problems() throws IOException {
    List<String> problems = new ArrayList<>();
    bridge.lastProblem().ifPresent(text -> problems.add("The bridge said: " + text));
    Optional<String> ofBroker = Optional.ofNullable(sharedProblem);
    for (StartedEndpoint broker : processes) {
      ofBroker = ofBroker.isPresent() ? ofBroker : broker.lastProblem();
    }
    ofBroker.ifPresent(text -> problems.add("A broker said: " + text));
    return problems;
  }

  @Override
  public void onReady() {}

  @Override
  public void onChange(boolean isLost, String change) {
    if (isLost) {
      onProblem(change);
    }
  }

  @Override
  public void onProblem(String problem) {
    sharedProblem = problem;
  }

  @Override
  public void close() throws IOException {
    endBrokerProcesses();
    bridge.close();
    service.close();
  }

  private static void delete(Path folder) {
    try {
      Folders.delete(folder);
    } catch (IOException e) {
      Progress.say("Cannot delete %s: %s".formatted(folder, IoProblems.text(e)));
    }
  }
}
