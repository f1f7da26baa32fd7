package org.beaconrelay.server.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.server.linux.DescriptorSocket.Message;
import org.beaconrelay.testing.ProcessFigures;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DescriptorSocketTest {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final TcpSockets.TcpOptions OPTIONS = new TcpSockets.TcpOptions(30, 10, 3, 0);

  @TempDir private Path folder;
  private int connections;

  private interface Conversation {
    void hold(DescriptorSocket server, DescriptorSocket client) throws ErrnoException, IOException;
  }

  private void connect(Conversation conversation) throws ErrnoException, IOException {
    Path path = folder.resolve("socket" + ++connections);
    try (DescriptorSocket listener = DescriptorSocket.listen(path);
        DescriptorSocket client = DescriptorSocket.connect(path);
        DescriptorSocket server = Objects.requireNonNull(listener.accept(PATIENCE))) {
      conversation.hold(server, client);
    }
  }

  @Test
  void passesOnAListeningSocketThatStaysOpen() throws ErrnoException, IOException {
    TcpSockets sockets = new TcpSockets();
    int own = sockets.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), OPTIONS);
    connect(
        (server, client) -> {
          server.send("here", List.of(own));
          Message message = client.receive(PATIENCE);
          assertThat(message.text()).isEqualTo("here");
          int received = message.descriptors().getFirst();
          assertThat(received).isNotEqualTo(own);
          sockets.close(own);
          InetSocketAddress address = sockets.address(received);
          new Socket(address.getAddress(), address.getPort()).close();
          client.discard(received);
        });
  }

  @Test
  void passesOnAsManyAsTheKernelAllows() throws ErrnoException, IOException {
    int before = ProcessFigures.ofThis().openKernelObjects();
    connect(
        (server, client) -> {
          int fd =
              new TcpSockets()
                  .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), OPTIONS);
          List<Integer> most = Collections.nCopies(DescriptorSocket.MAX_DESCRIPTORS, fd);
          server.send("x".repeat(100_000), most);
          Message message = client.receive(PATIENCE);
          assertThat(message.text()).hasSize(100_000);
          assertThat(message.descriptors()).hasSameSizeAs(most).doesNotHaveDuplicates();
          message.descriptors().forEach(client::discard);
          server.discard(fd);
        });
    assertThat(ProcessFigures.ofThis().openKernelObjects()).isEqualTo(before);
  }

  @Test
  void cutsNoTextSilently() throws ErrnoException, IOException {
    connect(
        (server, client) -> {
          server.send("x".repeat(140_000), List.of());
          assertThatThrownBy(() -> client.receive(PATIENCE)).hasMessageContaining("too long");
        });
  }

  @Test
  void tellsTheEndFromSilence() throws ErrnoException, IOException {
    connect(
        (server, client) -> {
          assertThat(client.hasInput(Duration.ZERO)).isFalse();
          assertThatThrownBy(() -> client.receive(Duration.ofMillis(1)))
              .hasMessageContaining("no answer in time");
          assertThat(client.peerPid()).isEqualTo(ProcessHandle.current().pid());
        });
    connect(
        (server, client) -> {
          server.close();
          assertThat(client.hasInput(PATIENCE)).isTrue();
          assertThat(client.receive(PATIENCE)).isEqualTo(new Message("", List.of()));
        });
  }

  @Test
  void namesTheCauseIfItCannotListen() {
    Path longest = folder.resolve("x".repeat(108));
    assertThatThrownBy(() -> DescriptorSocket.listen(longest)).hasMessage("file name too long");
  }
}
