package org.beaconrelay.endpoint.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// The memory for buffers that all peers of a process share. Each peer uses it through a
/// [PeerBudget].
///
/// **Thread:** any.
public final class MemoryBudget {
  final long limitBytes;

  /// What connections can use beyond their minimum: once for receiving, and once for sending.
  final long poolBytes;

  final AtomicLong heldBytes = new AtomicLong();
  final AtomicLong sendBytes = new AtomicLong();
  final AtomicLong receiveBytes = new AtomicLong();

  /// The connections whose send buffer holds memory.
  final AtomicInteger senders = new AtomicInteger();

  /// The same for receive buffers.
  final AtomicInteger receivers = new AtomicInteger();

  final CreditWaits creditWaits = new CreditWaits();
  final LongAdder drops = new LongAdder();
  final AtomicInteger receivingPeers = new AtomicInteger();
  final AtomicInteger sendingPeers = new AtomicInteger();
  final AtomicInteger connections = new AtomicInteger();
  final AtomicInteger peers = new AtomicInteger();
  final AtomicLong borrowedBytes = new AtomicLong();

  /// @param limitBytes above this, peers that hold more than an equal part lose connections
  public MemoryBudget(long limitBytes) {
    this.limitBytes = limitBytes;
    this.poolBytes = limitBytes / 8 * 3;
  }

  /// The number of connections in all sessions. A connection can outlive its socket, until the peer
  /// has confirmed its last bytes.
  public int connections() {
    return connections.get();
  }

  public long limitBytes() {
    return limitBytes;
  }

  public CreditWaits creditWaits() {
    return creditWaits;
  }

  /// How often data was dropped for lack of memory.
  public long drops() {
    return drops.sum();
  }

  /// An equal part for each connection that has data to send. Idle ones do not count.
  int partOfSenders(int totalBytes) {
    return totalBytes / Math.max(1, senders.get());
  }

  /// An equal part for each connection that has data for its socket.
  int partOfReceivers(int totalBytes) {
    return totalBytes / Math.max(1, receivers.get());
  }

  /// Whether so little waits for sockets that a connection may exceed its share.
  boolean hasAmpleReceivePool() {
    return receiveBytes.get() < poolBytes / 2;
  }

  /// What the buffers of all peers hold.
  public long heldBytes() {
    return heldBytes.get();
  }

  /// What receive windows have borrowed.
  public long borrowedBytes() {
    return borrowedBytes.get();
  }
}
