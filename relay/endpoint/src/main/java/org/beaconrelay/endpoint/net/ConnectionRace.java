package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Connects to the first of several addresses that answers. An address that is silent does not hold
/// up the others: the next one is tried 250 ms later, while the first may still answer (RFC 8305,
/// section 5).
///
/// **Thread:** its event loop. **Owns:** the connections until one of them is passed on.
public final class ConnectionRace<A> {
  private static final long HEAD_START_MS = 250;

  /// Opens the connections of a race, and receives its result.
  public interface Course<A> {
    /// Starts to connect, on the event loop of the race.
    ChannelFuture connect(A address);

    /// Takes the first connection. The others are closed.
    void onConnected(A address, Channel connection);

    /// @param isLast whether all addresses have failed
    void onFailure(A address, Throwable problem, boolean isLast);
  }

  private final EventLoop loop;
  private final Course<A> course;
  private final Deque<A> untried;
  private final List<ChannelFuture> running = new ArrayList<>();
  private @Nullable ScheduledFuture<?> next;
  private boolean over;

  /// @param addresses at least one, the most promising first
  public ConnectionRace(EventLoop loop, Collection<? extends A> addresses, Course<A> course) {
    this.loop = loop;
    this.untried = new ArrayDeque<>(addresses);
    this.course = course;
  }

  public void start() {
    if (over || untried.isEmpty()) {
      return;
    }
    A address = untried.removeFirst();
    ChannelFuture connecting = course.connect(address);
    running.add(connecting);
    next =
        untried.isEmpty() ? null : loop.schedule(this::start, HEAD_START_MS, TimeUnit.MILLISECONDS);
    connecting.addListener(
        _ -> {
          if (loop.inEventLoop()) {
            finish(address, connecting);
          } else { // Netty reports on a thread of its own that it could not create the socket
            new ChannelLoop(loop).execute(() -> finish(address, connecting));
          }
        });
  }

  private void finish(A address, ChannelFuture connecting) {
    running.remove(connecting);
    if (over) {
      close(connecting);
    } else if (connecting.isSuccess()) {
      stop();
      course.onConnected(address, connecting.channel());
    } else {
      over = untried.isEmpty() && running.isEmpty();
      course.onFailure(address, connecting.cause(), over);
      if (next != null && next.cancel(false)) {
        start();
      }
    }
  }

  /// Closes all connections that were not passed on. Idempotent.
  public void stop() {
    over = true;
    if (next != null) {
      next.cancel(false);
    }
    List.copyOf(running).forEach(ConnectionRace::close);
  }

  private static void close(ChannelFuture connecting) {
    if (connecting.channel().isOpen()) {
      connecting.channel().close();
    }
  }
}
