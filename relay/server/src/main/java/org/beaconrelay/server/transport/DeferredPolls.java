package org.beaconrelay.server.transport;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Holds back completed polls while actions wait for the loop.
///
/// Netty asks the ring again as long as it finds completions, up to 128 times, and only then runs
/// actions. On a busy loop, there are always new ones by the time that the last ones are served. If
/// they are only noted, the ring is soon empty.
///
/// **Thread:** data plane, that of the loop.
final class DeferredPolls {
  private static final int CAPACITY = 4096;

  private final BooleanSupplier actionsWait;
  private final @Nullable PollGroup[] groups = new PollGroup[CAPACITY];
  private final short[] userData = new short[CAPACITY];
  private final int[] results = new int[CAPACITY];
  private final boolean[] more = new boolean[CAPACITY];
  private int count;

  DeferredPolls(BooleanSupplier actionsWait) {
    this.actionsWait = actionsWait;
  }

  /// Calls [PollGroup#onPolled] now or in [#serve], in the order of arrival.
  void add(PollGroup group, short data, int result, boolean staysActive) {
    if (count == 0 && !actionsWait.getAsBoolean()) {
      group.onPolled(data, result, staysActive);
      return;
    }
    groups[count] = group;
    userData[count] = data;
    results[count] = result;
    more[count] = staysActive;
    if (++count == CAPACITY) {
      serve();
    }
  }

  void serve() {
    int held = count;
    count = 0;
    for (int i = 0; i < held; i++) {
      Objects.requireNonNull(groups[i]).onPolled(userData[i], results[i], more[i]);
    }
  }
}
