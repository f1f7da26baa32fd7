package org.beaconrelay.server.rendezvous;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The order in which waiting broker links get a bridge.
///
/// The links of one info_hash that ask for the same tag, or for any bridge, form a *line*. In a
/// line, the sources take turns, so that one with many links cannot starve the others. Of one
/// source, the newest link comes first, because it is the most likely to be alive.
///
/// Each operation takes logarithmic time, whatever the tags and sources are. A search also passes
/// the links before its result that are suspect, or gone and about to be closed.
///
/// **Thread:** shard-confined.
final class BrokerTurns {
  /// A search ends after so many suspect links of a line, because each costs a system call.
  static final int MAX_SUSPECTS = 256;

  /// No tag has this value.
  private static final long ANY_BRIDGE = Long.MAX_VALUE;

  private static final long NO_TURN = 0;

  /// Where a link stands. It also serves as the key of a search.
  static final class Place {
    private final WaitingEntry link;
    private final long wantedTag;
    private final long source;
    private final long arrival;

    /// The lowest is served first. Only the newest link of a source has one.
    private long turn = NO_TURN;

    private Place(WaitingEntry link, long wantedTag, long source, long arrival) {
      this.link = link;
      this.wantedTag = wantedTag;
      this.source = source;
      this.arrival = arrival;
    }
  }

  private record Choice(WaitingEntry link, Liveness liveness, long turn) {}

  private static final Comparator<Place> BY_LINE =
      Comparator.<Place, WaitingEntry>comparing(place -> place.link, WaitingEntry::compareInfoHash)
          .thenComparingLong(place -> place.wantedTag);
  private static final Comparator<Place> BY_SOURCE =
      BY_LINE.thenComparingLong(place -> place.source);
  private static final Comparator<Choice> BEST_FIRST =
      Comparator.comparing(Choice::liveness).thenComparingLong(Choice::turn);

  private final NavigableSet<Place> all =
      new TreeSet<>(BY_SOURCE.thenComparingLong(place -> -place.arrival));
  private final NavigableSet<Place> turns =
      new TreeSet<>(BY_LINE.thenComparingLong(place -> place.turn));

  /// Numbers arrivals and turns.
  private long lastNumber;

  void add(WaitingEntry broker) {
    long wantedTag = broker.takesAnyBridge() ? ANY_BRIDGE : broker.tag();
    Place place = new Place(broker, wantedTag, broker.waiter().source(), ++lastNumber);
    // A link comes back if its hop to another replica has failed. Its turn had come, so it is next.
    boolean isBack = broker.place != null;
    broker.place = place;
    all.add(place);
    Place older = olderOf(place);
    long turn = older == null ? place.arrival : takeTurn(older);
    giveTurn(place, isBack ? -place.arrival : turn);
  }

  /// Removes a link. Its source keeps its turn.
  void remove(WaitingEntry broker) {
    Place place = requireNonNull(broker.place);
    all.remove(place);
    if (place.turn != NO_TURN) {
      long turn = takeTurn(place);
      Place older = olderOf(place);
      if (older != null) {
        giveTurn(older, turn);
      }
    }
  }

  /// Sends the source of a link to the end of its line.
  void endTurn(WaitingEntry broker) {
    Place place = requireNonNull(broker.place);
    Place newest =
        requireNonNull(
            all.ceiling(new Place(broker, place.wantedTag, place.source, Long.MAX_VALUE)));
    takeTurn(newest);
    giveTurn(newest, ++lastNumber);
  }

  /// The link that a bridge link should be paired with, or null.
  @Nullable WaitingEntry next(WaitingEntry bridge) {
    Choice any = next(bridge, ANY_BRIDGE);
    Choice own = next(bridge, bridge.tag());
    Choice best = any == null || (own != null && BEST_FIRST.compare(own, any) < 0) ? own : any;
    return best == null ? null : best.link();
  }

  /// The first link of a line that is alive, or else the first suspect one. That counts as alive
  /// after [#MAX_SUSPECTS], or it would lose against the other line for ever, and block its own.
  private @Nullable Choice next(WaitingEntry bridge, long wantedTag) {
    Place start = new Place(bridge, wantedTag, 0, 0);
    start.turn = Long.MIN_VALUE;
    Choice suspect = null;
    int suspects = 0;
    for (Place newest : turns.tailSet(start, false)) {
      if (BY_LINE.compare(newest, start) != 0) {
        break;
      }
      for (Place each = newest; each != null; each = olderOf(each)) {
        Liveness liveness = each.link.waiter().liveness();
        if (liveness == Liveness.ALIVE) {
          return new Choice(each.link, liveness, newest.turn);
        }
        if (liveness == Liveness.SUSPECT) {
          suspect = suspect == null ? new Choice(each.link, liveness, newest.turn) : suspect;
          if (++suspects == MAX_SUSPECTS) {
            return new Choice(suspect.link(), Liveness.ALIVE, suspect.turn());
          }
        }
      }
    }
    return suspect;
  }

  /// The next older link of the same line and source.
  private @Nullable Place olderOf(Place place) {
    Place next = all.higher(place);
    return next != null && BY_SOURCE.compare(place, next) == 0 ? next : null;
  }

  private void giveTurn(Place place, long turn) {
    place.turn = turn;
    turns.add(place);
  }

  private long takeTurn(Place place) {
    turns.remove(place);
    long turn = place.turn;
    place.turn = NO_TURN;
    return turn;
  }
}
