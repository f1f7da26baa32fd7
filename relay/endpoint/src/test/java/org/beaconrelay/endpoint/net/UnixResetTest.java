package org.beaconrelay.endpoint.net;

import static java.nio.file.StandardOpenOption.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How a reset reaches a real Unix socket, and that the byte which stays unread for it harms
/// nothing.
@ExtendWith(Seeded.class)
final class UnixResetTest {
  private static final int ANSWER_BYTES = 1_000;

  private final IoLoops loops = IoLoops.start("test");
  private final IoLoop loop = loops.next();
  private final Path folder;
  private ServerSocketChannel listener;
  private Tunnel tunnel;
  private LocalSocket local;
  private SocketChannel service;

  UnixResetTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static final class Tunnel implements LocalSocket.Owner {
    final ByteArrayOutputStream received = new ByteArrayOutputStream();
    final AtomicInteger wakeUps = new AtomicInteger();
    volatile int creditBytes = LocalSocket.UNLIMITED;
    volatile boolean hasEnded;

    @Override
    public void sendData(ByteBuf data) {
      received.writeBytes(ByteBufUtil.getBytes(data));
      data.release();
    }

    @Override
    public void sendEnd() {
      hasEnded = true;
    }

    @Override
    public void sendReset() {}

    @Override
    public int creditBytes() {
      return creditBytes;
    }

    @Override
    public void onWritable(boolean writable) {}

    @Override
    public void flushTunnel() {
      wakeUps.incrementAndGet();
    }
  }

  @BeforeEach
  void listen() throws IOException {
    listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    listener.bind(UnixDomainSocketAddress.of(folder.resolve("service")));
    connect();
  }

  private void connect() throws IOException {
    tunnel = new Tunnel();
    local = RealSockets.connect(loop, new DomainSocketAddress(folder + "/service")).local();
    service = listener.accept();
    loop.await(() -> local.attach(tunnel));
  }

  @AfterEach
  void stop() throws IOException {
    service.close();
    listener.close();
    loops.stop();
  }

