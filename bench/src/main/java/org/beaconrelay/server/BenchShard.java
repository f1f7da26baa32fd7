package org.beaconrelay.server;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkBudget;
import org.beaconrelay.server.link.Link;
import org.beaconrelay.server.link.LinkObserver;
import org.beaconrelay.server.link.RelayTools;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.TcpSockets;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.NullUnmarked;

/// A real shard whose event loop is the calling thread. It has no poller, and its timers never
/// ring.
///
/// Links use loopback connections that stay open. So the kernel does no TCP handshakes, and the
/// shard can have more links than the process has descriptors.
@NullUnmarked
final class BenchShard implements EventLoop {
  static final int MANY_LINKS = 100_000;

  private static final int POLL_MS = 10;
  private static final int MAX_POLLS = 1_000;

  final Shard shard;
  final RelayTools tools;

  private final BlockingQueue<Runnable> actions = new LinkedBlockingQueue<>();
  private Link lastWatched;
  private Runnable beforePoll;

  BenchShard(RelaySettings settings, LinkObserver observer) {
    RelayTools usual = RelayTools.create(settings, observer);
    tools =
        new RelayTools(
            settings,
            observer,
            new LinkBudget(MANY_LINKS),
            usual.admission(),
            usual.sources(),
            usual.sourceHash(),
            usual.proofVerifier(),
            usual.crypto(),
            usual.teams(),
            usual.surveys(),
            usual.pseudonyms(),
            usual.offers());
    Router router = new Router();
    shard = new Shard(tools, router, this, 0);
    router.init(List.of(shard));
  }

  /// The endpoint's side of a connection, which any number of links can use.
  final class Wire {
    private final ByteBuffer received = ByteBuffer.allocateDirect(1 << 14);
    private final byte[] frame = new byte[Frame.LENGTH];
    private final SocketChannel endpoint;
    private final PackedAddress source;
    private final int fd;

    Wire() throws IOException {
      TcpSockets sockets = new TcpSockets();
      int listenFd =
          sockets.listen(
              tools.settings().listen().addresses().getFirst(),
              tools.settings().timeouts().tcpOptions());
      endpoint = SocketChannel.open(sockets.address(listenFd));
      endpoint.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      fd = sockets.accept(listenFd);
      source = sockets.source();
      sockets.close(listenFd);
    }

    Link accept() {
      shard.onAccepted(fd, source);
      return lastWatched;
    }

    void send(Link link, ByteBuffer bytes) throws IOException {
      endpoint.write(bytes);
      beforePoll.run();
      link.onReady(Readiness.READABLE);
    }

    /// Runs the shard until it has sent so many bytes.
    ///
    /// @return valid until the next call
    ByteBuffer receive(Link link, int length) throws IOException, InterruptedException {
      endpoint.read(received.clear().limit(length));
      for (int polls = 0; received.hasRemaining(); polls++) {
        if (polls == MAX_POLLS) {
          throw new IOException("the shard does not answer");
        }
        if (!runAction()) {
          link.onReady(Readiness.READABLE); // the kernel may have delivered late
        }
        endpoint.read(received);
      }
      return received.flip();
    }

    void expect(Link link, Class<? extends Frame> type) throws IOException, InterruptedException {
      receive(link, frame.length).get(frame);
      if (!type.isInstance(Frame.parse(frame))) {
        throw new IOException("the shard has sent " + Frame.parse(frame));
      }
    }

    /// Fills the shard with pairs without TLS. The bytes that one end sends come back on this wire.
    ///
    /// @return one link of each pair, in random order
    List<Link> openManyPairs() throws IOException, InterruptedException {
      List<Link> brokers = new ArrayList<>();
      for (int i = 0; i < MANY_LINKS / 2; i++) {
        InfoHash infoHash = new InfoHash(i, 1, 2, 3);
        Link bridge = announce(Role.BRIDGE, infoHash);
        expect(bridge, Frame.Waiting.class);
        brokers.add(announce(Role.BROKER, infoHash));
        expect(bridge, Frame.Paired.class);
        expect(brokers.getLast(), Frame.Paired.class);
      }
      Collections.shuffle(brokers, new SplittableRandom(1));
      return brokers;
    }

    private Link announce(Role role, InfoHash infoHash) throws IOException {
      Link link = accept();
      send(link, ByteBuffer.wrap(Announce.of(role, infoHash).toBytes()));
      return link;
    }
  }

  /// Runs the next step of long work, or a result of a crypto thread.
  ///
  /// @return false if none has come for a moment
  boolean runAction() throws InterruptedException {
    Runnable action = actions.poll(POLL_MS, TimeUnit.MILLISECONDS);
    if (action != null) {
      action.run();
    }
    return action != null;
  }

  @Override
  public Watch watch(int fd, int readiness, ReadyListener listener) {
    if (listener instanceof Link link) {
      lastWatched = link;
    }
    return new Watch() {
      @Override
      public void watchFor(int events) {}

      @Override
      public void close() {}

      @Override
      public void release() {}
    };
  }

  @Override
  public void execute(Runnable action) {
    actions.add(action);
  }

  @Override
  public void executeAfterPoll(Runnable action) {
    actions.add(action);
  }

  @Override
  public void beforeEachPoll(Runnable action) {
    beforePoll = action;
  }

  @Override
  public boolean isCurrentThread() {
    return true;
  }
}
