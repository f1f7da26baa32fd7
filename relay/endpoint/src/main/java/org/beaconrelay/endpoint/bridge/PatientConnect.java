package org.beaconrelay.endpoint.bridge;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.beaconrelay.endpoint.net.ChannelLoop;
import org.beaconrelay.endpoint.net.ConnectionRace;
import org.jspecify.annotations.Nullable;

/// Repeats a [ConnectionRace] while this host lacks something that returns by itself. A blocking
/// connect(2) would wait for a place in the queue of a Unix socket, but no event tells of one.
///
/// **Thread:** its loop.
final class PatientConnect implements ConnectionRace.Course<SocketAddress> {
  private static final long FIRST_PAUSE_MS = 4;
  private static final long MAX_PAUSE_MS = 256;

  /// Netty has the number of the error only in its message.
  private static final String EAGAIN = "error(-11)";

  private static final String EADDRNOTAVAIL = "error(-99)";

  private final ChannelLoop loop;
  private final List<SocketAddress> addresses;
  private final @Nullable SocketAddress lastGood;
  private final ConnectionRace.Course<SocketAddress> course;
  private final long dueMs;
  private long pauseMs = FIRST_PAUSE_MS;

  /// What the current race has lacked, with the remedy.
  private @Nullable String shortage;

  /// @param lastGood the address that has worked last
  /// @param course learns only of the last failure
  PatientConnect(
      ChannelLoop loop,
      List<SocketAddress> addresses,
      @Nullable SocketAddress lastGood,
      long timeoutMs,
      ConnectionRace.Course<SocketAddress> course) {
    this.loop = loop;
    this.addresses = addresses;
    this.lastGood = lastGood;
    this.course = course;
    this.dueMs = loop.nowMs() + timeoutMs;
  }

  void start() {
    shortage = null;
    new ConnectionRace<>(loop.netty(), addresses, this).start();
  }

  @Override
  public ChannelFuture connect(SocketAddress address) {
    return course.connect(address);
  }

  @Override
  public void onConnected(SocketAddress address, Channel connection) {
    course.onConnected(address, connection);
  }

  @Override
  public void onFailure(SocketAddress address, Throwable problem, boolean isLast) {
    shortage = shortage == null ? shortageOf(address, problem) : shortage;
    if (!isLast) {
      return;
    }
    if (shortage != null && loop.nowMs() < dueMs) {
      long nextMs = ThreadLocalRandom.current().nextLong(pauseMs / 2, pauseMs);
      pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS);
      loop.schedule(Duration.ofMillis(nextMs), this::start);
    } else {
      course.onFailure(address, shortage == null ? problem : new IOException(shortage), true);
    }
  }

  private @Nullable String shortageOf(SocketAddress address, Throwable problem) {
    String message = problem instanceof ConnectException ? String.valueOf(problem.getMessage()) : "";
    if (!(address instanceof InetSocketAddress ip)) {
      return message.contains(EAGAIN)
          ? "it accepts connections too slowly, and its queue is full. Raise the backlog of its"
              + " socket, and net.core.somaxconn"
          : null;
    }
    // A host without IPv6 has the same error, for ever.
    boolean canWork = !(ip.getAddress() instanceof Inet6Address) || address.equals(lastGood);
    return canWork && message.contains(EADDRNOTAVAIL)
        ? "this host has no free port. Widen net.ipv4.ip_local_port_range, or let callers keep their"
            + " connections"
        : null;
  }
}
