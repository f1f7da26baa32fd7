package org.beaconrelay.app.takeover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.app.admin.http.AdminPort;
import org.beaconrelay.app.supervisor.Reloader;
import org.beaconrelay.app.supervisor.ServiceState;
import org.beaconrelay.app.supervisor.Supervisor;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.HeldFile;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.machines.Grants;
import org.beaconrelay.server.linux.DescriptorSocket;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.ErrnoException;
import org.beaconrelay.server.linux.TcpSockets;
import org.jspecify.annotations.Nullable;

/// The side of a take-over that the running process runs. It hands over to the next process of the
/// service, so that a restart refuses no caller.
///
/// Both run side by side for a while. The next process gets the listening sockets, and says when it
/// can serve. Until then, this one accepts connections. They meet at a socket in the runtime
/// directory. This process ends when that is deleted, or when its [Lease] is over.
///
/// The offer to the next process is a line with the name of the service, a line with the address of
/// each descriptor, and a line for each further fact. A process ignores facts that it does not
/// know.
///
/// **Thread:** any. **Owns:** a thread, `beacon-successor`.
public final class TakeOverListener {
  /// The relay, bridge or broker that is handed over.
  public interface Service {
    /// The descriptors of the listening sockets.
    Map<SocketAddress, Integer> sockets();

    /// Identifies the files of its Unix sockets.
    default Set<String> socketFiles() {
      return Set.of();
    }

    /// The [WorkingParts] by name, and whether each works at the moment.
    Map<String, Boolean> parts() throws InterruptedException;

    /// The access that it gives at the moment. Empty for a service that drains as soon as it is
    /// replaced, so that no later process has to stop it.
    Optional<Grants> grants();

    int openConnections();

    /// Closes the listening sockets. The next process accepts connections already.
    void stopListening();

    /// Whether this process can end: its open connections have finished, or their time is over.
    boolean hasFinished();
  }

