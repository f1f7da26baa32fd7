package org.beaconrelay.app.takeover;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.beaconrelay.app.supervisor.ServiceState.Earlier;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.machines.Grants;

/// The processes of a service that were replaced, and finish their connections. Each has two files
/// in the runtime directory: with the number of its connections, and with its [Grants].
///
/// **Thread:** any.
final class EarlierProcesses {
  /// The most earlier processes that may run. Each takes the memory of a whole process.
  static final int LIMIT = 3;

  private static final String PREFIX = "finishing.";
  private static final String GRANTS = "grants.";

  /// Counted in checks, so that a pause of the whole host ends no process.
  private static final int RELAY_HUNG_AFTER_CHECKS = 15;

  /// The connections of a bridge or broker end with it, and must outlast a pause of 45 s.
  private static final int ENDPOINT_HUNG_AFTER_CHECKS = 50;

  private final Path directory;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /// Each process gets one SIGTERM, because a second would end its drain.
  private final Set<Long> stopped = new HashSet<>();

  /// Read once, because that takes a file descriptor.
  private final Instant ownStart = ProcessHandle.current().info().startInstant().orElseThrow();

  /// For each process: when it had last renewed its file, and in how many checks that has not
  /// changed.
  private Map<Long, Silence> silences = Map.of();

  private record Silence(long renewedMs, int checks) {}

  EarlierProcesses(Path directory) {
    this.directory = directory;
  }

  /// Lists a process that is about to be replaced.
  ///
  /// @return false if it stays unknown to later reloads and restarts
  boolean add(long pid, Terminal terminal) {
    try {
      write(PREFIX + pid, "");
      return true;
    } catch (IOException e) {
      terminal.warn("cannot record the earlier process, so it has to stop: " + IoProblems.text(e));
      return false;
    }
  }

  /// Writes the number of open connections to the file of this process, until it ends. That also
  /// shows that it does not hang.
  void keepReporting(IntSupplier connections, Terminal terminal) {
    Runnable step = () -> report(connections, terminal);
    Thread.ofPlatform()
        .daemon()
        .name("beacon-finishing")
        .start(
            () -> {
              while (true) {
                LockSupport.parkNanos(TakeOverListener.CHECK_INTERVAL.toNanos());
                Failures.completes(step);
              }
            });
    // Only with the thread: a number that is never renewed would get this process killed.
    step.run();
  }

  private void report(IntSupplier connections, Terminal terminal) {
    long pid = ProcessHandle.current().pid();
    try {
      write(PREFIX + pid, String.valueOf(connections.getAsInt()));
    } catch (IOException e) {
      // The file has to stay, or no later process would stop this one. A new time shows that it
      // still runs, and takes no descriptor or disk space.
      File file = directory.resolve(PREFIX + pid).toFile();
      if (file.setLastModified(System.currentTimeMillis()) && !hasWarned.getAndSet(true)) {
        terminal.warn("beacon status cannot count the connections here: " + IoProblems.text(e));
      }
    }
  }

