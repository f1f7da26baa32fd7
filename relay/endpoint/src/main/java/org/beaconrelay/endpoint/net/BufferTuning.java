package org.beaconrelay.endpoint.net;

import java.time.Duration;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.session.KernelAccount;

/// The size of the kernel's receive buffer for a caller or service (docs/decisions/0042). The whole
/// size counts in the budget, because the sender may fill it at any time.
///
/// A buffer begins small, and doubles while data comes fast, the tunnel takes it, and memory is
/// free. From 256 KiB on, the kernel tunes it if the sender is far away. It shrinks again if the
/// kernel has given it more than its share. If memory is short when a socket becomes quiet, it
/// gives its buffer back.
///
/// The kernel enlarges a buffer for two reasons: because it is read fast, and because data that the
/// window has allowed does not fit. A lock prevents both, and in the second case the kernel drops
/// the data. The sender then backs off, for up to two minutes. So a buffer is locked only while it
/// is read.
///
/// **Thread:** the loop of its socket.
public final class BufferTuning {
  /// The receive buffer of a TCP socket.
  public interface Kernel {
    int receiveBytes();

    /// Also locks the buffer. It gets at most [#maxSettableBytes].
    void setReceiveBytes(int bytes);

    /// Twice `net.core.rmem_max`. The kernel's own tuning can go far beyond that.
    int maxSettableBytes();

    /// False before Linux 5.14. [#setLocked] then does nothing, and the kernel never again tunes a
    /// buffer that was set because memory was short.
    boolean canUnlock();

    void setLocked(boolean locked);

    /// The shortest one so far.
    long roundTripUs();
  }

  /// Its window holds a sender's first ten segments of 1,460 bytes. The budget does not count it.
  public static final int FIRST_BYTES = 32 << 10;

  /// The default of `net.ipv4.tcp_rmem`, for a kernel that cannot begin with less.
  private static final int USUAL_BYTES = 128 << 10;

  /// Enough for a near sender, and within the default of `net.core.rmem_max`.
  private static final int NEAR_BYTES = 256 << 10;

  private static final long NEAR_US = 250;

  /// A near sender loses little by a small buffer. So above a quarter of the pool, its buffer grows
  /// only for a long transfer.
  private static final int NEAR_DIVISOR = 4;

  private static final int LONG_TRANSFER_BYTES = 1 << 20;

  /// Quiet sockets may keep a third of the pool.
  private static final int QUIET_DIVISOR = 3;

  /// Sockets that take their buffers again leave a sixth of the pool to transfers.
  private static final int RESERVE_DIVISOR = 6;

  /// A buffer grows only while the free memory is this many times its size.
  private static final int FREE_BUFFERS = 8;

  /// A buffer that the kernel tunes is charged this many times its size, as room to grow. That is
  /// no bound: after a stall, Linux can multiply a buffer by 40 and more.
  private static final int GROWTH_FACTOR = 4;

  /// Data comes fast if a quarter of the buffer is read within this time.
  private static final long FAST_MS = 250;

  /// A socket is quiet if it does not get that much within this time.
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final Kernel kernel;
  private final Socket socket;
  private final int firstBytes;
  private KernelAccount account;
  private long countedBytes;

  /// Equals [#countedBytes] if the sender has turned out to be near, else 0.
  private long countedNearBytes;

  /// The size that the buffer may have.
  private int bytes;

  /// Up to this size, this class enlarges the buffer. The kernel never tunes a buffer back to a
  /// size that it has had before.
  private int ownLimitBytes = NEAR_BYTES;

  /// The old window stays open when a buffer is given back. This is what the sender can still send
  /// into it, or 0 if that fits into the buffer.
  private int uncoveredBytes;

  private boolean isTunedByKernel;
  private boolean isNear;

  /// The bytes read since the last check, and the time of that check.
  private int uncheckedBytes;

  private long uncheckedSinceMs;

  /// The bytes read since data has begun to come fast.
  private long transferBytes;

  private boolean hasTimer;
  private boolean wasBusy;

  public BufferTuning(Kernel kernel, Socket socket, KernelAccount account) {
    this.kernel = kernel;
    this.socket = socket;
    this.account = account;
    this.firstBytes = kernel.canUnlock() ? FIRST_BYTES : USUAL_BYTES;
    this.bytes = firstBytes;
    kernel.setLocked(socket.isReading());
    socket.whenClosed(() -> count(0));
  }

  /// Counts the buffer for a peer. It stays with an earlier one while that is charged for it.
  public void chargeTo(KernelAccount ofPeer) {
    if (countedBytes == 0) {
      account = ofPeer;
    }
  }

  /// Reading has begun or paused.
  public void onReading() {
    if (socket.isOpen()) {
      followKernel();
      wasBusy |= socket.isReading();
      apply();
    }
  }

  /// Data was sent, so the peer may answer soon.
  public void onWrite() {
    coverWindow();
  }

