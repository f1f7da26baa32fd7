package org.beaconrelay.server.admission;

import java.util.Arrays;

/// Knows the largest number of links that one source has, without a search.
///
/// **Thread:** guarded by the lock of its [Admission].
final class LinkCounts {
  /// At index n, the number of sources with more than n links.
  private int[] sourcesAbove = new int[16];

  private int most;

  /// @param before the links that the source had before this one
  void onOpened(int before) {
    if (before == sourcesAbove.length) {
      sourcesAbove = Arrays.copyOf(sourcesAbove, 2 * before);
    }
    sourcesAbove[before]++;
    most = Math.max(most, before + 1);
  }

  /// @param left the links that the source still has
  void onClosed(int left) {
    if (--sourcesAbove[left] == 0) {
      most = left;
    }
  }

  int most() {
    return most;
  }
}
