package org.beaconrelay.app.commands.prove;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// A bridge and a broker link without end-to-end TLS, so that the relayed bytes are known: both
/// send a canary again and again, from the first byte on.
///
/// **Owns:** both links.
final class CanaryPair implements AutoCloseable {
  private static final int TIMEOUT_MS = 20_000;
  private static final int BATCH_BYTES = 64 << 10;

  private final CountingSocket bridge = new CountingSocket();
  private final CountingSocket broker = new CountingSocket();
  private final byte[] canary;
  private final byte[] batch;
  private List<FutureTask<Long>> sending = List.of();
  private List<FutureTask<Long>> receiving = List.of();
  private volatile boolean stopping;
  private long openingBytes;

  /// @param canary its length must be a power of two
  private CanaryPair(byte[] canary) {
    this.canary = canary;
    ByteBuffer repeated = ByteBuffer.allocate(BATCH_BYTES);
    while (repeated.hasRemaining()) {
      repeated.put(canary);
    }
    this.batch = repeated.array();
  }

  static InfoHash randomInfoHash() {
    byte[] bytes = new byte[InfoHash.LENGTH];
    new SecureRandom().nextBytes(bytes);
    return InfoHash.read(bytes, 0);
  }

  /// Opens a pair, and starts to send in both directions.
  ///
  /// @param minBytes minimum number of bytes in each direction
  static CanaryPair start(
      RelayRun relay, LinkMode mode, InfoHash infoHash, byte[] canary, long minBytes)
      throws IOException {
    CanaryPair pair = new CanaryPair(canary);
    try {
      pair.announce(pair.bridge, relay, mode, Announce.of(Role.BRIDGE, infoHash));
      expect(new RelayLink(pair.bridge), Frame.Waiting.class);
      pair.announce(pair.broker, relay, mode, Announce.of(Role.BROKER, infoHash));
      expect(new RelayLink(pair.bridge), Frame.Paired.class);
      expect(new RelayLink(pair.broker), Frame.Paired.class);
      pair.receiveEarlyData(pair.bridge);
      pair.receiveEarlyData(pair.broker);
    } catch (IOException | RuntimeException e) {
      pair.close();
      throw e;
    }
    pair.sending =
        start(
            List.of(
                () -> pair.send(pair.bridge, minBytes), () -> pair.send(pair.broker, minBytes)));
    pair.receiving =
        start(
            List.of(
                () -> receive(pair.broker.getInputStream(), pair.batch),
                () -> receive(pair.bridge.getInputStream(), pair.batch)));
    return pair;
  }

  /// Connects and announces. Sends one canary before the link is paired.
  private void announce(CountingSocket socket, RelayRun relay, LinkMode mode, Announce announce)
      throws IOException {
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    socket.connect(relay.address(), TIMEOUT_MS);
    RelayLink link = new RelayLink(socket);
    if (mode == LinkMode.TLS) {
      link.secure(PinnedTls.trusting(relay.ready().certificateSha256()), "localhost", false);
    }
    link.send(announce.toBytes());
    if (mode == LinkMode.TLS) {
      expect(link, null);
      link.endTls();
    }
    openingBytes += socket.sentBytes();
    link.send(canary);
  }

  /// @param kind null for the end of the outer TLS
  private static void expect(RelayLink link, @Nullable Class<? extends Frame> kind)
      throws IOException {
    Frame frame = link.receiveFrame();
    if (kind == null ? frame != null : !kind.isInstance(frame)) {
      throw new IOException("unexpected frame from the relay: " + frame);
    }
  }

  private void receiveEarlyData(CountingSocket socket) throws IOException {
    byte[] received = socket.getInputStream().readNBytes(canary.length);
    if (received.length < canary.length) {
      throw new EOFException("the early data of a link did not arrive");
    }
    requireSent(received, canary);
  }

  private static void requireSent(byte[] received, byte[] sent) throws IOException {
    if (!Arrays.equals(received, sent)) {
      throw new IOException("the received bytes differ from those sent");
    }
  }

  private static List<FutureTask<Long>> start(List<Callable<Long>> transfers) {
    List<FutureTask<Long>> tasks = transfers.stream().map(FutureTask::new).toList();
    tasks.forEach(task -> Thread.ofVirtual().name("beacon-prove").start(task));
    return tasks;
  }

  private long send(CountingSocket socket, long minBytes) throws IOException {
    long sentBytes = 0;
    while (sentBytes < minBytes || !stopping) {
      socket.getOutputStream().write(batch);
      sentBytes += batch.length;
    }
    socket.shutdownOutput();
    return sentBytes;
  }

  /// Reads to the end, and returns the number of bytes.
  ///
  /// @throws IOException unless they are whole batches
  static long receive(InputStream in, byte[] batch) throws IOException {
    byte[] received = new byte[batch.length];
    long receivedBytes = 0;
    int length;
    while ((length = in.readNBytes(received, 0, received.length)) > 0) {
      requireSent(length == batch.length ? received : Arrays.copyOf(received, length), batch);
      receivedBytes += length;
    }
    return receivedBytes;
  }

  /// Stops sending, and waits until everything has arrived.
  ///
  /// @return the number of relayed bytes
  /// @throws IOException if they differ from the bytes that were sent
  long finish() throws IOException, InterruptedException {
    stopping = true;
    long sentBytes = sum(sending);
    long receivedBytes = sum(receiving);
    if (sentBytes != receivedBytes) {
      throw new IOException("sent %d bytes, but received %d".formatted(sentBytes, receivedBytes));
    }
    return 2L * canary.length + receivedBytes;
  }

  private static long sum(List<FutureTask<Long>> transfers)
      throws IOException, InterruptedException {
    long bytes = 0;
    try {
      for (FutureTask<Long> transfer : transfers) {
        bytes += transfer.get();
      }
      return bytes;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw new IOException("transfer through the relay: " + IoProblems.text(cause), cause);
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  /// Number of bytes that both ends sent to the relay itself: TLS, announce, close_notify.
  long openingBytes() {
    return openingBytes;
  }

  @Override
  public void close() throws IOException {
    try (bridge) {
      broker.close();
    }
  }
}
