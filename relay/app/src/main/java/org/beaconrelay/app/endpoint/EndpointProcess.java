package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.beaconrelay.app.admin.EndpointAdmin;
import org.beaconrelay.app.admin.http.AdminPort;
import org.beaconrelay.app.admin.metrics.PartMetrics;
import org.beaconrelay.app.log.AccessLog;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.reload.ConfigReload;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.supervisor.FullCollections;
import org.beaconrelay.app.supervisor.Notifier;
import org.beaconrelay.app.supervisor.Reloader;
import org.beaconrelay.app.supervisor.Signals;
import org.beaconrelay.app.takeover.Predecessor;
import org.beaconrelay.app.takeover.TakeOver;
import org.beaconrelay.app.takeover.TakeOverListener;
import org.beaconrelay.app.takeover.WorkingParts;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.LogLevel;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.identity.IdentityWarnings;
import org.beaconrelay.machines.Grants;
import org.beaconrelay.server.Addresses;
import org.jspecify.annotations.Nullable;

/// Runs a bridge or a broker: starts it, and drains it on SIGTERM or SIGINT. Writes the same lines
/// to standard output as a relay: start, config, ready, reload, drain and stop. Problems go to
/// standard error.
public final class EndpointProcess<C extends RoleConfig> implements EndpointObserver {
  /// A running bridge or broker.
  ///
  /// @param readyLine printed when it can be used; gets the relays that are in use
  /// @param identity null if it has certificate files
  /// @param grants gets the configuration that is in use
  /// @param watches see [OtherFiles]
  public record Running<C extends RoleConfig>(
      Function<String, KeyValueLine> readyLine,
      Endpoint endpoint,
      @Nullable KeptIdentity identity,
      Function<C, Grants> grants,
      Function<RelayReload, Reloadable<C>> reloadable,
      List<FileWatch> watches) {}

  /// Starts a bridge or a broker. The message of its exception is shown to the user.
  public interface Starter<C extends RoleConfig> {
    /// @param takeOver has the sockets that listen already
    Running<C> start(EndpointObserver observer, TakeOver takeOver) throws IOException;
  }

  /// A stopping process waits so long for the access log on a slow disk.
  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(5);

  private final String role;

  private final EndpointConfig config;
  private final ConfigInUse inUse;
  private final Terminal terminal;
  private final Notifier notifier;
  private final Reloader reloader;
  private final RepeatedProblems problems;
  private final @Nullable AccessLog log;
  private @Nullable AdminPort adminPort;
  private @Nullable EndpointAdmin admin;
  private volatile @Nullable Running<C> running;
  private volatile @Nullable TakeOverListener takeOverListener;
  private volatile boolean usable;

  private volatile int exitCodeOfStop = ExitCode.OK;

  /// @param log is started and stopped with the process; null if there is none
  public EndpointProcess(CheckedEndpoint checked, Terminal terminal, @Nullable AccessLog log) {
    this.log = log;
    this.role = Enums.word(checked.role());
    this.config = checked.config();
    this.inUse = new ConfigInUse(checked);
    this.terminal = terminal;
    this.notifier = new Notifier(terminal);
    this.reloader = new Reloader(notifier, terminal);
    this.problems = new RepeatedProblems(terminal::complain, System::nanoTime);
  }

