package org.beaconrelay.endpoint.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Netty's epoll transport, with an [EpollRegistration] for each channel. It also measures how long
/// its loop waits.
///
/// If a loop is told to stop at the wrong moment, it ends without closing its channels. Then this
/// handler closes their sockets.
///
/// **Thread:** that of the event loop.
final class HalfCloseIoHandler implements IoHandler {
  private static final FastThreadLocal<@Nullable HalfCloseIoHandler> OF_THREAD =
      new FastThreadLocal<>();

  private final IoHandler epoll;
  private final Set<EpollIoHandle> open = ConcurrentHashMap.newKeySet();

  private boolean waits;
  private long waitStartNs;
  private long idleNs;

  private HalfCloseIoHandler(IoHandler epoll) {
    this.epoll = epoll;
  }

  static IoHandlerFactory newFactory() {
    IoHandlerFactory factory = EpollIoHandler.newFactory();
    return executor -> new HalfCloseIoHandler(factory.newHandler(executor));
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    IoRegistration registration =
        new EpollRegistration(
            epoll, (EpollIoHandle) handle, this::endWait, () -> open.remove(handle));
    open.add((EpollIoHandle) handle);
    return registration;
  }

  /// How long the event loop of this thread has waited for events.
  static long idleNs() {
    HalfCloseIoHandler handler = OF_THREAD.get();
    return handler == null ? 0 : handler.idleNs;
  }

  private void endWait() {
    if (waits) {
      waits = false;
      idleNs += System.nanoTime() - waitStartNs;
    }
  }

  // ---- delegated to Netty

  @Override
  public void initialize() {
    OF_THREAD.set(this);
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    waits = true;
    waitStartNs = System.nanoTime();
    int events = epoll.run(context);
    endWait();
    return events;
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    for (EpollIoHandle handle : open) {
      try {
        handle.fd().close();
      } catch (IOException _) {
        // The descriptor is released anyway.
      }
    }
    epoll.destroy();
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return epoll.isCompatible(type);
  }
}
