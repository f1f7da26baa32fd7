package org.beaconrelay.endpoint.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Grants;
import org.jspecify.annotations.Nullable;

/// The listeners of a broker at one time. Immutable: a reload replaces it.
///
/// @param wanted as configured
/// @param rows one for each of those. Until a take-over is complete, only the adopted sockets.
record ListenerTable(List<Listener> wanted, SocketAccess access, List<Row> rows) {
  /// A listener with its socket.
  ///
  /// @param users see [Listener#users]
  record Row(Listener wanted, CallerListener listener, List<String> users) {
    /// With the users that its file has now.
    Row(Listener wanted, CallerListener listener) {
      this(wanted, listener, wanted.users());
    }

    List<Grant> grants(List<BridgeStatus> bridges) {
      return bound().grants(users, bridges);
    }

    /// With the port that was selected.
    Listener bound() {
      return new Listener(listener.address, wanted.service());
    }
  }

  /// Which socket a listener keeps, the best reason first. Several listeners can have port 0.
  private static final List<BiPredicate<Row, Listener>> MATCHES =
      List.of(
          (row, next) -> row.listener.address.equals(next.address()),
          (row, next) -> row.wanted.equals(next),
          (row, next) -> row.wanted.address().equals(next.address()));

  List<String> services() {
    return servicesOf(wanted);
  }

  static List<String> servicesOf(List<Listener> listeners) {
    return listeners.stream().map(Listener::service).distinct().toList();
  }

  List<CallerListener> listeners() {
    return rows.stream().map(Row::listener).toList();
  }

  Set<String> socketFiles() {
    return listeners().stream()
        .map(CallerListener::fileId)
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  /// The socket that each of these listeners keeps; null for a new address.
  List<@Nullable CallerListener> socketsFor(List<Listener> next) {
    List<@Nullable CallerListener> kept = new ArrayList<>();
    next.forEach(_ -> kept.add(null));
    for (BiPredicate<Row, Listener> match : MATCHES) {
      for (int i = 0; i < next.size(); i++) {
        for (Row row : rows) {
          if (kept.get(i) == null && match.test(row, next.get(i)) && !kept.contains(row.listener)) {
            kept.set(i, row.listener);
          }
        }
      }
    }
    return kept;
  }

  Grants grants() {
    return new Grants(rows.stream().flatMap(row -> row.grants(List.of()).stream()).toList());
  }
}