  /// Starts it, and runs until SIGTERM or SIGINT end the process.
  ///
  /// @param configLine every value in effect
  /// @param file null if there is none that a reload can read
  /// @return an [ExitCode] if it could not start
  public int run(C atStart, String configLine, @Nullable ConfigFile file, Starter<C> starter) {
    BuildInfo build = BuildInfo.read();
    terminal.announce(
        new KeyValueLine("start")
            .add("role", role)
            .add("version", build.version())
            .add("commit", build.commit())
            .add("jdk", Runtime.version()));
    terminal.announce(configLine);
    TakeOver takeOver;
    Running<C> started;
    try {
      Descriptor.requireResets();
      takeOver = TakeOver.begin(role, inUse.get().admin(), terminal);
      started = starter.start(this, takeOver);
    } catch (IOException e) {
      terminal.complain(String.valueOf(e.getMessage()));
      return ExitCode.UNAVAILABLE;
    }
    if (log != null) {
      log.start();
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(started), "beacon-stop"));
    Signals.onSecondStop(started.endpoint()::close);
    Endpoint endpoint = started.endpoint();
    IdentityKeeper keeper =
        started.identity() == null ? null : IdentityKeeper.start(inUse, started.identity(), this);
    if (keeper != null) {
      IdentityWarnings.start(keeper.identity()::status, terminal);
      reloader.onHangup(keeper::renewNow);
    }
    Supplier<C> current = () -> atStart;
    if (file != null) {
      Reloadable<C> parts = started.reloadable().apply(new RelayReload(inUse, started.identity()));
      ConfigReload<C> reload =
          new ConfigReload<>(role, file, atStart, parts, this::onReloaded, terminal);
      reloader.watchOptions(reload);
      current = reload::config;
    }
    List<FileWatch> watches =
        new ArrayList<>(
            keeper == null
                ? List.of(CertificateRenewal.watch(inUse, endpoint, terminal))
                : keeper.watches(terminal));
    watches.addAll(started.watches());
    reloader.start(watches);
    try {
      Predecessor earlier = takeOver.earlier();
      if (earlier != null) {
        WorkingParts.await(endpoint, earlier);
      }
      takeCallers(started, keeper, current, takeOver);
    } catch (IOException e) {
      if (Signals.isStopping()) {
        return ExitCode.OK;
      }
      String problem =
          "this configuration is not applied, and the earlier process goes on: " + e.getMessage();
      terminal.complain(Quoted.plain(problem));
      exitCodeOfStop = ExitCode.UNAVAILABLE;
      return exitCodeOfStop;
    }
    if (log != null) {
      log.setInCharge(true);
    }
    reloader.takeCharge();
    serve(started, keeper == null ? () -> IdentityStatus.NONE : keeper::status, build);
    if (takeOverListener != null) {
      takeOverListener.start(adminPort);
    }
    FullCollections.start(() -> 0);
    ExpiryWarnings.warnUntilExit(
        () -> endpoint.status().expiring(),
        keeper == null
            ? "the certificate of --cert or the bridge CA of --ca expires at %s. Replace it"
            : "the certificate expires at %s, and there is no new one. The messages above say why",
        terminal);
    return ExitCode.OK;
  }

  private void takeCallers(
      Running<C> started, @Nullable IdentityKeeper keeper, Supplier<C> current, TakeOver takeOver)
      throws IOException {
    Endpoint endpoint = started.endpoint();
    takeOverListener =
        TakeOverListener.of(role, new Replaceable(started, keeper, current), reloader, terminal);
    takeOver.prepare(takeOverListener);
    Predecessor earlier = takeOver.earlier();
    synchronized (this) { // a stop must not close the sockets half-way through
      endpoint.bind(earlier == null ? Set.of() : earlier.socketFiles());
      takeOver.commit();
      endpoint.startListening();
    }
    adminPort = takeOver.complete();
  }

  /// Synchronized with [#onReady] and [#stop], because a signal can arrive directly after `ready`.
  private synchronized void serve(
      Running<C> started, Supplier<IdentityStatus> identity, BuildInfo build) {
    running = started;
    if (adminPort != null) {
      admin = new EndpointAdmin(started.endpoint(), build, new PartMetrics(identity, log));
      admin.start(adminPort, () -> TakeOverListener.stateOf(takeOverListener, reloader));
    }
    // Do not wait for a relay: systemd would stop a bridge whose relay is down.
    notifier.ready("not connected to a relay yet", started.endpoint()::responds);
    announceReady();
  }

  /// Gives way to the next process.
  private final class Replaceable implements TakeOverListener.Service {
    private final Endpoint endpoint;
    private final @Nullable IdentityKeeper keeper;
    private final Supplier<Grants> grants;
    private long untilNs;

    Replaceable(Running<C> started, @Nullable IdentityKeeper keeper, Supplier<C> current) {
      this.endpoint = started.endpoint();
      this.grants = () -> started.grants().apply(current.get());
      this.keeper = keeper;
    }

    @Override
    public Map<SocketAddress, Integer> sockets() {
      return endpoint.sockets();
    }

    @Override
    public Set<String> socketFiles() {
      return endpoint.socketFiles();
    }

    @Override
    public Map<String, Boolean> parts() throws InterruptedException {
      return WorkingParts.parts(endpoint);
    }

    @Override
    public Optional<Grants> grants() {
      return Optional.of(grants.get());
    }

    @Override
    public int openConnections() {
      return endpoint.openConnections();
    }

    @Override
    public void stopListening() {
      synchronized (EndpointProcess.this) {
        running = null; // no `ready` any more
      }
      endpoint.stopListening();
      notifier.leave();
      reloader.leave();
      if (log != null) {
        log.setInCharge(false);
      }

      if (keeper != null && endpoint instanceof Broker) {
        keeper.stop(); // the next process renews the certificate that both have
      }
      untilNs = System.nanoTime() + config.finishTimeout().toNanos();
      terminal.inform(
          "another process takes new connections now. %d are open here, and can continue for %s"
              .formatted(endpoint.openConnections(), Durations.format(config.finishTimeout())));
    }

    @Override
    public boolean hasFinished() {
      if (keeper != null
          && keeper.identity().missesRevocations()) { // no metric shows that of a replaced process
        terminal.warn(
            "this replaced process would miss revocations: the store refuses it, or its directory"
                + " was imported. It stops");
        return true;
      }
      return endpoint.openConnections() == 0 || System.nanoTime() - untilNs > 0;
    }
  }

  @Override
  public synchronized void onReady() {
    usable = true;
    announceReady();
  }

  private void announceReady() {
    if (usable && running != null) {
      KeyValueLine ready = readyLine(running);
      terminal.announce(ready);
      notifier.status(ready);
    }
  }

  private KeyValueLine readyLine(Running<C> started) {
    KeyValueLine ready = started.readyLine().apply(inUse.get().relays().text());
    return adminPort == null ? ready : ready.add("admin", Addresses.format(adminPort.address()));
  }

  /// Not synchronized, because a stop holds the lock for its whole drain.
  private void onReloaded() throws IOException {
    List<Long> unstopped = takeOverListener == null ? List.of() : takeOverListener.endUnwanted();
    Running<C> started = running;
    if (usable && started != null) {
      notifier.status(readyLine(started));
    }
    if (!unstopped.isEmpty()) {
      throw new IOException(
          "cannot stop an earlier process, which goes on serving: run kill %s as root"
              .formatted(unstopped.stream().map(String::valueOf).collect(Collectors.joining(" "))));
    }
  }

  @Override
  public void onChange(boolean isLost, String change) {
    if (isLost) {
      terminal.warn(Quoted.plain(change));
    } else {
      terminal.inform(Quoted.plain(change));
    }
  }

  @Override
  public void onProblem(String problem) {
    problems.tell(problem);
  }

  @Override
  public void onDecision(Supplier<String> decision) {
    if (terminal.shows(LogLevel.DEBUG)) {
      terminal.debug(Quoted.plain(decision.get()));
    }
  }

  /// Ends the process itself, because a JVM exits with 143 after SIGTERM, which supervisors count
  /// as a failure.
  private synchronized void stop(Running<C> started) {
    int exitCode = ExitCode.FAILURE;
    try {
      running = null; // no `ready` after `drain`
      reloader.hold();
      if (takeOverListener != null) {
        takeOverListener.end();
      }
      notifier.stopping(config.drainTimeout());
      if (admin != null) {
        admin.drain(); // first, so that probes fail before `drain` is printed
      }
      terminal.announce(
          new KeyValueLine("drain")
              .add("connections", started.endpoint().openConnections())
              .add("timeout", Durations.format(config.drainTimeout())));
      long startNs = System.nanoTime();
      if (!config.drainIdleTimeout().isZero()) {
        started.endpoint().resetQuiet(config.drainIdleTimeout());
      }
      started.endpoint().drain(config.drainTimeout());
      if (started.identity() != null) {
        started.identity().onStop();
      }
      if (log != null) {
        log.stop(LOG_TIMEOUT);
      }
      problems.tellRest();
      terminal.announce(
          new KeyValueLine("stop")
              .add("took", Duration.ofNanos(System.nanoTime() - startNs).toMillis() + "ms"));
      exitCode = exitCodeOfStop;
    } catch (InterruptedException e) {
      terminal.complain("interrupted while draining");
    } finally {
      Terminal.awaitWritten();
      Runtime.getRuntime().halt(exitCode);
    }
  }
}
