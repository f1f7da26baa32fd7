package org.beaconrelay.base.threads;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// A change of several parts of a running process that happens completely or not at all.
///
/// First each part *prepares* its share. That can fail, and nobody may notice it. The part leaves
/// here what remains to do, and how to give back what it has taken. Then [#commit] does the former,
/// or [#close] the latter.
///
/// **Thread:** confined to one.
public final class Change implements AutoCloseable {
  /// Work that can block or fail, but is no reason to refuse the change.
  public interface FollowUp {
    /// @throws IOException its message says what is left undone
    void run() throws IOException;
  }

  private final List<Runnable> steps = new ArrayList<>();
  private final Deque<Runnable> undoings = new ArrayDeque<>();
  private final List<FollowUp> followUps = new ArrayList<>();

  /// @param step cannot fail, waits at most for an event loop, and is in effect when it returns
  public void onCommit(Runnable step) {
    steps.add(step);
  }

  /// @param undoing gives back what the preparation has taken, such as a port
  public void onAbort(Runnable undoing) {
    undoings.push(undoing);
  }

  public void afterCommit(FollowUp work) {
    followUps.add(work);
  }

  /// Runs the steps in the order in which they were added.
  public void commit() {
    undoings.clear();
    steps.forEach(Runnable::run);
  }

  /// Runs each [FollowUp]. Call it after [#commit].
  ///
  /// @return a message for each follow-up that has failed
  public List<String> followUp() {
    List<String> undone = new ArrayList<>();
    for (FollowUp work : followUps) {
      try {
        work.run();
      } catch (IOException e) {
        undone.add(String.valueOf(e.getMessage()));
      }
    }
    return undone;
  }

  /// Undoes the preparations, the last one first, unless the change was committed.
  @Override
  public void close() {
    while (!undoings.isEmpty()) {
      undoings.pop().run();
    }
  }
}
