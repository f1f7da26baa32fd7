package org.beaconrelay.machines.bridge;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.bridge.ConnectionLane.Entry;

/// The timer that resets the connections to a service that a reload has removed or moved. They
/// continue for the drain timeout, and for good if a later reload restores the service by then.
///
/// **Thread:** the loop of the plan.
final class WithdrawnServices {
  private final Loop loop;
  private final Events events;
  private final Supplier<List<Entry>> open;
  private final Alarm alarm;

  /// @param open the connections that have room
  WithdrawnServices(Loop loop, Events events, Supplier<List<Entry>> open) {
    this.loop = loop;
    this.events = events;
    this.open = open;
    this.alarm = new Alarm(loop, this::resetDue);
  }

  /// @param drainTimeout [Duration#ZERO] for never
  /// @return the number of open connections that are left without access
  int onTable(ServiceTable<?> table, Duration drainTimeout) {
    long dueMs = drainTimeout.isZero() ? Alarm.NEVER : loop.nowMs() + drainTimeout.toMillis();
    int withdrawn = 0;
    for (Entry entry : open.get()) {
      boolean continues = table.continues(entry.service, entry.request.open());
      entry.resetMs = continues ? Alarm.NEVER : Math.min(entry.resetMs, dueMs);
      alarm.addDeadline(entry.resetMs);
      withdrawn += continues || entry.isForbidden ? 0 : 1;
    }
    return withdrawn;
  }

  private void resetDue(long nowMs) {
    for (Entry entry : open.get()) {
      if (entry.resetMs > nowMs) {
        alarm.addDeadline(entry.resetMs);
      } else if (!entry.isForbidden) {
        events.onProblem(
            "closed a connection to the service \"%s\": a reload has withdrawn it, and"
                    .formatted(entry.service.name())
                + " --drain-timeout is over");
        entry.forbid();
      }
    }
  }
}
