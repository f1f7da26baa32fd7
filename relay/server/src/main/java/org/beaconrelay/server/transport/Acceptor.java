package org.beaconrelay.server.transport;

import java.net.InetSocketAddress;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.TcpSockets;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;

/// Accepts links from one listening socket while there is room for them.
///
/// If there is no room, it pauses, and new links wait in the kernel's backlog. It accepts in small
/// batches, so that a burst of new links cannot delay the open ones.
///
/// **Thread:** its loop's. **Owns:** the listening socket and a timer.
public final class Acceptor implements ReadyListener {
  /// Receives the accepted links.
  public interface Handler {
    /// Whether one more descriptor can be accepted.
    boolean hasRoom();

    /// Whether new links should wait for a moment, because others are served first.
    default boolean isBusy() {
      return false;
    }

    /// Takes ownership of the descriptor of a new link.
    ///
    /// @param source the peer's address
    void onAccepted(int fd, PackedAddress source);

    /// Accepting is paused because no descriptors are left.
    void onPause();

    /// The handler has thrown an exception, which is a defect.
    void onBug(Throwable bug);
  }

  /// The number of links accepted before other descriptors of the loop are served. To reject that
  /// many takes a third of a millisecond.
  private static final int BATCH = 16;

  /// The pause between two batches. It must not be zero: an event loop that never sleeps keeps its
  /// processor until the kernel's next tick, which takes milliseconds. In a flood, this pause
  /// halves the 99th percentile of honest answers. With 1 ms, new links would wait for seconds.
  private static final long BATCH_PAUSE_NS = 100_000;

  /// The pause when others are served first: the time for some dozen handshakes.
  private static final long BUSY_PAUSE_NS = 5_000_000;

  /// The pause when there is no room.
  private static final long FULL_PAUSE_NS = 50_000_000;

  private final TcpSockets socket;
  private final int listenFd;
  private final EventLoop loop;
  private final Handler intake;
  private final InetSocketAddress address;
  private final LoopTimer pauseEnd;
  private @Nullable Watch watch;
  private boolean closed;

  public Acceptor(TcpSockets socket, int listenFd, EventLoop loop, Handler intake) {
    this.socket = socket;
    this.listenFd = listenFd;
    this.loop = loop;
    this.intake = intake;
    this.address = socket.address(listenFd);
    this.pauseEnd = new LoopTimer(loop, () -> watchFor(Readiness.READABLE), intake::onBug);
  }

  /// Starts to accept. Call it on the loop's thread.
  public void start() {
    watch = loop.watch(listenFd, Readiness.READABLE, this);
  }

  @Override
  public void onReady(int readiness) {
    for (int i = 0; i < BATCH; i++) {
      if (i > 0 && !socket.hasBacklog(listenFd)) {
        return;
      }
      if (!intake.hasRoom()) {
        pause();
        return;
      }
      if (intake.isBusy()) {
        pauseFor(BUSY_PAUSE_NS);
        return;
      }
      int fd = socket.accept(listenFd);
      switch (-fd) {
        case Errno.EAGAIN -> {
          return;
        }
        case Errno.EMFILE, Errno.ENFILE, Errno.ENOBUFS, Errno.ENOMEM -> {
          pause();
          return;
        }
        default -> {
          // Other errors concern a link that is closed already (accept(2)).
          if (fd >= 0) {
            intake.onAccepted(fd, socket.source());
          }
        }
      }
    }
    pauseFor(BATCH_PAUSE_NS);
  }

  private void pause() {
    intake.onPause();
    pauseFor(FULL_PAUSE_NS);
  }

  private void pauseFor(long durationNs) {
    watchFor(Readiness.EDGE_TRIGGERED); // no events
    pauseEnd.set(durationNs);
  }

  private void watchFor(int readiness) {
    if (watch != null) {
      watch.watchFor(readiness);
    }
  }

  @Override
  public void onBug(Throwable bug) {
    intake.onBug(bug);
  }

  /// The address that it listens on. Any thread.
  public InetSocketAddress address() {
    return address;
  }

  /// The descriptor of the listening socket, until [#close]. Any thread.
  public int listenFd() {
    return listenFd;
  }

  /// Closes the listening socket, even if [#start] was never called. Call it on the loop's thread.
  /// Idempotent.
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    pauseEnd.close();
    if (watch != null) {
      watch.release(); // a close alone does not end it while another process has the socket, too
      watch = null;
    }
    socket.close(listenFd);
  }
}
