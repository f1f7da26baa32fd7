package org.beaconrelay.app.commands.relay;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.beaconrelay.app.admin.RelayAdmin;
import org.beaconrelay.app.admin.facts.LogFacts;
import org.beaconrelay.app.admin.facts.RelayFacts;
import org.beaconrelay.app.admin.http.AdminPort;
import org.beaconrelay.app.commands.doctor.KernelLimits;
import org.beaconrelay.app.log.ConnectionLog;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.LogDestinations;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.reload.ConfigReload;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.supervisor.FullCollections;
import org.beaconrelay.app.supervisor.Notifier;
import org.beaconrelay.app.supervisor.Reloader;
import org.beaconrelay.app.supervisor.Signals;
import org.beaconrelay.app.takeover.Predecessor;
import org.beaconrelay.app.takeover.TakeOver;
import org.beaconrelay.app.takeover.TakeOverListener;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.cluster.Cluster;
import org.beaconrelay.machines.Grants;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.server.HeapNeeds;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.RelayStartException;
import org.beaconrelay.server.SelfTest;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.EventLoops;
import org.jspecify.annotations.Nullable;

/// Runs a relay: starts it, and drains it on SIGTERM or SIGINT. Announces its stages: start,
/// config, ready, reload, drain and stop.
public final class RelayProcess {
  /// How long a stopping process waits for the connection log on a slow disk.
  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(5);

  private final CheckedRelay checked;
  private final RelaySettings settings;
  private final EventLoops loops;
  private final Terminal terminal;
  private final Notifier notifier;
  private final Reloader reloader;
  private final @Nullable ConnectionLog log;
  private @Nullable RelayAdmin admin;
  private @Nullable Cluster cluster;
  private @Nullable AdminPort adminPort;
  private volatile @Nullable TakeOverListener takeOverListener;

  RelayProcess(CheckedRelay checked, EventLoops loops, Terminal terminal) {
    this.checked = checked;
    this.loops = loops;
    this.settings = checked.settings();
    this.terminal = terminal;
    this.notifier = new Notifier(terminal);
    this.reloader = new Reloader(notifier, terminal);
    this.log =
        ConnectionLog.of(
            checked.log(),
            Math.min(settings.limits().maxLinks(), HeapNeeds.maxLinks(checked.host().heapBytes())),
            (what, why) ->
                terminal.warn("connection log: %s: %s".formatted(what, IoProblems.text(why))));
  }

  /// Starts the relay, and runs until SIGTERM or SIGINT end the process.
  ///
  /// @param file null if there is none that a reload can read
  /// @return an [ExitCode] if it could not start
  int run(Findings findings, @Nullable ConfigFile file) {
    loops.whenFailed(Failures::reportFatal);
    terminal.announce(startLine());
    terminal.announce(findings.line());
    TakeOver takeOver;
    Relay relay;
    try {
      checkDataPath();
      if (checked.hashes() != null) {
        Removals.awaitWholeList(checked.hashes(), terminal);
      }
      takeOver = TakeOver.begin("relay", checked.admin(), terminal);
      relay = start(takeOver);
    } catch (IOException | RelayStartException e) {
      if (takeOverListener != null) {
        takeOverListener.end();
      }
      if (Signals.isStopping()) {
        return ExitCode.OK;
      }
      terminal.complain(String.valueOf(e.getMessage()));
      return ExitCode.UNAVAILABLE;
    }
    Supplier<OptionValues> values = findings::values;
    if (file != null) {
      ConfigReload<RelayConfig> reload =
          new ConfigReload<>(
              RelayCommand.NAME,
              file,
              checked.config(),
              new RulesReload(relay, terminal),
              () -> {},
              terminal);
      reloader.watchOptions(reload);
      values = reload::values;
    }
    reloader.takeCharge();
    if (log != null) {
      Predecessor earlier = takeOver.earlier();
      log.startAfter(earlier == null ? CompletableFuture.completedStage(null) : earlier.end());
    }
    becomeReady(relay, values, file != null);
    if (takeOverListener != null) {
      takeOverListener.start(adminPort);
    }
    // After `ready`, to not delay it.
    FullCollections.start(() -> HeapNeeds.usualBytesFor(relay.openLinks() + unwrittenRecords()));
    HostWarnings.of(checked, KernelLimits.read()).forEach(terminal::warn);
    RelayIdentity identity = checked.tls().identity();
    ExpiryWarnings.warnUntilExit(
        () -> identity == null ? null : identity.certificate().certificate(),
        checked.tls().expiryAdvice(),
        terminal);
    return ExitCode.OK;
  }