  /// @param creditBytes the most that the tunnel would have taken
  public void onRead(int readBytes, int creditBytes) {
    coverWindow();
    if (uncoveredBytes > 0) {
      uncoveredBytes = uncoveredBytes - readBytes > bytes ? uncoveredBytes - readBytes : 0;
    }
    if (uncheckedBytes == 0) {
      uncheckedSinceMs = socket.loop().nowMs();
    }
    uncheckedBytes += readBytes;
    // The buffer of a socket that is not read is not locked, and may have grown.
    if ((uncheckedBytes >= bytes / 4 || !socket.isReading()) && socket.isOpen()) {
      boolean isFast = socket.loop().nowMs() - uncheckedSinceMs < FAST_MS;
      transferBytes = isFast ? transferBytes + uncheckedBytes : 0;
      uncheckedBytes = 0;
      check(isFast && creditBytes >= bytes / 2);
    }
  }

  /// @param isTooSmall whether more could be read with a larger buffer
  private void check(boolean isTooSmall) {
    followKernel();
    boolean hasRoom = hasRoom();
    boolean isLargeEnough = bytes >= ownLimitBytes;
    isTunedByKernel = hasRoom && (isLargeEnough || !kernel.canUnlock()) && !isNear();
    if (!isTunedByKernel) {
      boolean canGrow = !isLargeEnough && bytes < kernel.maxSettableBytes();
      if (hasRoom && isTooSmall && canGrow && isWorthIt()) {
        resize(Math.min(2 * bytes, ownLimitBytes));
      } else if (!kernel.canUnlock() || (bytes <= ownLimitBytes && kernel.receiveBytes() > bytes)) {
        resize(bytes); // locks it, or undoes what the kernel has added during a pause
      }
    }
    wasBusy = true;
    apply();
  }

  private boolean hasRoom() {
    return (long) FREE_BUFFERS * bytes <= account.freeBytes() + countedBytes;
  }

  /// Accepts the size that the kernel has chosen up to the buffer's share, unless this class sets
  /// the size.
  private void followKernel() {
    int chosenBytes = isTunedByKernel || bytes > ownLimitBytes ? kernel.receiveBytes() : 0;
    if (chosenBytes <= bytes) {
      return;
    }
    long reservedBytes = firstBytes + countedBytes;
    long shareBytes = Math.max(reservedBytes, firstBytes + account.shareBytes(countedBytes));
    int settableBytes = kernel.maxSettableBytes();
    // A buffer that would end up smaller than before, and for good, shrinks only if it must.
    if (chosenBytes <= shareBytes
        || (settableBytes < bytes && chosenBytes <= reservedBytes + account.freeBytes())) {
      bytes = chosenBytes;
      isTunedByKernel = isTunedByKernel && hasRoom();
    } else {
      ownLimitBytes = Math.max(ownLimitBytes, chosenBytes);
      isTunedByKernel = false;
      resize((int) Math.min(shareBytes, Math.max(settableBytes, reservedBytes)));
    }
  }

  private boolean isWorthIt() {
    return !isNear()
        || (bytes <= account.freeNearBytes()
            && (!account.isPoolAbove(NEAR_DIVISOR) || transferBytes >= LONG_TRANSFER_BYTES));
  }

  /// A sender that was near once counts as near from then on. That saves a system call.
  private boolean isNear() {
    isNear = isNear || kernel.roundTripUs() < NEAR_US;
    return isNear;
  }

  private void resize(int sizeBytes) {
    bytes = sizeBytes;
    kernel.setReceiveBytes(sizeBytes);
  }

  /// Brings budget, lock and timer into line with the state.
  private void apply() {
    count((long) bytes * (isTunedByKernel ? GROWTH_FACTOR : 1) - firstBytes);
    // A window that is not covered could bring megabytes, so it is better to drop them.
    kernel.setLocked(!isTunedByKernel && (socket.isReading() || uncoveredBytes > 0));
    if (wasBusy && !hasTimer && countedBytes > 0) {
      hasTimer = true;
      wasBusy = false;
      socket.schedule(QUIET, this::onTime);
    }
  }

  private void count(long newBytes) {
    if (newBytes != countedBytes) {
      account.hold(newBytes - countedBytes);
      countedBytes = newBytes;
    }
    long nearBytes = isNear ? newBytes : 0;
    if (nearBytes != countedNearBytes) {
      account.countNear(nearBytes - countedNearBytes);
      countedNearBytes = nearBytes;
    }
  }

  // ---- quiet sockets

  private void onTime() {
    hasTimer = false;
    if (!socket.isOpen()) {
      return;
    }
    if (!wasBusy) {
      followKernel();
      isTunedByKernel = false;
      apply();
      // The buffer of a socket that is not read fills up, so it cannot shrink.
      if (socket.isReading() && account.isPoolAbove(QUIET_DIVISOR)) {
        ownLimitBytes = Math.max(ownLimitBytes, bytes);
        uncoveredBytes = Math.max(uncoveredBytes, bytes);
        resize(firstBytes);
      }
    }
    apply();
  }

  /// Takes a buffer again that was given back, before the sender fills the old window.
  private void coverWindow() {
    if (uncoveredBytes > 0
        && uncoveredBytes <= account.freeBytes() - account.poolBytes() / RESERVE_DIVISOR
        && socket.isOpen()) {
      resize(Math.max(bytes, uncoveredBytes));
      uncoveredBytes = 0;
      wasBusy = true;
      apply();
    }
  }
}
