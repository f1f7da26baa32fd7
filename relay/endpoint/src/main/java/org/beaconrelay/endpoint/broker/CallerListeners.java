package org.beaconrelay.endpoint.broker;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.broker.ListenerChange.Predecessor;
import org.beaconrelay.endpoint.broker.ListenerTable.Row;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.machines.broker.Entrance;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.jspecify.annotations.Nullable;

/// The holder of a broker's [ListenerTable]. A start, a take-over and a reload each prepare a
/// [ListenerChange], and commit it.
///
/// **Thread:** any, but one change at a time.
final class CallerListeners {
  /// Gets each caller, on the loop.
  interface Owner {
    void onCaller(Descriptor caller, OpenRequest request, Entrance entrance);
  }

  private final IoLoop loop;
  private final Owner owner;
  private final Supplier<List<BridgeStatus>> bridges;
  private final EndpointObserver observer;
  private volatile ListenerTable table;

  /// The addresses at which only the other process listens. Null unless a take-over is under way.
  private @Nullable Set<SocketAddress> givenUp;

  /// The uncommitted change of a take-over, from [#bind] until [#start].
  private @Nullable Change pending;

  /// @param bridges see [Listener#grants]
  CallerListeners(
      IoLoop loop,
      Broker.Settings settings,
      Owner owner,
      Supplier<List<BridgeStatus>> bridges,
      EndpointObserver observer) {
    this.loop = loop;
    this.table = new ListenerTable(settings.listen(), settings.socketAccess(), List.of());
    this.owner = owner;
    this.bridges = bridges;
    this.observer = observer;
  }

  ListenerTable table() {
    return table;
  }

  /// Listens at each address. At a take-over, it only adopts sockets, and nothing changes for
  /// callers until [#start].
  ///
  /// @param inherited descriptors of sockets that listen already. It removes each one that it uses.
  synchronized void open(Map<SocketAddress, Integer> inherited) throws IOException {
    if (!inherited.isEmpty()) {
      adopt(inherited);
      return;
    }
    try (Change change = new Change()) {
      prepare(table.wanted(), table.access(), change);
      change.commit();
      List<String> undone = change.followUp();
      if (!undone.isEmpty()) {
        throw new IOException(undone.getFirst());
      }
    } catch (IOException e) {
      throw e.getCause() instanceof IOException why ? why : e; // a start names all addresses
    }
  }

  private void adopt(Map<SocketAddress, Integer> inherited) {
    List<Row> rows = new ArrayList<>();
    for (Listener each : table.wanted()) {
      Integer descriptor = inherited.remove(each.address());
      if (descriptor != null) {
        rows.add(new Row(each, CallerListener.adopt(loop, each.address(), descriptor, observer)));
      }
    }
    table = new ListenerTable(table.wanted(), table.access(), List.copyOf(rows));
    givenUp = Set.copyOf(inherited.keySet());
  }

  /// Prepares a take-over, if one is under way. After a failure, [#close] gives everything back.
  synchronized void bind(Set<String> earlierFiles) throws IOException {
    if (givenUp != null) {
      Predecessor predecessor = new Predecessor(earlierFiles, givenUp);
      givenUp = null;
      pending = new Change();
      prepare(table.wanted(), table.access(), predecessor, pending);
    }
  }

  /// Commits what [#bind] has prepared.
  synchronized void start() {
    Change change = pending;
    pending = null;
    if (change != null) {
      change.commit();
      change.followUp().forEach(observer::onProblem); // the other process has left, so go on
    }
  }

  /// See [ListenerChange#prepare].
  void prepare(List<Listener> wanted, SocketAccess access, Change change) throws IOException {
    prepare(wanted, access, null, change);
  }

  private void prepare(
      List<Listener> wanted, SocketAccess access, @Nullable Predecessor predecessor, Change change)
      throws IOException {
    ListenerChange sockets = new ListenerChange(loop, observer, table, wanted, access, predecessor);
    sockets.prepare(change);
    change.onCommit(() -> use(sockets.table()));
  }

  private void use(ListenerTable next) {
    List<CallerListener> earlier = table.listeners();
    List<CallerListener> removed = new ArrayList<>(earlier);
    removed.removeAll(next.listeners());
    table = next;
    loop.await(
        () -> {
          // These callers came under the earlier table, and a close would reset them.
          earlier.forEach(listener -> listener.socket.acceptWaiting());
          next.rows().forEach(this::serve);
          removed.forEach(listener -> listener.socket.close());
        });
    removed.forEach(CallerListener::close); // deletes files, which can block
    loop.await(() -> {}); // the sockets start and close in tasks of their own
  }

  private void serve(Row row) {
    Entrance entrance = () -> row.grants(bridges.get()).stream().allMatch(table.grants()::include);
    String service = row.wanted().service();
    row.listener()
        .start((caller, from) -> owner.onCaller(caller, new OpenRequest(service, from), entrance));
  }

  /// With the ports that were selected, as soon as each has its socket.
  List<Listener> addresses() {
    ListenerTable now = table;
    return now.rows().size() < now.wanted().size()
        ? now.wanted()
        : now.rows().stream().map(Row::bound).toList();
  }

  Map<SocketAddress, Integer> descriptors() {
    return table.listeners().stream()
        .collect(Collectors.toMap(each -> each.address, each -> each.socket.descriptor()));
  }

  /// Closes the sockets, and leaves their files to another process.
  void leave() {
    table.listeners().forEach(CallerListener::leave);
  }

  synchronized void close() {
    if (pending != null) {
      pending.close();
      pending = null;
    }
    table.listeners().forEach(CallerListener::close);
  }
}
