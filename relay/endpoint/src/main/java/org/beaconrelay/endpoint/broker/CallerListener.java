package org.beaconrelay.endpoint.broker;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.ListeningSocket;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.jspecify.annotations.Nullable;

/// The listening socket of a broker at one address, with its file if it is a Unix socket.
///
/// **Thread:** any.
final class CallerListener implements ListeningSocket.Owner {
  /// Gets a caller on the loop, with its address if it has one.
  interface Callers extends BiConsumer<Descriptor, @Nullable InetSocketAddress> {}

  final ListeningSocket socket;

  /// With the port that was selected.
  final SocketAddress address;

  private final EndpointObserver observer;
  private volatile Callers callers = (caller, _) -> caller.close();
  private volatile @Nullable SocketFile file;

  private CallerListener(
      IoLoop loop, SocketAddress address, Descriptor listening, EndpointObserver observer) {
    this.observer = observer;
    this.socket = new ListeningSocket(loop, listening, this);
    this.address = Objects.<SocketAddress>requireNonNullElse(socket.address(), address);
  }

  /// Listens, but has no file until [#publish], and accepts nothing until [#start].
  ///
  /// @param isShared see [ListeningSocket#listen]
  /// @param access for a Unix domain socket
  /// @throws IOException if it cannot listen; its message says why
  static CallerListener bind(
      IoLoop loop,
      SocketAddress address,
      boolean isShared,
      SocketAccess access,
      EndpointObserver observer)
      throws IOException {
    try {
      SocketFile file =
          address instanceof UnixDomainSocketAddress unix ? SocketFile.at(unix.getPath()) : null;
      Descriptor listening =
          file == null ? ListeningSocket.listen(address, isShared) : file.listen(access);
      CallerListener listener = new CallerListener(loop, address, listening, observer);
      listener.file = file;
      return listener;
    } catch (IOException e) {
      throw new IOException(ErrorText.of(e), e);
    }
  }

  /// Gives a new Unix socket its name.
  void publish() throws IOException {
    SocketFile own = file;
    if (own != null) {
      own.publish();
    }
  }

  /// Like [#bind], with the socket of another process. It changes nothing until [#claim].
  ///
  /// @param descriptor a socket that listens at `address`
  static CallerListener adopt(
      IoLoop loop, SocketAddress address, int descriptor, EndpointObserver observer) {
    return new CallerListener(
        loop, address, new Descriptor(descriptor, address instanceof InetSocketAddress), observer);
  }

  /// Whether callers still reach the socket.
  ///
  /// @param files the results of [#fileId] in the process that has served at it
  boolean isReachable(Set<String> files) throws IOException {
    return !(address instanceof UnixDomainSocketAddress unix)
        || SocketFile.isAmong(unix.getPath(), files);
  }

  /// Makes a socket that has listened before, and its file, those of this process.
  void claim(SocketAccess access) throws IOException {
    socket.claim();
    if (address instanceof UnixDomainSocketAddress unix) {
      SocketFile adopted = SocketFile.adopt(unix.getPath());
      file = adopted; // first, so that the next process can take over after a failure too
      adopted.apply(access);
    }
  }

  /// Gives all further callers to these.
  void start(Callers next) {
    callers = next;
    socket.start();
  }

  /// See [SocketFile#id]. Null for a TCP socket, and for one that has closed.
  @Nullable String fileId() {
    SocketFile own = file;
    return own == null ? null : own.id();
  }

  /// Closes a socket on which another process listens, too.
  void leave() {
    file = null;
    socket.close();
  }

  /// Closes the socket, and deletes its file. Idempotent.
  void close() {
    SocketFile own = file;
    if (own != null) {
      own.delete();
    }
    leave();
  }

  @Override
  public void onAccepted(Descriptor caller, @Nullable InetSocketAddress from) {
    callers.accept(caller, from);
  }

  @Override
  public void onFailure(IOException problem) {
    observer.onProblem("cannot accept connections: " + ErrorText.of(problem));
  }
}
