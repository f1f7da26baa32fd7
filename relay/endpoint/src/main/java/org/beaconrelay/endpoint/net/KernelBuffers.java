package org.beaconrelay.endpoint.net;

import static org.beaconrelay.endpoint.net.Descriptor.IPPROTO_TCP;
import static org.beaconrelay.endpoint.net.Descriptor.SOL_SOCKET;

/// The options of the kernel's receive buffer for a caller or service. [BufferTuning] chooses them.
///
/// **Thread:** the loop of its socket.
public final class KernelBuffers implements BufferTuning.Kernel {
  private static final int SO_RCVBUF = 8;

  /// Since Linux 5.14. With 0, the kernel tunes both buffers again.
  private static final int SO_BUF_LOCK = 72;

  private static final int SOCK_RCVBUF_LOCK = 2;

  // tcp(7)
  private static final int TCP_MAXSEG = 2;
  private static final int TCP_WINDOW_CLAMP = 10;

  /// The size of a jumbo frame, so that only loopback is affected.
  private static final int MAX_SEGMENT_BYTES = 9_000;

  /// Twice the default of `net.core.rmem_max`, until a socket has shown the real one.
  private static volatile int maxSettableBytes = 2 * 212_992;

  private static volatile boolean isMaxKnown;

  private final Descriptor socket;
  private final boolean canUnlock;
  private boolean isLocked;

  /// The size of the buffer, which cannot change while it is locked; 0 if it is not known.
  private int lockedBytes;

  KernelBuffers(Descriptor socket) {
    this.socket = socket;
    this.canUnlock = tryToUnlock(socket);
  }

  /// Call it before a TCP socket connects or listens.
  ///
  /// A segment on loopback can be larger than a small window, and the sender would then wait 200 ms
  /// for each. And a window that was offered cannot be taken back, so each buffer begins small.
  public static void prepare(Descriptor socket) {
    if (socket.isTcp()) {
      socket.set(IPPROTO_TCP, TCP_MAXSEG, MAX_SEGMENT_BYTES);
      if (tryToUnlock(socket)) {
        if (!isMaxKnown) { // a container may not see the sysctl
          setReceiveBytes(socket, Integer.MAX_VALUE);
          maxSettableBytes = socket.get(SOL_SOCKET, SO_RCVBUF);
          isMaxKnown = true;
        }
        setReceiveBytes(socket, BufferTuning.FIRST_BYTES);
        tryToUnlock(socket); // a lock in the handshake would limit the window for good
      }
    }
  }

  private static boolean tryToUnlock(Descriptor socket) {
    return socket.trySet(SOL_SOCKET, SO_BUF_LOCK, 0);
  }

  /// socket(7): Linux doubles the value, and locks the buffer.
  private static void setReceiveBytes(Descriptor socket, int bytes) {
    socket.set(SOL_SOCKET, SO_RCVBUF, bytes / 2);
  }

  @Override
  public boolean canUnlock() {
    return canUnlock;
  }

  @Override
  public void setLocked(boolean locked) {
    if (canUnlock && locked != isLocked) {
      socket.set(SOL_SOCKET, SO_BUF_LOCK, locked ? SOCK_RCVBUF_LOCK : 0);
      isLocked = locked;
      lockedBytes = 0;
    }
  }

  @Override
  public int receiveBytes() {
    int bytes = lockedBytes > 0 ? lockedBytes : socket.get(SOL_SOCKET, SO_RCVBUF);
    lockedBytes = isLocked ? bytes : 0;
    return bytes;
  }

  @Override
  public void setReceiveBytes(int bytes) {
    setReceiveBytes(socket, bytes);
    // The kernel has derived this limit from the former size, and would keep it.
    socket.set(IPPROTO_TCP, TCP_WINDOW_CLAMP, bytes);
    isLocked = true;
    lockedBytes = 0;
  }

  @Override
  public int maxSettableBytes() {
    return maxSettableBytes;
  }

  @Override
  public long roundTripUs() {
    return socket.shortestRoundTripUs();
  }
}
