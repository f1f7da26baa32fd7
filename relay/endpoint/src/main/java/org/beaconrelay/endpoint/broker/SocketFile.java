package org.beaconrelay.endpoint.broker;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The file of a Unix domain socket on which this process listens. Other programs' files are left
/// alone.
///
/// The socket is made under another name, because listening would delete a file that is there, and
/// would begin before the socket has its permissions.
///
/// **Thread:** confined to one at a time.
final class SocketFile {
  /// sun_path has room for 108 bytes, with a zero at the end (unix(7)).
  private static final int MAX_PATH_LENGTH = 107;

  private final Path path;
  private final Path first;
  private volatile @Nullable Object inode;

  private SocketFile(Path path, Path first) {
    this.path = path;
    this.first = first;
  }

  /// Chooses a name to listen at until [#publish].
  ///
  /// @throws IOException if the path belongs to something else
  static SocketFile at(Path path) throws IOException {
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      requireUnused(path);
    }
    String random = Long.toString(ThreadLocalRandom.current().nextLong(1L << 40), 36);
    Path first = path.resolveSibling(".beacon-" + random);
    return new SocketFile(path, first.toString().length() > MAX_PATH_LENGTH ? path : first);
  }

  /// The file of a socket that another process has published.
  static SocketFile adopt(Path path, SocketAccess access) throws IOException {
    SocketFile file = new SocketFile(path, path);
    file.apply(access);
    file.inode = inodeOf(path);
    return file;
  }

  private static void requireUnused(Path path) throws IOException {
    if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .isOther()) {
      throw new IOException("a file that is no socket has this name");
    }
    try (SocketChannel caller = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      caller.configureBlocking(false); // a server with a long queue would block it
      caller.connect(UnixDomainSocketAddress.of(path));
    } catch (ConnectException _) {
      return; // left by a process that was killed
    }
    throw new IOException("another program listens there");
  }

  /// Where to listen first.
  Path first() {
    return first;
  }

  /// Gives the socket its permissions and its name.
  void publish(SocketAccess access) throws IOException {
    try {
      apply(access);
      inode = inodeOf(first);
      Files.move(first, path, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(first);
      throw e;
    }
  }

  private void apply(SocketAccess access) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(first, PosixFileAttributeView.class);
    if (access.group() != null) {
      try {
        view.setGroup(
            first
                .getFileSystem()
                .getUserPrincipalLookupService()
                .lookupPrincipalByGroupName(access.group()));
      } catch (UserPrincipalNotFoundException e) {
        throw new IOException("there is no group \"%s\"".formatted(access.group()), e);
      }
    }
    if (access.mode() != null) {
      view.setPermissions(access.mode());
    }
  }

  private static Object inodeOf(Path file) throws IOException {
    return Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS);
  }

  /// Leaves the file to the process that listens there from now on.
  void leave() {
    inode = null;
  }

  /// Deletes the socket, unless another process has replaced it.
  void delete() {
    try {
      Object own = inode;
      if (own != null && own.equals(inodeOf(path))) {
        Files.delete(path);
      }
    } catch (IOException _) {
      // It is gone already, or stays as after a crash: the next broker replaces it.
    }
  }
}
