package org.beaconrelay.endpoint;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Netty's epoll transport, with an [EpollRegistration] for each channel.
///
/// If a loop is told to stop at the wrong moment, it ends without closing its channels. Then this
/// handler closes their sockets.
///
/// **Thread:** that of the event loop.
final class HalfCloseIoHandler implements IoHandler {
  private final IoHandler epoll;
  private final Set<EpollIoHandle> open = ConcurrentHashMap.newKeySet();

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
        new EpollRegistration(epoll, (EpollIoHandle) handle, () -> open.remove(handle));
    open.add((EpollIoHandle) handle);
    return registration;
  }

  // ---- delegated to Netty

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return epoll.run(context);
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
