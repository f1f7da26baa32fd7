package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.endpoint.Conversation.Heard;
import org.beaconrelay.endpoint.Conversation.Resetter;
import org.beaconrelay.endpoint.tunnel.v1.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.endpoint.tunnel.v1.Tunnel;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Thousands of different connections share tunnels that are retired and cut meanwhile.
@ExtendWith({LeakCheck.class, Seeded.class})
@Tag("slow")
final class TunnelIT {
  private static final int CONNECTIONS = 5_000;
  private static final int CALLERS = 32;

  private final Set<Integer> atService = ConcurrentHashMap.newKeySet();
  private final Map<Integer, String> broken = new ConcurrentHashMap<>();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final AtomicInteger next = new AtomicInteger();
  private long seed;

  private void serve(Socket socket) throws IOException {
    byte[] number = socket.getInputStream().readNBytes(Conversation.ID_BYTES);
    if (number.length == Conversation.ID_BYTES) {
      Conversation conversation = Conversation.of(seed, ByteBuffer.wrap(number).getInt());
      if (!atService.add(conversation.id())) {
        errors.add("the service got connection %d twice".formatted(conversation.id()));
      }
      Heard heard = conversation.speakAsService(socket);
      check(conversation, conversation.question(), heard, Resetter.CALLER);
    }
  }

  private boolean call(TunnelRig rig) {
    for (int id = next.getAndIncrement(); id < CONNECTIONS; id = next.getAndIncrement()) {
      Conversation conversation = Conversation.of(seed, id);
      try (Socket socket = rig.call()) {
        Heard heard = conversation.speakAsCaller(socket);
        check(conversation, conversation.answer(), heard, Resetter.SERVICE);
      } catch (SocketException _) {
        broken.put(id, "a reset during connect(2)");
      } catch (IOException e) {
        errors.add(conversation.summary() + ": " + e);
      }
    }
    return true;
  }

  /// @param sent what the other end wanted to send
  private void check(Conversation conversation, byte[] sent, Heard heard, Resetter sender) {
    int length = heard.bytes().length;
    String about =
        "%s: %d of %d bytes of %s".formatted(sender, length, sent.length, conversation.summary());
    if (length > sent.length || !Arrays.equals(heard.bytes(), 0, length, sent, 0, length)) {
      errors.add("other bytes than were sent from the " + about);
    } else if (heard.complete() && (length < sent.length || conversation.resetter() == sender)) {
      errors.add("a FIN in place of a reset from the " + about);
    } else if (!heard.complete() && conversation.resetter() == Resetter.NONE) {
      broken.put(conversation.id(), about);
    }
  }

  /// Retires tunnels in use, and cuts some.
  private void disturb(TunnelRig rig, int cuts, Random random) throws InterruptedException {
    int cut = 0;
    while (next.get() < CONNECTIONS) {
      Thread.sleep(random.nextInt(10));
      switch (random.nextInt(3)) {
        case 0 -> any(rig.bridges(), random).forEach(BridgeTunnel::retire);
        case 1 -> any(rig.brokers(), random).forEach(BrokerTunnel::retire);
        default -> {
          Collection<? extends Tunnel> ends = random.nextBoolean() ? rig.bridges() : rig.brokers();
          if (cut < (long) cuts * next.get() / CONNECTIONS) {
            for (Tunnel tunnel : any(ends, random)) {
              cut++;
              tunnel.reset();
            }
          }
        }
      }
    }
  }

  /// One of them, or none if there is none.
  private static <T> List<T> any(Collection<T> all, Random random) {
    List<T> copy = List.copyOf(all);
    return copy.isEmpty() ? copy : List.of(copy.get(random.nextInt(copy.size())));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 50})
  void everyByteReachesItsOwnConnection(int cuts, Random random) throws Exception {
    seed = random.nextLong();
    try (TestServer service = TestServer.start(this::serve);
        TunnelRig rig = TunnelRig.start(service, 1_000);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        callers.add(threads.submit(() -> call(rig)));
      }
      disturb(rig, cuts, random);
      for (Future<Boolean> caller : callers) {
        caller.get();
      }
      rig.awaitIdle();
      assertThat(errors).isEmpty();
      assertThat(broken).as("connections that broke with a tunnel").hasSizeLessThanOrEqualTo(cuts);
      assertThat(service.accepted()).isLessThanOrEqualTo(CONNECTIONS);
    }
  }
}
