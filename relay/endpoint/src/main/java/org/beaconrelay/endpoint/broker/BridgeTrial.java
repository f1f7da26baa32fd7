package org.beaconrelay.endpoint.broker;

import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.dial.Access;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.dial.RelayTrial;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.machines.tunnel.FrameReader;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.machines.tunnel.TunnelFrame;
import org.beaconrelay.protocol.BridgeTag;

/// The attempt of a [RelayTrial] to reach a bridge, and one for each of some services. It ends
/// before the broker's HELLO, so a bridge begins no session. It pairs only where the relay lists a
/// bridge, and only one link at a time, because a bridge reports each handshake that is broken off.
///
/// **Thread:** any; blocks.
final class BridgeTrial implements RelayTrial.Attempt {
  /// How often to ask a relay. A bridge that was just reloaded may not wait there yet.
  private static final int MAX_LISTS = 6;

  private static final Duration LIST_INTERVAL = Duration.ofMillis(500);
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(4);

  private final Access access;
  private final IoLoop loop;

  /// Guards the following fields.
  private final Lock turn = new ReentrantLock();

  private final Set<Integer> metTags = new HashSet<>();
  private final SortedSet<String> missing;

  /// @param services the names that bridges have to offer; an empty name for the default one
  BridgeTrial(Access access, IoLoop loop, Collection<String> services) {
    this.access = access;
    this.loop = loop;
    this.missing = new TreeSet<>(services);
  }

  @Override
  public void run(Replica replica) throws IOException, InterruptedException {
    for (int lists = 1; ; lists++) {
      List<Integer> tags = BrokerLink.list(access, loop, replica).tags();
      turn.lockInterruptibly();
      try {
        for (int tag : tags) {
          if (!hasPassed() && !metTags.contains(tag)) {
            missing.removeIf(meet(replica, tag)::has);
            metTags.add(tag);
          }
        }
        if (hasPassed()) {
          return;
        }
        if (lists == MAX_LISTS) {
          throw new IOException(fault(tags));
        }
      } finally {
        turn.unlock();
      }
      Thread.sleep(LIST_INTERVAL);
    }
  }

  private boolean hasPassed() {
    return !metTags.isEmpty() && missing.isEmpty();
  }

  private String fault(List<Integer> tags) {
    if (tags.isEmpty()) {
      return "no bridge waits there. Add this relay to the bridge first";
    }
    String name = missing.getFirst();
    return "no bridge there offers %s. Add this relay to its bridge first"
        .formatted(name.isEmpty() ? "a default service" : "the service \"%s\"".formatted(name));
  }

  private ServiceOffer meet(Replica replica, int tag) throws IOException {
    try (DialledLink link = DialledLink.connect(access.dialler(), loop, replica)) {
      link.awaitReady();
      link.awaitPaired(
          tag == BridgeTag.UNTAGGED ? BridgeTag.NONE : BridgeTag.of(tag),
          STEP_TIMEOUT.toMillis(),
          () -> {});
      OfferReader answer = new OfferReader();
      link.secure(access.endToEnd(), _ -> answer);
      // In TLS 1.3, the bridge checks the broker's certificate after the broker's handshake.
      return Waits.await(answer.offer, STEP_TIMEOUT);
    }
  }

  /// The handler that drops all that the bridge sends but its offer. [#meet] closes its link.
  private static final class OfferReader implements LinkHandler, FrameReader.Sink {
    final CompletableFuture<ServiceOffer> offer = new CompletableFuture<>();
    private final FrameReader reader = new FrameReader(this);

    @Override
    public void onReceived(ByteBuf data) {
      try {
        reader.read(data);
      } catch (IOException e) {
        onFailure(e);
      } finally {
        data.release();
      }
    }

    @Override
    public void onFrame(TunnelFrame type, int number, ByteBuf payload) throws IOException {
      if (type == TunnelFrame.SERVICES) {
        offer.complete(ServiceOffer.read(payload));
      } else if (type == TunnelFrame.DENIED) {
        offer.complete(ServiceOffer.NONE); // other bridges may serve this broker
      }
    }

    @Override
    public void onData(ByteBuf part) {
      part.release();
    }

    @Override
    public void onInputEnd() {
      onFailure(new EOFException("the bridge closed the link. See its log"));
    }

    @Override
    public void onFailure(Throwable problem) {
      offer.completeExceptionally(problem);
    }
  }
}
