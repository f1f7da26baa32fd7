package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.admission.Admission;
import org.beaconrelay.server.admission.SourceLimits;
import org.beaconrelay.server.link.AccessRules;
import org.beaconrelay.server.link.AllowedSources;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.Link;
import org.beaconrelay.server.link.LinkOwner;
import org.beaconrelay.server.link.LinkTools;
import org.beaconrelay.server.link.OpeningTools;
import org.beaconrelay.server.link.Surveys;
import org.beaconrelay.server.linux.Loopback;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.metrics.Timings;
import org.beaconrelay.server.rendezvous.KeyedHash;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.CryptoThreads;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.server.transport.TlsBuffers;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A rejected link whose peer has sent much, on a loop that the test drives.
final class RejectionTest {
  private static final int MIB = 1 << 20;

  private final Queue<Runnable> afterPoll = new ArrayDeque<>();
  private final Map<Integer, ReadyListener> listeners = new HashMap<>();

  @Test
  void discardsOnePortionBetweenTwoPolls() throws Exception {
    RelaySettings settings = new TestSettings().toSettings();
    LinkTools tools = LinkTools.create(new DrivenLoop(), new Owner(), new Surveys(), null);
    Counters<Counter> counters = new Counters<>(Counter.class);
    AccessRules access =
        new AccessRules(
            settings.access(),
            new AllowedSources(settings.access(), settings.timeouts().drain()),
            new Admission(9, new SourceLimits(9, 9, 9, 0, Set.of())),
            KeyedHash.random());
    try (Loopback loopback = new Loopback();
        CryptoThreads crypto = new CryptoThreads(1)) {
      Loopback.Connection connection = loopback.connect();
      fillReceiveBuffer(connection);
      Link.accept(
          tools,
          new OpeningTools(
              tools.io().loop(),
              settings,
              access,
              null,
              crypto,
              counters,
              new Timings(),
              new SecureRandom(),
              new TlsBuffers(tools.io().syscalls())),
          connection.fd(),
          PackedAddress.of(InetAddress.getLoopbackAddress(), 1),
          false);
      assertThat(afterPoll).hasSize(1);

      Objects.requireNonNull(listeners.get(connection.fd())).onReady(Readiness.READABLE);
      assertThat(afterPoll).as("after an event").hasSize(1);

      afterPoll.remove().run();
      assertThat(afterPoll).as("after the second portion").hasSize(1);
    } finally {
      tools.io().deadlines().close();
    }
  }

  /// Bytes that have still to arrive could come too late for a portion.
  private static void fillReceiveBuffer(Loopback.Connection connection) throws Exception {
    Syscalls syscalls = new Syscalls();
    // Linux enlarges the buffer for this mark. Unlike SO_RCVBUF, it ignores net.core.rmem_max.
    assertThat(syscalls.reportReadableFrom(connection.fd(), 3 * MIB)).isZero();
    assertThat(syscalls.reportReadableFrom(connection.fd(), 1)).isZero();
    for (int i = 0; i < 1_000 && syscalls.unreadBytes(connection.fd()) < 2 * MIB; i++) {
      connection.endpoint().write(ByteBuffer.allocate(MIB));
      Thread.sleep(5);
    }
    assertThat(syscalls.unreadBytes(connection.fd()))
        .as("unread bytes, if net.ipv4.tcp_rmem allows the usual 6 MiB")
        .isGreaterThanOrEqualTo(2 * MIB);
  }

  private final class DrivenLoop implements EventLoop {
    @Override
    public Watch watch(int fd, int readiness, ReadyListener listener) {
      listeners.put(fd, listener);
      return new Watch() {
        @Override
        public void watchFor(int readiness) {}

        @Override
        public void close() {
          new Syscalls().close(fd);
        }

        @Override
        public void release() {}
      };
    }

    @Override
    public void execute(Runnable action) {
      throw new AssertionError("would run without a poll");
    }

    @Override
    public void executeAfterPoll(Runnable action) {
      afterPoll.add(action);
    }

    @Override
    public void beforeEachPoll(Runnable action) {}

    @Override
    public boolean isCurrentThread() {
      return true;
    }
  }

  private static final class Owner implements LinkOwner {
    @Override
    public void onAnnounced(Link link, Announce announce, BridgeTag tag) {}

    @Override
    public void list(InfoHash infoHash, Consumer<BridgeList> answer) {}

    @Override
    public void onWaitEnded(WaitingEntry place, @Nullable Offer offer) {}

    @Override
    public void onClosed(Link link, CloseReason reason) {}

    @Override
    public void onBug(Throwable bug) {
      throw new AssertionError(bug);
    }
  }
}
