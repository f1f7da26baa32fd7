package org.beaconrelay.server;

import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.beaconrelay.server.admission.LinkBudget;
import org.beaconrelay.server.link.HopOpening;
import org.beaconrelay.server.link.ShardIo;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.transport.Acceptor;
import org.jspecify.annotations.Nullable;

/// The listener for hops from other replicas. It reads which link each hop asks for.
///
/// Anyone who reaches the port can connect. A connection that does not prove to know the ticket of
/// a waiting link is closed. A flood cannot keep replicas out: at the limit, the oldest connection
/// is closed.
///
/// **Thread:** the thread of the shard whose loop accepts.
final class HopIntake implements Acceptor.Handler {
  private static final int MAX_OPENINGS = 256;
  private static final long REQUEST_NS = 1_000_000_000L;

  private final ShardIo io;
  private final Counters<Counter> counters;
  private final LinkBudget budget;
  private final Offers offers;
  private final Router router;
  private final SecureRandom random = new SecureRandom();
  private final SequencedSet<HopOpening> openings = new LinkedHashSet<>();

  HopIntake(
      ShardIo io, Counters<Counter> counters, LinkBudget budget, Offers offers, Router router) {
    this.counters = counters;
    this.io = io;
    this.budget = budget;
    this.offers = offers;
    this.router = router;
  }

  @Override
  public boolean hasRoom() {
    return budget.hasRoom();
  }

  @Override
  public void onPause() {
    counters.increment(Counter.ACCEPT_PAUSES);
  }

  @Override
  public void onAccepted(int fd, PackedAddress source) {
    if (!budget.openHop()) {
      counters.increment(Counter.HOPS_REFUSED);
      io.syscalls().close(fd);
      return;
    }
    if (openings.size() >= MAX_OPENINGS) {
      HopOpening oldest = openings.getFirst();
      oldest.close();
      refuse(oldest);
    }
    byte[] nonce = new byte[HopMessages.NONCE_LENGTH];
    random.nextBytes(nonce);
    HopOpening opening =
        new HopOpening(
            io,
            fd,
            nonce,
            HopMessages.LENGTH,
            (ended, request) -> onRequest(ended, nonce, request));
    openings.add(opening);
    opening.start(REQUEST_NS);
  }

  private void onRequest(HopOpening opening, byte[] nonce, byte @Nullable [] request) {
    if (request == null) {
      refuse(opening);
      return;
    }
    Offer offer = offers.find(HopMessages.number(request));
    if (offer == null || !HopMessages.isProven(request, offer.ticket(), nonce)) {
      int _ = io.syscalls().send(opening.fd(), HopMessages.gone());
      io.syscalls().close(opening.fd());
      refuse(opening);
    } else {
      openings.remove(opening);
      Shard shard = router.owner(router.hash(offer.place().infoHash()));
      shard.execute(() -> shard.remote().onHop(opening.fd(), offer));
    }
  }

  /// Counts a connection that was closed.
  private void refuse(HopOpening opening) {
    openings.remove(opening);
    budget.closeHop();
    counters.increment(Counter.HOPS_REFUSED);
  }

  @Override
  public void onBug(Throwable bug) {
    io.onBug().accept(bug);
  }

  void stop() {
    openings.forEach(
        opening -> {
          opening.close();
          budget.closeHop();
        });
    openings.clear();
  }
}