  @Test
  void itDoesNotWaitForTheReaderAndLosesNothing() throws Exception {
    CompletableFuture<Boolean> staysOpen = new CompletableFuture<>();
    loop.execute(
        () -> {
          local.write(Unpooled.wrappedBuffer(new byte[ANSWER_BYTES]));
          local.end();
          local.abort();
          loop.execute(() -> staysOpen.complete(local.socket().isOpen())); // in the same turn
        });

    assertThat(staysOpen.get()).isFalse();
    assertThat(Channels.newInputStream(service).readAllBytes()).hasSize(ANSWER_BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, UnreadByte.MAX_BLIND_BYTES})
  void aCutIsAResetBehindTheData(int requestBytes) throws IOException {
    send(requestBytes);
    answer(local::abort);
    assertReset();
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 20_000, 1_000_000})
  void alsoAfterALargerRequest(int requestBytes) throws Exception {
    assumeTrue(UnixPeer.IS_AVAILABLE, "this host lacks unix_diag");
    send(requestBytes);
    CompletableFuture<Void> asked = new CompletableFuture<>();
    local.socket().schedule(UnreadByte.QUESTION_DELAY.multipliedBy(2), () -> asked.complete(null));
    asked.get();
    answer(local::abort);
    assertReset();
  }

  @Test
  void alsoAfterAHalfClose() throws IOException {
    send(3);
    service.shutdownOutput();
    Patience.until(RealSockets.PATIENCE, "the FIN", () -> tunnel.hasEnded);
    answer(local::abort);
    assertReset();
  }

  /// As the kernel does for a process that is killed.
  @Test
  void aBareCloseIsAReset() throws IOException {
    send(3);
    answer(((PlainSocket) local.socket())::closeNow);
    assertReset();
  }

  @Test
  void afterANormalEndThePeerCanGoOnSending() throws IOException {
    send(3);
    answer(local::end);
    assertThat(Channels.newInputStream(service).readAllBytes()).hasSize(ANSWER_BYTES);

    send(4);
    service.shutdownOutput();
    awaitClose();
    assertThat(tunnel.received.size()).isEqualTo(7);
    assertThat(service.read(ByteBuffer.allocate(1))).isEqualTo(-1);
  }

  @Test
  void theLoopDoesNotWakeUpForTheUnreadByte() throws IOException {
    send(3);
    for (int turn = 0; turn < 200; turn++) {
      loop.await(() -> {});
    }
    assertThat(tunnel.wakeUps).hasValueLessThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4_096, 32_768, 65_536})
  void aPeerWithASmallSendBufferCanAlwaysWriteOn(int bufferBytes) throws IOException {
    service.setOption(StandardSocketOptions.SO_SNDBUF, bufferBytes);
    for (int bytes = 1; bytes < 100_000; bytes += 1 + bytes / 4) {
      send(bytes);
    }
    assertThat(isWritable()).isTrue();
  }

  /// Its packets can be larger than a quarter of the default buffer.
  @Test
  void soCanAPeerThatUsesSendfile() throws IOException {
    int fileBytes = 64 << 10;
    Path file = Files.write(folder.resolve("file"), new byte[fileBytes]);
    try (FileChannel content = FileChannel.open(file, READ)) {
      assertThat(content.transferTo(0, fileBytes, service)).isEqualTo(fileBytes);
    }
    awaitReceived(fileBytes);
    assertThat(isWritable()).isTrue();
  }

  @Test
  @Tag("long")
  void everyByteArrivesOnceAndAtOnceWhateverTheSizesAndPauses(Random random) throws IOException {
    for (int round = 0; round < Seeded.cases(300); round++) {
      // Without unix_diag, the end of a cut depends on how the last writes were read.
      boolean isCut = random.nextBoolean() && UnixPeer.IS_AVAILABLE;
      if (!isCut && random.nextBoolean()) {
        service.setOption(StandardSocketOptions.SO_SNDBUF, 1 << random.nextInt(18));
      }
      ByteArrayOutputStream sent = new ByteArrayOutputStream();
      for (int writes = 1 + random.nextInt(30); writes > 0; writes--) {
        byte[] data = new byte[1 + random.nextInt(1 << random.nextInt(19))];
        random.nextBytes(data);
        sent.writeBytes(data);
        switch (random.nextInt(6)) {
          case 0 -> tunnel.creditBytes = 1 + random.nextInt(1 << random.nextInt(17));
          case 1 -> pauseReading(Duration.ofNanos(random.nextInt(2_000_000)));
          case 2 -> LockSupport.parkNanos(random.nextInt(1_000_000));
          case 3 -> awaitReceived(sent.size() - data.length);
          default -> {}
        }
        service.write(ByteBuffer.wrap(data));
      }
      if (!isCut || random.nextBoolean()) {
        service.shutdownOutput();
        Patience.until(RealSockets.PATIENCE, "the FIN", () -> tunnel.hasEnded);
      }
      awaitReceived(sent.size());
      answer(isCut ? local::abort : local::end);
      awaitClose();

      assertThat(tunnel.received.toByteArray()).isEqualTo(sent.toByteArray());
      if (isCut) {
        assertReset();
      } else {
        assertThat(Channels.newInputStream(service).readAllBytes()).hasSize(ANSWER_BYTES);
      }
      service.close();
      connect();
    }
  }

  private void pauseReading(Duration time) {
    LocalSocket paused = local;
    loop.execute(() -> paused.setCredit(0));
    paused.socket().schedule(time, () -> paused.setCredit(1));
  }

  /// Waits for room before each write, as an event loop does.
  private void send(int bytes) throws IOException {
    int total = tunnel.received.size() + bytes;
    for (ByteBuffer data = ByteBuffer.allocate(bytes); data.hasRemaining(); ) {
      assertThat(isWritable()).isTrue();
      service.write(data);
    }
    service.configureBlocking(true);
    awaitReceived(total);
  }

  private boolean isWritable() throws IOException {
    try (Selector selector = Selector.open()) {
      service.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
      return selector.select(RealSockets.PATIENCE.toMillis()) > 0;
    }
  }

  private void awaitReceived(int bytes) {
    Patience.until(RealSockets.PATIENCE, "all bytes", () -> tunnel.received.size() >= bytes);
  }

  private void awaitClose() {
    Patience.until(RealSockets.PATIENCE, "the close", () -> !local.socket().isOpen());
  }

  private void answer(Runnable then) {
    loop.await(
        () -> {
          local.write(Unpooled.wrappedBuffer(new byte[ANSWER_BYTES]));
          local.flush();
          then.run();
        });
  }

  private void assertReset() throws IOException {
    assertThat(service.read(ByteBuffer.allocate(2 * ANSWER_BYTES))).isEqualTo(ANSWER_BYTES);
    assertThatThrownBy(() -> service.read(ByteBuffer.allocate(1))).hasMessageContaining("reset");
  }
}