  private int unwrittenRecords() {
    return log == null ? 0 : log.unwritten();
  }

  private KeyValueLine startLine() {
    BuildInfo build = BuildInfo.read();
    return new KeyValueLine("start")
        .add("version", build.version())
        .add("commit", build.commit())
        .add("jdk", Runtime.version())
        .add("transport", settings.engine().transport().label())
        .add("transport-reason", checked.transportReason())
        .add("data-path", Enums.word(settings.engine().dataPath()))
        .add("event-loops", settings.engine().eventLoops())
        .add("max-links", settings.limits().maxLinks());
  }

  private void checkDataPath() throws IOException {
    if (settings.engine().dataPath() == DataPath.COPY) {
      terminal.warn("data-path copy: every relayed byte passes through the memory of this process");
    }
    requireDataPath(settings);
  }

  /// @throws IOException if it does not work on this host; the message says what to do
  static void requireDataPath(RelaySettings settings) throws IOException {
    String fault = settings.engine().dataPath() == DataPath.COPY ? null : SelfTest.fault();
    if (fault != null) {
      throw new IOException(
          fault
              + ". Allow splice(2) for this process (seccomp profile, sandbox), or use --data-path"
              + " copy, which moves every byte through its memory");
    }
  }

  /// The message of its exception is shown to the user.
  private Relay start(TakeOver takeOver) throws IOException, RelayStartException {
    ServerSocket clusterPort = checked.cluster() == null ? null : listen(checked.cluster());
    checked.tls().sha256(); // waits for the certificate, so that no event loop has to
    try {
      checked.tls().keep();
    } catch (IOException e) {
      throw new IOException(
          "cannot keep the certificate in the directory of --identity: " + IoProblems.text(e), e);
    }
    Relay relay = new Relay(settings, loops, log);
    try {
      takeOverListener = TakeOverListener.of("relay", new Replaceable(relay), reloader, terminal);
      // With replicas, the others serve during a restart.
      takeOver.prepare(checked.cluster() == null ? takeOverListener : null);
      relay.bind(takeOver.sockets());
      if (log != null) {
        log.beginTotals(relay::takeDeliveredBytes);
      }
      takeOver.commit();
      relay.startListening();
    } catch (IOException | RelayStartException e) {
      relay.close();
      throw e;
    }
    adminPort = takeOver.complete();
    if (checked.cluster() != null && clusterPort != null) {
      cluster =
          Cluster.start(clusterPort, checked.cluster().settings(), relay.replicas(), terminal);
      ClusterIdentity identity = checked.cluster().identity();
      Thread.startVirtualThread(
          () ->
              ExpiryWarnings.warnUntilExit(
                  identity::certificate, ClusterIdentity.EXPIRY_ADVICE, terminal));
    }
    return relay;
  }

  private static ServerSocket listen(CheckedCluster config) throws IOException {
    InetSocketAddress address = config.settings().listen();
    try {
      return Cluster.listen(address);
    } catch (IOException e) {
      throw new IOException(
          "cannot listen on %s for other replicas: %s. Choose another address with --cluster-listen"
              .formatted(Addresses.format(address), IoProblems.text(e)),
          e);
    }
  }

  /// Gives way to the next process.
  private final class Replaceable implements TakeOverListener.Service {
    private final Relay relay;

    Replaceable(Relay relay) {
      this.relay = relay;
    }

    @Override
    public Map<SocketAddress, Integer> sockets() {
      return relay.sockets();
    }

    @Override
    public Map<String, Boolean> parts() {
      return Map.of();
    }

    @Override
    public Optional<Grants> grants() {
      return Optional.empty();
    }

    @Override
    public int openConnections() {
      return (int)
          Math.max(0, relay.count(Counter.PAIRS_OPENED) - relay.count(Counter.PAIRS_CLOSED));
    }

    @Override
    public void stopListening() {
      relay.stopListening();
      if (log != null) {
        log.onReplaced();
      }
      notifier.leave();
      reloader.leave();
    }

