package org.beaconrelay.server.link;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The open links of a shard, as an intrusive linked list.
///
/// **Thread:** shard-confined.
public final class LinkList {
  private final List<LinkWalk> walks = new ArrayList<>(0);
  private final PhaseCounts phases = new PhaseCounts();
  private @Nullable Link first;

  /// The count that is under way, if any.
  private @Nullable LinkTally tally;

  /// The [Link#tallyMark] of the links that this count has seen, or that came after its start.
  private boolean mark;

  void add(Link link) {
    phases.add(link.phase(), 1);
    link.tallyMark = mark;
    link.previous = null;
    link.next = first;
    if (first != null) {
      first.previous = link;
    }
    first = link;
  }

  void remove(Link link) {
    phases.add(link.phase(), -1);
    for (int i = 0; i < walks.size(); i++) {
      LinkWalk walk = walks.get(i);
      if (walk.next == link) {
        walk.next = link.next;
      }
    }
    if (link.previous == null) {
      first = link.next;
    } else {
      link.previous.next = link.next;
    }
    if (link.next != null) {
      link.next.previous = link.previous;
    }
    link.previous = null;
    link.next = null;
  }

  /// A link of this list changes its phase.
  void onPhase(@Nullable Phase before, @Nullable Phase after) {
    phases.add(before, -1);
    phases.add(after, 1);
  }

  /// The links as they are now, without a walk.
  public PhaseCounts phases() {
    return phases.copy();
  }

  /// Starts a walk over all links.
  public void begin(LinkWalk walk) {
    walk.next = first;
    walks.add(walk);
  }

  /// Ends a walk. Call it after each [#begin].
  public void end(LinkWalk walk) {
    walks.remove(walk);
  }

  /// Starts to count the links as they are now. Pass each one to [#count], in as many steps as
  /// needed, and then call [#endTally]. A link that changes before its turn is counted first.
  public LinkTally beginTally() {
    if (tally != null) {
      throw new IllegalStateException("a count is under way");
    }
    mark = !mark;
    tally = new LinkTally();
    return tally;
  }

  /// Counts a link, unless no count needs it.
  public void count(Link link) {
    if (tally != null && link.tallyMark != mark) {
      link.tallyMark = mark;
      tally.count(link);
    }
  }

  public void endTally() {
    tally = null;
  }
}