  static final String PREFIX = "successor.";
  static final String STARTING = "starting.";
  static final String READY = "ready";
  static final String ADMIN = "admin ";
  static final String FILE = "file ";
  static final String WORKS = "works ";
  static final String FAILS = "fails ";
  static final String USER = "user " + System.getProperty("user.name");
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);
  private static final Duration FOREVER = Duration.ofDays(20);

  private final Path directory;
  private final Path file;
  private final Path startingFile;
  private final String role;
  private final Service service;
  private final Reloader reloader;
  private final Terminal terminal;
  private final Lease lease;
  private final EarlierProcesses earlier;
  private @Nullable DescriptorSocket listener;

  /// The next process does not inherit it, but binds its own beside it.
  private @Nullable AdminPort admin;

  private boolean shouldListen;
  private boolean hasWarned;
  private volatile boolean isReplaced;

  /// The next processes that are connected.
  private final AtomicInteger successors = new AtomicInteger();

  private TakeOverListener(
      Path directory, String role, Service service, Reloader reloader, Terminal terminal) {
    this.reloader = reloader;
    this.directory = directory;
    this.file = directory.resolve(PREFIX + ProcessHandle.current().pid());
    this.startingFile = directory.resolve(STARTING + ProcessHandle.current().pid());
    this.role = role;
    this.service = service;
    this.terminal = terminal;
    this.lease = new Lease(directory, System::nanoTime);
    this.earlier = new EarlierProcesses(directory);
  }

  /// @return null without a runtime directory
  public static @Nullable TakeOverListener of(
      String role, Service service, Reloader reloader, Terminal terminal) {
    Path directory = Supervisor.runtimeDirectory(terminal);
    return directory == null
        ? null
        : new TakeOverListener(directory, role, service, reloader, terminal);
  }

  /// @param listener null without systemd
  public static ServiceState stateOf(@Nullable TakeOverListener listener, Reloader reloader) {
    return new ServiceState(
        listener == null ? List.of() : listener.earlier.list(),
        listener != null && listener.lease.isHeldByAnother(),
        reloader.notApplied(),
        HostNames.problem());
  }

  /// A name that tells services with the same runtime directory apart: role and control group,
  /// which a unit keeps.
  static String name(String role) throws IOException {
    return role + " " + controlGroup(ProcessHandle.current());
  }

  static String controlGroup(ProcessHandle process) throws IOException {
    return String.join(" ", Files.readAllLines(Path.of("/proc/" + process.pid() + "/cgroup")));
  }

  /// The files in the directory whose names are the prefix and a number, by that number.
  static SortedMap<Long, Path> filesOf(Path directory, String prefix) {
    SortedMap<Long, Path> found = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefix + "*")) {
      for (Path file : files) {
        String pid = file.getFileName().toString().substring(prefix.length());
        if (pid.matches("[0-9]{1,10}")) {
          found.put(Long.parseLong(pid), file);
        }
      }
    } catch (IOException _) {
      // The service has stopped, so there are none.
    }
    return found;
  }

  /// Keeps the script `serve` from passing on SIGTERM until the start is complete. Before that,
  /// `serve` cannot tell a restart from a stop, and the signal could leave nobody listening.
  public void markStarting() {
    try {
      Files.writeString(startingFile, "");
    } catch (IOException e) {
      terminal.warn("a second restart would now end this process: " + IoProblems.text(e));
    }
  }

  /// Lets the next process connect.
  public void listen() {
    shouldListen = true;
    Path first = directory.resolve("." + file.getFileName());
    try {
      Files.deleteIfExists(first);
      DescriptorSocket opened = DescriptorSocket.listen(first);
      try {
        try (HeldFile held = HeldFile.of(first)) {
          Files.setPosixFilePermissions(held.path(), PosixFilePermissions.fromString("rw-------"));
        }
        Files.move(first, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        opened.close();
        throw e;
      }
      if (listener != null) {
        listener.close();
      }
      listener = opened;
      hasWarned = false;
    } catch (IOException e) {
      warn(IoProblems.text(e));
    } catch (ErrnoException e) {
      warn(e.getMessage());
    }
  }

  private void warn(@Nullable String why) {
    if (!hasWarned) { // it tries again and again
      hasWarned = true;
      terminal.warn("no other process can take over at the next restart: " + why);
    }
  }

  /// Watches the earlier processes from now on. After [#listen], it also answers the next one.
  ///
  /// @param adminPort null for none
  public void start(@Nullable AdminPort adminPort) {
    admin = adminPort;
    endSharing();
    endUnwanted();
    Failures.startDaemon("beacon-successor", this::run);
  }

  /// Stops the earlier processes that give access which this one does not give. Call it after each
  /// reload.
  ///
  /// @return the PIDs of those that it could not stop
  public List<Long> endUnwanted() {
    return earlier.endUnwanted(service::grants, terminal);
  }

  /// Lets no process take over any more, because this one ends.
  public void end() {
    isReplaced = true;
    remove(file);
  }

  private static void remove(Path own) {
    try {
      Files.deleteIfExists(own);
    } catch (IOException _) {
      // If the user of the service has changed, only the new process may delete it, and does.
    }
  }

  private void run() throws InterruptedException {
    while (!isReplaced && mayLive()) {
      earlier.endHung(role, terminal);
      restoreFile();
      awaitSuccessor();
      remove(startingFile); // only now, because a signal to `serve` can have been on its way
    }
    if (listener != null) {
      listener.close();
      listener = null;
    }
    while (isReplaced && !service.hasFinished() && mayLive()) {
      Thread.sleep(CHECK_INTERVAL);
    }
    System.exit(0); // which ends the connections that are left
  }

  /// The next process deletes the file just before it takes over. If it dies between the two, later
  /// ones must still find this one. The first [#listen] can also have failed.
  private void restoreFile() {
    if (shouldListen && successors.get() == 0 && Files.notExists(file) && !isReplaced) {
      listen();
      if (isReplaced) {
        remove(file); // a stop has begun meanwhile
      }
    }
  }

  private void awaitSuccessor() throws InterruptedException {
    if (listener == null) {
      Thread.sleep(CHECK_INTERVAL);
      return;
    }
    try {
      DescriptorSocket successor = listener.accept(CHECK_INTERVAL);
      if (successor != null) {
        hasWarned = false;
        startServing(successor);
      }
    } catch (ErrnoException e) {
      // Such as "too many open files". The next process stays in the queue.
      warn(e.getMessage());
      Thread.sleep(ACCEPT_PAUSE);
    }
  }

  private void startServing(DescriptorSocket successor) {
    successors.incrementAndGet();
    try {
      Thread.ofPlatform().daemon().name("beacon-successor").start(() -> serve(successor));
    } catch (OutOfMemoryError noThread) {
      successors.decrementAndGet();
      successor.close(); // the next process exits, and does not kill this one for its silence
      throw noThread;
    }
  }

  private boolean mayLive() {
    if (lease.isOver()) {
      terminal.warn("this process ends, because its service no longer runs");
      return false;
    }
    return Files.isDirectory(directory);
  }

  private void serve(DescriptorSocket successor) {
    reloader.hold();
    try (successor) {
      List<String> lines = new ArrayList<>(List.of(name(role)));
      List<Integer> descriptors = new ArrayList<>();
      service
          .sockets()
          .forEach(
              (address, descriptor) -> {
                lines.add(Listener.format(address));
                descriptors.add(descriptor);
              });
      lines.add(USER);
      service.socketFiles().forEach(id -> lines.add(FILE + id));
      if (admin != null) {
        lines.add(ADMIN + Listener.format(admin.address()));
        admin.share(true);
      }
      service.parts().forEach((part, works) -> lines.add((works ? WORKS : FAILS) + part));
      earlier.record(service.grants().orElse(new Grants(List.of())), terminal);
      successor.send(String.join("\n", lines), descriptors);
      if (successor.receive(FOREVER).text().equals(READY)) {
        release();
      }
    } catch (ErrnoException e) {
      terminal.debug("the next process has ended: " + e.getMessage());
    } catch (IOException e) {
      terminal.warn("cannot hand over to the next process: " + IoProblems.text(e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      successors.decrementAndGet();
      reloader.release();
    }
    endSharing();
  }

  /// Clears SO_REUSEPORT. Otherwise another service of this user could get half of the connections.
  /// A port that was bound as a shared one stays open to programs of this user that set
  /// SO_REUSEPORT, because the kernel remembers that.
  private synchronized void endSharing() {
    if (!isReplaced) {
      share(service.sockets(), false, terminal);
      try {
        if (admin != null) {
          admin.share(false);
        }
      } catch (IOException e) {
        terminal.warn("the admin port stays shared: " + IoProblems.text(e));
      }
    }
  }

  /// See [TcpSockets#share].
  static void share(Map<SocketAddress, Integer> sockets, boolean isShared, Terminal terminal) {
    TcpSockets tcp = new TcpSockets();
    sockets.forEach(
        (address, descriptor) -> {
          int result = address instanceof InetSocketAddress ? tcp.share(descriptor, isShared) : 0;
          if (result < 0) {
            terminal.warn("cannot set SO_REUSEPORT: " + Errno.text(-result));
          }
        });
  }

  private synchronized void release() throws IOException {
    if (!isReplaced) {
      remove(file);
      service.stopListening();
      try {
        if (admin != null) {
          admin.close();
        }
      } finally {
        Failures.completes(() -> earlier.keepReporting(service::openConnections, terminal));
        isReplaced = true;
      }
    }
  }
}
