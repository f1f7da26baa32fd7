package org.beaconrelay.endpoint.session;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A tunnel as its session sees it.
///
/// **Thread:** that of its session.
public final class SessionTunnel {
  /// So much of one connection is sent before the next one has its turn.
  private static final int TURN_BYTES = 1 << 16;

  /// Who has no more to send does not wait for those that have.
  private static final int SMALL_BYTES = 1 << 14;

  /// After so many of them, one of the others has its turn.
  private static final int SMALL_TURNS = 16;

  /// How much may be on the way, so that a small request never waits behind more than that. The
  /// buffers of the relay and of the kernel could hold many times as much.
  private static final int MAX_IN_FLIGHT_BYTES = 1 << 20;

  /// The peer is told of so many received bytes together.
  private static final int TELL_BYTES = MAX_IN_FLIGHT_BYTES / 4;

  private static final int TELL_BYTES_OF_ONE = MAX_IN_FLIGHT_BYTES;

  final TunnelOutput output;
  final Set<Connection> connections = new HashSet<>();

  /// The large transfer that has this tunnel for itself.
  @Nullable Connection owner;

  /// Whether it ends as soon as another one carries its connections.
  boolean retiring;

  /// The number of connections that have moved to another tunnel, but the peer does not know it
  /// yet.
  int leaving;

  private final SequencedSet<Connection> turns = new LinkedHashSet<>();
  private final SequencedSet<Connection> smallTurns = new LinkedHashSet<>();
  private int smallInARow;
  private long sentBytes;
  private long arrivedBytes;
  private long receivedBytes;
  private long toldBytes;

  public SessionTunnel(TunnelOutput output) {
    this.output = output;
  }

  /// The number of connections that it carries.
  public int size() {
    return connections.size();
  }

  /// Whether only this connection uses the tunnel.
  private boolean isOwn() {
    return connections.size() == 1;
  }

  void attach(Connection connection) {
    connections.add(connection);
    connection.tunnel = this;
  }

  void detach(Connection connection) {
    if (connections.remove(connection)) {
      owner = owner == connection ? null : owner;
      connection.rewind();
      connection.tunnel = null;
      connection.ready = false;
      if (connection.queued) { // else a peer that repeats OPEN would fill the queues
        connection.queued = false;
        turns.remove(connection);
        smallTurns.remove(connection);
      }
    }
  }

  /// A connection of this tunnel may have something to send.
  void offer(Connection connection) {
    if (!connection.queued && connection.hasToSend()) {
      connection.queued = true;
      (connection.unsentBytes() <= SMALL_BYTES ? smallTurns : turns).add(connection);
    }
  }

  private @Nullable Connection next() {
    boolean small = turns.isEmpty() || (!smallTurns.isEmpty() && smallInARow < SMALL_TURNS);
    smallInARow = small ? smallInARow + 1 : 0;
    SequencedSet<Connection> queue = small ? smallTurns : turns;
    return queue.isEmpty() ? null : queue.removeFirst();
  }

  /// So many bytes of DATA have arrived at the peer.
  public void onArrived(long totalBytes) {
    arrivedBytes = totalBytes;
    pump();
  }

  /// Bytes of DATA have arrived, whether they belong to a connection or not.
  public void countReceived(int bytes) {
    receivedBytes += bytes;
    if (receivedBytes - toldBytes >= (isOwn() ? TELL_BYTES_OF_ONE : TELL_BYTES)) {
      toldBytes = receivedBytes;
      output.arrived(receivedBytes);
    }
  }

  /// Sends as much as the tunnel takes.
  public void pump() {
    while (output.canTakeMore() && (isOwn() || sentBytes - arrivedBytes < MAX_IN_FLIGHT_BYTES)) {
      Connection next = next();
      if (next == null) {
        return;
      }

      next.queued = false;
      if (next.hasToSend()) {
        sentBytes += next.send(output, TURN_BYTES);
        next.adjustReading();
      }
      offer(next);
    }
  }
}
