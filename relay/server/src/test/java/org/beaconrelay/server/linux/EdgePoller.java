package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.beaconrelay.watch.Readiness;

/// An edge-triggered epoll(7) set on the test's own thread, as in the relay. An event is reported
/// only once.
public final class EdgePoller implements AutoCloseable {
  /// Receives the events of a descriptor.
  public interface Listener {
    void onReady(int fd, int readiness);
  }

  private static final int EPOLL_CTL_ADD = 1;
  private static final int EPOLL_CTL_MOD = 3;
  private static final int MAX_EVENTS = 64;
  private static final int ALWAYS = Readiness.END_OF_STREAM | Readiness.EDGE_TRIGGERED;

  // struct epoll_event is packed on x86_64 only.
  private static final int DATA_OFFSET = System.getProperty("os.arch").equals("amd64") ? 4 : 8;
  private static final int EVENT_BYTES = DATA_OFFSET + 8;

  private static final MethodHandle EPOLL_CREATE1 =
      TestLibc.link("epoll_create1", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final MethodHandle EPOLL_CTL =
      TestLibc.link(
          "epoll_ctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));
  private static final MethodHandle EPOLL_WAIT =
      TestLibc.link(
          "epoll_wait", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));

  private final MemorySegment events = Arena.ofAuto().allocate((long) MAX_EVENTS * EVENT_BYTES, 8);
  private final MemorySegment change = Arena.ofAuto().allocate(EVENT_BYTES, 8);
  private final int epollFd;

  public EdgePoller() {
    try {
      epollFd = TestLibc.succeeded("epoll_create1", (int) EPOLL_CREATE1.invokeExact(0));
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }

  /// Watches a descriptor for `readiness`, and for the events that every link is watched for.
  public void add(int fd, int readiness) {
    control(EPOLL_CTL_ADD, fd, readiness);
  }

  /// Changes the watched events.
  public void modify(int fd, int readiness) {
    control(EPOLL_CTL_MOD, fd, readiness);
  }

  private void control(int operation, int fd, int readiness) {
    // Uses separate memory, because a listener may call this method during a poll.
    change.set(JAVA_INT, 0, readiness | ALWAYS);
    change.set(JAVA_INT_UNALIGNED, DATA_OFFSET, fd);
    try {
      TestLibc.succeeded("epoll_ctl", (int) EPOLL_CTL.invokeExact(epollFd, operation, fd, change));
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }

  /// Polls, and reports the events.
  ///
  /// @return the number of events
  public int poll(int timeoutMs, Listener listener) {
    int count;
    try {
      int result = (int) EPOLL_WAIT.invokeExact(epollFd, events, MAX_EVENTS, timeoutMs);
      // A signal ends a wait with EINTR. Other errors also show in the polls that do not wait.
      count = timeoutMs > 0 ? Math.max(result, 0) : TestLibc.succeeded("epoll_wait", result);
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
    for (int i = 0; i < count; i++) {
      long offset = (long) i * EVENT_BYTES;
      listener.onReady(
          events.get(JAVA_INT_UNALIGNED, offset + DATA_OFFSET),
          events.get(JAVA_INT_UNALIGNED, offset));
    }
    return count;
  }

  @Override
  public void close() {
    new Syscalls().close(epollFd);
  }
}
