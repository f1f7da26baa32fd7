package org.beaconrelay.server.transport;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A buffer that holds back completed polls while actions wait for the loop.
///
/// Netty asks the ring again as long as it finds completions, up to 128 times, and only then runs
/// actions. On a busy loop, there are always new ones by the time that the last ones are served. If
/// they are only noted, the ring is soon empty.
///
/// **Thread:** data plane, the loop's.
final class DeferredPolls implements Runnable {
  private static final int CAPACITY = 4096;

  private final BooleanSupplier actionsWait;
  private final @Nullable PollGroup[] groups = new PollGroup[CAPACITY];
  private final short[] userData = new short[CAPACITY];
  private final int[] results = new int[CAPACITY];
  private final boolean[] more = new boolean[CAPACITY];
  private int count;
  private int served;

  DeferredPolls(BooleanSupplier actionsWait) {
    this.actionsWait = actionsWait;
  }

  /// Calls [PollGroup#onPolled] now or in [#run]. The order does not matter: an event only says
  /// that a descriptor was ready, and a poll that begins anew reports it again.
  void add(PollGroup group, short data, int result, boolean staysActive) {
    if (count == CAPACITY || !actionsWait.getAsBoolean()) {
      group.onPolled(data, result, staysActive);
      return;
    }
    groups[count] = group;
    userData[count] = data;
    results[count] = result;
    more[count] = staysActive;
    count++;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /// Serves what was held back. After an exception, the next call continues with the rest.
  @Override
  public void run() {
    while (served < count) {
      int i = served++;
      Objects.requireNonNull(groups[i]).onPolled(userData[i], results[i], more[i]);
    }
    served = 0;
    count = 0;
  }
}
