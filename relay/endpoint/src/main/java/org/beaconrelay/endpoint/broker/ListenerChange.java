package org.beaconrelay.endpoint.broker;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.jspecify.annotations.Nullable;

/// The preparation of the sockets for the next [ListenerTable], at a start, a take-over or a
/// reload. Files get their names and permissions only at the commit.
///
/// **Thread:** confined to one.
final class ListenerChange {
  /// The sockets of the other process in a take-over.
  ///
  /// @param files see [CallerListener#fileId]
  /// @param givenUp the addresses at which only that process listens
  record Predecessor(Set<String> files, Set<SocketAddress> givenUp) {}

  private final IoLoop loop;
  private final EndpointObserver observer;
  private final ListenerTable earlier;
  private final List<Listener> wanted;
  private final SocketAccess access;
  private final @Nullable Predecessor predecessor;
  private final List<@Nullable CallerListener> kept;
  private final Map<Integer, CallerListener> sockets = new TreeMap<>();
  private final Set<Path> paths = new HashSet<>();

  /// @param predecessor null unless it is a take-over
  ListenerChange(
      IoLoop loop,
      EndpointObserver observer,
      ListenerTable earlier,
      List<Listener> wanted,
      SocketAccess access,
      @Nullable Predecessor predecessor) {
    this.loop = loop;
    this.observer = observer;
    this.earlier = earlier;
    this.wanted = List.copyOf(wanted);
    this.access = access;
    this.predecessor = predecessor;
    this.kept = earlier.socketsFor(wanted);
  }

  /// @throws IOException if it cannot listen; its cause says only why, and not where
  void prepare(Change change) throws IOException {
    change.onAbort(() -> loop.await(() -> {})); // the loop closes the sockets
    // Shared ports come last: they get callers of the old socket, which a failure would reset.
    Comparator<Integer> order = Comparator.comparing(i -> isShared(wanted.get(i).address()));
    for (int i : IntStream.range(0, wanted.size()).boxed().sorted(order).toList()) {
      SocketAddress address = wanted.get(i).address();
      CallerListener old = kept.get(i);
      try {
        sockets.put(
            i, old != null && old.isReachable(files()) ? keep(old, change) : bind(address, change));
        requireOwnPath(address);
      } catch (IOException e) {
        throw new IOException(
            "cannot listen on %s of --listen: %s".formatted(nameOf(address), ErrorText.of(e)), e);
      }
    }
  }

  private Set<String> files() {
    return predecessor == null ? earlier.socketFiles() : predecessor.files();
  }

  /// A symbolic link can give one file two paths, and the second socket would replace the first.
  private void requireOwnPath(SocketAddress address) throws IOException {
    if (address instanceof UnixDomainSocketAddress unix) {
      Path path = unix.getPath();
      if (!paths.add(path.resolveSibling(".").toRealPath().resolve(path.getFileName()))) {
        throw new IOException("another listener has the same file");
      }
    }
  }

  private CallerListener keep(CallerListener listener, Change change) throws IOException {
    SocketAccess next =
        listener.address instanceof UnixDomainSocketAddress unix
            ? accessToApply(unix.getPath())
            : SocketAccess.DEFAULT;
    changeFile(listener, () -> listener.claim(next), change);
    return listener;
  }

  /// [SocketAccess#DEFAULT] leaves the file as it is.
  private SocketAccess accessToApply(Path path) throws IOException {
    if (predecessor == null && access.equals(earlier.access())) {
      return SocketAccess.DEFAULT;
    }
    SocketAccess next = SocketFile.accessOfNew(path, access); // an option can have been removed
    SocketFile.tryAccess(path, next);
    return next;
  }

  private CallerListener bind(SocketAddress address, Change change) throws IOException {
    List<CallerListener> inTheWay = inTheWayOf(address);
    inTheWay.forEach(old -> old.socket.setShared(true));
    try {
      CallerListener listener =
          CallerListener.bind(loop, address, isShared(address), access, observer);
      change.onAbort(listener::close);
      if (!inTheWay.isEmpty()) {
        listener.socket.setShared(false); // or another program could get half of its callers
      }
      changeFile(listener, listener::publish, change);
      return listener;
    } finally {
      inTheWay.forEach(old -> old.socket.setShared(false));
    }
  }

  /// The preparation has tested the step, but another program can change the directory meanwhile.
  private static void changeFile(CallerListener listener, Change.FollowUp step, Change change) {
    change.onCommit(
        () -> {
          try {
            step.run();
          } catch (IOException e) {
            change.afterCommit(
                () -> {
                  throw new IOException(
                      "cannot take over the file of %s: %s. Restart the broker"
                          .formatted(nameOf(listener.address), ErrorText.of(e)),
                      e);
                });
          }
        });
  }

  private boolean isShared(SocketAddress address) {
    return predecessor == null
        ? !inTheWayOf(address).isEmpty()
        : predecessor.givenUp().stream().anyMatch(other -> overlap(address, other));
  }

  /// The sockets that hold the port until the commit closes them.
  private List<CallerListener> inTheWayOf(SocketAddress address) {
    return earlier.listeners().stream()
        .filter(old -> !kept.contains(old) && overlap(address, old.address))
        .toList();
  }

  /// Whether the kernel lets only one of them listen.
  private static boolean overlap(SocketAddress first, SocketAddress second) {
    return first instanceof InetSocketAddress one
        && second instanceof InetSocketAddress other
        && one.getPort() == other.getPort()
        && (one.getAddress().isAnyLocalAddress() || other.getAddress().isAnyLocalAddress());
  }

  private static String nameOf(SocketAddress address) {
    return address instanceof InetSocketAddress ip ? "port " + ip.getPort() : "unix:" + address;
  }

  /// Call it in the commit, after the steps of [#prepare].
  ListenerTable table() {
    List<ListenerTable.Row> rows = new ArrayList<>();
    sockets.forEach((i, listener) -> rows.add(new ListenerTable.Row(wanted.get(i), listener)));
    return new ListenerTable(wanted, access, List.copyOf(rows));
  }
}