  private void write(String name, String text) throws IOException {
    Path first = directory.resolve("." + name);
    Files.writeString(first, text);
    Files.move(first, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  /// Kills the processes that no longer report. systemd does not watch them, and bridges would wait
  /// forever at a relay that hangs. Call it regularly, from one thread.
  void endHung(String role, Terminal terminal) {
    int hungAfterChecks =
        role.equals("relay") ? RELAY_HUNG_AFTER_CHECKS : ENDPOINT_HUNG_AFTER_CHECKS;
    Map<Long, Silence> now = new HashMap<>();
    for (Earlier process : list()) {
      if (process.connections() >= 0) {
        long renewedMs = directory.resolve(PREFIX + process.pid()).toFile().lastModified();
        Silence before = silences.get(process.pid());
        int checks = before != null && before.renewedMs == renewedMs ? before.checks + 1 : 0;
        now.put(process.pid(), new Silence(renewedMs, checks));
        if (checks == hungAfterChecks) {
          terminal.warn("killing the earlier process %d, which hangs".formatted(process.pid()));
          ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
        }
      }
    }
    silences = now;
  }

  /// The oldest first. Deletes the files of those that have ended.
  List<Earlier> list() {
    return TakeOverListener.filesOf(directory, PREFIX).entrySet().stream()
        .flatMap(file -> read(file.getKey(), file.getValue()).stream())
        .sorted(Comparator.comparing(Earlier::started))
        .toList();
  }

  private Optional<Earlier> read(long pid, Path file) {
    ProcessHandle self = ProcessHandle.current();
    if (pid == self.pid()) {
      return Optional.empty(); // it is being replaced, and the next process needs this file
    }
    try {
      ProcessHandle process = ProcessHandle.of(pid).orElse(null);
      Instant started = process == null ? null : process.info().startInstant().orElse(null);
      if (process == null || started == null || !started.isBefore(ownStart)) {
        // A process that is younger than the file has got the number of one that has ended.
        if (started == null || started.isAfter(Files.getLastModifiedTime(file).toInstant())) {
          Files.deleteIfExists(file);
        }
        return Optional.empty();
      }
      if (!TakeOverListener.controlGroup(process).equals(TakeOverListener.controlGroup(self))) {
        return Optional.empty(); // another service with this directory
      }
      String text = Files.readString(file);
      return Optional.of(
          new Earlier(pid, started, text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1));
    } catch (IOException _) {
      return Optional.empty(); // it has just ended
    }
  }

  /// Records the access that this process gives, for all that come after it.
  synchronized void record(Grants grants, Terminal terminal) {
    long pid = ProcessHandle.current().pid();
    try {
      // An older record lacks what a reload has added, so it must not outlast a failed write.
      Files.deleteIfExists(directory.resolve(GRANTS + pid));
      write(GRANTS + pid, GrantsFile.format(grants));
    } catch (IOException e) {
      terminal.warn(
          "cannot record the access that process %d gives, so it cannot go on after a restart: %s"
              .formatted(pid, IoProblems.text(e)));
    }
  }

  /// Stops the processes that give access which this one does not, and the oldest beyond the limit.
  ///
  /// @param current see [TakeOverListener.Service#grants]
  /// @return the processes that it could not stop. The next call tries again.
  synchronized List<Long> endUnwanted(Supplier<Optional<Grants>> current, Terminal terminal) {
    Optional<Grants> own = current.get().map(GrantsFile::hashed);
    List<Long> kept = new ArrayList<>();
    List<Long> unwanted = new ArrayList<>();
    for (Earlier process : list()) {
      long pid = process.pid();
      if (stopped.contains(pid)) {
        continue;
      }
      Optional<String> why = own.flatMap(grants -> reasonToStop(pid, grants));
      if (why.isPresent()) {
        terminal.inform("stopping the earlier process %d, because %s".formatted(pid, why.get()));
        unwanted.add(pid);
      } else {
        kept.add(pid);
      }
    }
    for (long oldest : kept.subList(0, Math.max(0, kept.size() - LIMIT))) {
      terminal.warn(
          "stopping the earlier process %d, because at most %d may finish their connections"
              .formatted(oldest, LIMIT));
      unwanted.add(oldest);
    }
    for (long pid : unwanted) {
      if (stop(pid, terminal)) {
        stopped.add(pid);
      }
    }
    TakeOverListener.filesOf(directory, GRANTS)
        .forEach(
            (pid, file) -> {
              if (ProcessHandle.of(pid).isEmpty() && !file.toFile().delete()) {
                terminal.debug("cannot delete " + file);
              }
            });
    return unwanted.stream().filter(pid -> !stopped.contains(pid)).toList();
  }

  /// Unknown grants count as withdrawn: to cut a connection is better than to leave access open.
  private Optional<String> reasonToStop(long pid, Grants own) {
    try {
      Grants given = GrantsFile.parse(Files.readString(directory.resolve(GRANTS + pid)));
      String options = String.join(" and ", given.withdrawnBy(own));
      return options.isEmpty()
          ? Optional.empty()
          : Optional.of("the change of %s withdraws access".formatted(options));
    } catch (IOException e) {
      return Optional.of("the access that it gives is unknown: " + IoProblems.text(e));
    }
  }

  /// @return false if it goes on
  static boolean stop(long pid, Terminal terminal) {
    ProcessHandle process = ProcessHandle.of(pid).orElse(null);
    if (process != null && !process.destroy() && process.isAlive()) {
      terminal.warn("cannot stop the earlier process %d: run kill %1$d as root".formatted(pid));
      return false;
    }
    return true;
  }
}
