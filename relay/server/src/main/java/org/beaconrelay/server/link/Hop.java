package org.beaconrelay.server.link;

import java.util.Objects;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;

/// The end of a [Pair] whose link is at another replica: the connection between the two.
///
/// **Thread:** shard-confined. **Owns:** its socket.
public final class Hop implements PairEnd, ReadyListener {
  private static final int ALWAYS = Readiness.END_OF_STREAM | Readiness.EDGE_TRIGGERED;

  private final int fd;
  private final Runnable onClosed;
  private ShardIo io;
  private int watchedFor = Readiness.READABLE;
  private @Nullable Role role;
  private @Nullable Pair pair;
  private @Nullable Watch watch;

  /// @param fd a connected socket that no event loop watches
  /// @param onClosed is run after the socket was closed
  public Hop(ShardIo io, int fd, Runnable onClosed) {
    this.io = io;
    this.fd = fd;
    this.onClosed = onClosed;
  }

  /// @param linkRole the role of the link at the other replica
  void setPair(Pair joined, Role linkRole) {
    pair = joined;
    role = linkRole;
  }

  @Override
  public boolean isHop() {
    return true;
  }

  @Override
  public void startWatching() {
    watch = io.loop().watch(fd, watchedFor | ALWAYS, this);
  }

  @Override
  public void leave() {
    if (watch != null) {
      watch.release();
      watch = null;
    }
  }

  @Override
  public void join(LinkTools shard) {
    io = shard.io();
  }

  private Pair pair() {
    return Objects.requireNonNull(pair);
  }

  @Override
  public void onReady(int readiness) {
    pair().onReady(Objects.requireNonNull(role), readiness);
  }

  @Override
  public void onBug(Throwable bug) {
    io.onBug().accept(bug);
    pair().end(CloseReason.BUG);
  }

  @Override
  public int fd() {
    return fd;
  }

  @Override
  public int watchedFor() {
    return watchedFor;
  }

  @Override
  public void watchFor(int readiness) {
    Objects.requireNonNull(watch).watchFor(readiness | ALWAYS);
    watchedFor = readiness;
  }

  @Override
  public void close(CloseReason reason) {
    if (watch == null) {
      io.syscalls().close(fd);
    } else {
      watch.close();
    }
    onClosed.run();
  }

  @Override
  public void reset(CloseReason reason) {
    io.syscalls().lingerZero(fd);
    close(reason);
  }
}
