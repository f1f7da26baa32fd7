package org.beaconrelay.endpoint.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.IoLoops;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker's handling of the files at the path of a Unix domain socket.
final class SocketFileTest {
  private final IoLoops loops = IoLoops.start("test-socket", 1);
  private final IoLoop loop = loops.next();

  @TempDir private Path folder;
  private Path path;

  @BeforeEach
  void choosePath() {
    path = folder.resolve("vault");
  }

  @AfterEach
  void stop() {
    loops.stop();
  }

  private CallerListener listen(SocketAccess access) throws IOException {
    CallerListener listener =
        CallerListener.bind(
            loop, UnixDomainSocketAddress.of(path), false, access, new RecordingObserver());
    listener.publish();
    return listener;
  }

  private void assertAnswers() throws IOException {
    try (SocketChannel caller = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      assertThat(caller.isConnected()).isTrue();
    }
  }

  private void assertIsAlone() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).containsExactly(path);
    }
  }

  @Test
  void changesNoFileThroughALink() throws Exception {
    Path victim = Files.createTempFile(folder, "private", "");
    SocketAccess open = new SocketAccess(PosixFilePermissions.fromString("rw-rw-rw-"), null);
    SocketFile file = SocketFile.at(path);
    Files.createSymbolicLink(file.first(), victim);
    assertThatThrownBy(() -> file.apply(open)).hasMessageContaining("by a symbolic link");
    Files.createSymbolicLink(path, victim);
    assertThatThrownBy(() -> SocketFile.tryAccess(path, open))
        .hasMessageContaining("by a symbolic link");
    assertThatThrownBy(() -> SocketFile.adopt(path).apply(open))
        .hasMessageContaining("by a symbolic link");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(victim)))
        .isEqualTo("rw-------");
  }

  @Test
  void keepsAFileThatIsNoSocket() throws Exception {
    Files.writeString(path, "precious");
    assertThatThrownBy(() -> listen(SocketAccess.DEFAULT))
        .hasMessage("a file that is no socket has this name");
    assertThat(path).hasContent("precious");
  }

  @Test
  void keepsTheSocketOfAnotherProgram() throws Exception {
    try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(path));
      assertThatThrownBy(() -> listen(SocketAccess.DEFAULT))
          .hasMessage("another program listens there");
      other.configureBlocking(false);
      assertThat(other.accept()).as("a broker would pass it on to its service").isNull();
      assertAnswers();
    }
  }

  @Test
  void replacesTheSocketOfAKilledProcess() throws Exception {
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(path))
        .close(); // the JDK leaves the file
    CallerListener listener = listen(SocketAccess.DEFAULT);
    assertAnswers();
    assertIsAlone();
    listener.close();
    assertThat(path).doesNotExist();
  }

  @Test
  void keepsTheSocketOfItsSuccessor() throws Exception {
    CallerListener old = listen(SocketAccess.DEFAULT);
    Files.delete(path);
    CallerListener successor = listen(SocketAccess.DEFAULT);
    old.close();
    loop.await(() -> {}); // the socket closes
    assertAnswers();
    successor.close();
  }

  @Test
  void leavesASocketWithALongPathToItsSuccessor() throws Exception {
    Path deep = folder.resolve("d".repeat(103 - folder.toString().length()));
    path = Files.createDirectory(deep).resolve("s");
    CallerListener old = listen(SocketAccess.DEFAULT);
    assertAnswers();
    old.leave();
    loop.await(() -> {}); // the socket closes
    assertThat(path).exists();
  }

  @Test
  void setsModeAndGroup() throws Exception {
    String group = Files.readAttributes(folder, PosixFileAttributes.class).group().getName();
    listen(new SocketAccess(PosixFilePermissions.fromString("rw-rw----"), group));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("rw-rw----");
  }

  @Test
  void namesAGroupThatDoesNotExist() {
    assertThatThrownBy(() -> listen(new SocketAccess(null, "no-such-group")))
        .hasMessage("there is no group \"no-such-group\"");
    assertThat(folder).isEmptyDirectory();
  }
}
