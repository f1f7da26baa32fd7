package org.beaconrelay.app.supervisor;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.beaconrelay.app.terminal.IoProblems;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.ServiceAddresses;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.server.linux.DescriptorSocket;
import org.beaconrelay.server.linux.DescriptorSocket.Message;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.ErrnoException;
import org.jspecify.annotations.Nullable;

/// The process that has served until now: see [Succession].
///
/// **Thread:** confined to one at a time.
///
/// @param sockets the descriptors of its listening sockets. A caller that uses one has to remove it
///   from the map, because [#relieve] closes the others. Other addresses with their ports can be
///   bound too.
/// @param facts the lines of its offer after the addresses
public record Predecessor(
    DescriptorSocket connection,
    long pid,
    Map<SocketAddress, Integer> sockets,
    List<String> facts,
    Terminal terminal) {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  /// @return null if there is none, such as at the first start
  public static @Nullable Predecessor find(String role, Terminal terminal) {
    Path directory = Succession.directory(terminal);
    if (directory == null) {
      return null;
    }
    try {
      String name = Succession.name(role);
      for (Path file : Succession.filesOf(directory, Succession.PREFIX).values()) {
        Predecessor found = connect(file, name, terminal);
        if (found != null) {
          return found;
        }
      }
    } catch (IOException e) {
      terminal.warn("cannot look for the earlier process: " + IoProblems.text(e));
    }
    return null;
  }

  private static @Nullable Predecessor connect(Path file, String name, Terminal terminal)
      throws IOException {
    DescriptorSocket connection;
    try {
      connection = DescriptorSocket.connect(file);
    } catch (ErrnoException e) {
      if (e.errno() == Errno.ECONNREFUSED) {
        Files.deleteIfExists(file); // left by a process that was killed
      } else if (!Files.notExists(file)) {
        terminal.warn(
            "cannot connect to the earlier process at %s: %s".formatted(file, e.getMessage()));
      }
      return null;
    }
    try {
      Message offer = connection.receive(ANSWER_TIMEOUT);
      List<String> lines = offer.text().lines().toList();
      if (!lines.isEmpty() && lines.getFirst().equals(name)) {
        Map<SocketAddress, Integer> sockets = read(lines, offer.descriptors(), connection);
        Succession.share(sockets, true, terminal);
        List<String> facts = lines.stream().skip(1L + offer.descriptors().size()).toList();
        return new Predecessor(connection, connection.peerPid(), sockets, facts, terminal);
      }
      offer.descriptors().forEach(connection::discard);
      connection.close();
      return null; // another service
    } catch (ErrnoException e) {
      kill(connection, e, terminal);
      connection.close();
      return null;
    }
  }

  /// @param lines the name of the service, and the address of each descriptor
  private static Map<SocketAddress, Integer> read(
      List<String> lines, List<Integer> descriptors, DescriptorSocket connection) {
    Map<SocketAddress, Integer> sockets = new HashMap<>();
    for (int i = 0; i < Math.min(lines.size() - 1, descriptors.size()); i++) {
      try {
        sockets.put(ServiceAddresses.parse(lines.get(i + 1)), descriptors.get(i));
      } catch (BadValueException _) {
        connection.discard(descriptors.get(i)); // a later version can know other addresses
      }
    }
    return sockets;
  }

  private static void kill(DescriptorSocket connection, ErrnoException why, Terminal terminal) {
    try {
      ProcessHandle process = ProcessHandle.of(connection.peerPid()).orElse(null);
      if (process != null && process.destroyForcibly()) {
        terminal.warn("ended the earlier process, which does not answer: " + why.getMessage());
        process.onExit().join();
      } else {
        terminal.warn("the earlier process does not answer: " + why.getMessage());
      }
    } catch (ErrnoException _) {
      // It has ended by itself.
    }
  }

  /// Whether it tells nothing but its sockets.
  public boolean isOfEarlierVersion() {
    return facts.isEmpty();
  }

  /// The kernel lets only processes of one user share a port.
  public boolean canSharePorts() {
    return facts.contains(Succession.USER);
  }

  /// Whether its admin port is in the way of one at this address.
  public boolean hasAdminAt(InetSocketAddress address) {
    return valuesOf(Succession.ADMIN).stream()
        .anyMatch(
            text -> {
              try {
                return ServiceAddresses.parse(text) instanceof InetSocketAddress own
                    && Addresses.overlap(address, own);
              } catch (BadValueException _) {
                return false; // a later version can know other addresses
              }
            });
  }

  /// The parts that work: see [Succession.Service#parts].
  public Set<String> working() {
    return valuesOf(Succession.WORKS);
  }

  /// The parts that do not.
  public Set<String> failing() {
    return valuesOf(Succession.FAILS);
  }

  private Set<String> valuesOf(String prefix) {
    return facts.stream()
        .filter(fact -> fact.startsWith(prefix))
        .map(fact -> fact.substring(prefix.length()))
        .collect(Collectors.toSet());
  }

  /// Completes when the process has ended. Until then, it writes to its log.
  public CompletionStage<?> end() {
    return ProcessHandle.of(pid)
        .<CompletionStage<?>>map(ProcessHandle::onExit)
        .orElse(CompletableFuture.completedStage(null));
  }

  /// Waits a moment, and tells whether it has ended.
  public boolean awaitEnd(Duration atMost) {
    try {
      return connection.hasInput(atMost);
    } catch (ErrnoException _) {
      return true;
    }
  }

  /// Lets this process serve alone. Returns when the other one has stopped to listen.
  public void relieve() {
    sockets.values().forEach(connection::discard); // nobody wants to listen there any more
    Path directory = requireNonNull(Succession.directory(terminal));
    new EarlierProcesses(directory).add(pid, terminal);
    try {
      removeFile(directory);
      connection.send(Succession.READY, List.of());
      connection.receive(ANSWER_TIMEOUT);
    } catch (ErrnoException e) {
      kill(connection, e, terminal);
    } finally {
      connection.close();
    }
  }

  /// After a change of the service's user, the earlier process cannot do this. One of version
  /// 1964f711 would then go on listening.
  private void removeFile(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(Succession.PREFIX + pid));
    } catch (IOException e) {
      terminal.warn("cannot delete the socket of the earlier process: " + IoProblems.text(e));
    }
  }
}