    /// The end of this process lets the endpoints continue at the next one.
    @Override
    public boolean hasFinished() {
      return true;
    }
  }

  /// Synchronized with [#stop], so that `ready` comes before `drain` even if a signal arrives now.
  private synchronized void becomeReady(
      Relay relay, Supplier<OptionValues> values, boolean reloads) {
    String sha256 = checked.tls().sha256();
    RefusalSummary refusals =
        new RefusalSummary(
            relay::count,
            () -> relay.count(Counter.CLOSED_UNTOLD),
            terminal::warn,
            System::nanoTime);
    refusals.start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(relay, refusals), "beacon-stop"));
    KeyValueLine ready =
        new KeyValueLine("ready")
            .add("listen", RelayOptions.LISTEN.type().format(relay.addresses()))
            .add("tls", checked.tls().label());
    if (sha256 != null) {
      ready.add("sha256", sha256);
    }
    if (adminPort != null) {
      ready.add("admin", Addresses.format(adminPort.address()));
    }
    if (cluster != null) {
      ready.add("cluster", Addresses.format(cluster.address()));
    }
    terminal.announce(ready);
    notifier.ready(ready, relay::responds);
    if (adminPort != null) {
      admin = new RelayAdmin(relay, facts(relay, values));
      admin.start(adminPort, () -> TakeOverListener.stateOf(takeOverListener, reloader));
    }
    reloader.start(files());
    Removals.start(checked, relay, cluster, reloads, terminal);
  }

  private List<FileWatch> files() {
    List<FileWatch> watches = new ArrayList<>();
    if (checked.tls() instanceof RelayTls.FromFiles(RelayIdentity own, CertificateFiles files)) {
      watches.add(own.watch(files, terminal));
    }
    HashList hashes = checked.hashes();
    if (hashes != null) {
      watches.add(hashes.watch(terminal));
    }
    if (checked.cluster() != null) {
      watches.add(checked.cluster().identity().watch(terminal));
    }
    return watches;
  }

  private RelayFacts facts(Relay relay, Supplier<OptionValues> values) {
    RelayIdentity identity = checked.tls().identity();
    return new RelayFacts(
        BuildInfo.read(),
        relay::settings,
        cluster,
        checked.host().limits().openFiles(),
        checked.tls().label(),
        checked.tls()::sha256,
        identity == null ? () -> null : () -> identity.certificate().certificate(),
        new LogFacts(
            checked.log(),
            LogDestinations.label(checked.log().destination()),
            Durations.format(checked.log().retention().atMost()),
            log),
        new DisclosedConfig(checked, values));
  }

  /// Ends the process itself, because a JVM exits with 143 after SIGTERM, which supervisors count
  /// as a failure.
  private synchronized void stop(Relay relay, RefusalSummary refusals) {
    int exitCode = ExitCode.FAILURE;
    try {
      reloader.hold();
      if (takeOverListener != null) {
        takeOverListener.end();
      }
      drain(relay);
      refusals.tellRest();
      exitCode = ExitCode.OK;
    } catch (InterruptedException e) {
      terminal.complain("interrupted while draining");
    } finally {
      Terminal.awaitWritten();
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private void drain(Relay relay) throws InterruptedException {
    if (admin != null) {
      admin.drain(); // first, so that probes fail before `drain` is printed
    }
    notifier.stopping(settings.timeouts().drain());
    terminal.announce(
        new KeyValueLine("drain").add("timeout", Durations.format(settings.timeouts().drain())));
    long startNs = System.nanoTime();
    long pairsBefore = relay.count(Counter.PAIRS_CLOSED);
    if (cluster != null) {
      cluster.close(); // first, so that other replicas use no link that is about to be rejected
    }
    relay.drain();
    long pairsDrained = relay.count(Counter.PAIRS_CLOSED);
    relay.close();
    long pairsAfter = relay.count(Counter.PAIRS_CLOSED);
    if (log != null) {
      log.stop(LOG_TIMEOUT);
    }
    terminal.announce(
        new KeyValueLine("stop")
            .add("pairs-ended", pairsDrained - pairsBefore)
            .add("pairs-reset", pairsAfter - pairsDrained)
            .add("took", Duration.ofNanos(System.nanoTime() - startNs).toMillis() + "ms"));
  }
}
