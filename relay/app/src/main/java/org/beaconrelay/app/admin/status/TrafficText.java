package org.beaconrelay.app.admin.status;

import java.util.List;
import org.beaconrelay.endpoint.status.TimeHistogram;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.beaconrelay.endpoint.status.Traffic.ServiceRow;
import org.beaconrelay.endpoint.status.Traffic.Waits;

/// The lines about traffic in `/status.txt` of a bridge or broker: each service, and the busiest
/// brokers.
final class TrafficText {
  private static final int MAX_BROKERS = 10;

  private TrafficText() {}

  static void addTo(StatusText text, Traffic traffic) {
    for (ServiceRow service : traffic.services()) {
      text.add("by service", service.name() + ": " + describe(service.counts(), service.open()));
      if (service.counts().opened() > 0) {
        text.add("answers", service.name() + ": " + describeAnswers(service));
      }
    }
    for (BrokerRow broker : traffic.busiestBrokers(MAX_BROKERS)) {
      long roundTripMs = broker.roundTripMs();
      text.add(
          "by broker",
          "%s: %s%s"
              .formatted(
                  broker.name(),
                  describe(broker.counts(), broker.open()),
                  roundTripMs == Traffic.NO_TIME
                      ? ""
                      : "; round trip %d ms".formatted(roundTripMs)));
    }
  }

  private static String describe(Counts counts, int open) {
    return "%s to the service, %s from it; %d open, %d opened, %d refused"
        .formatted(
            StatusText.size(counts.toServiceBytes()),
            StatusText.size(counts.fromServiceBytes()),
            open,
            counts.opened(),
            counts.refused());
  }

  private static String describeAnswers(ServiceRow service) {
    Waits waits = service.waits();
    StringBuilder text = new StringBuilder(waits.waiting() + " waiting");
    if (waits.waiting() > 0) {
      text.append(", the oldest for %d ms".formatted(waits.oldestWaitMs()));
    }
    if (service.firstByte().count() > 0) {
      text.append("; first byte ").append(describe(service.firstByte()));
    }
    if (service.connect().count() > 0) {
      text.append("; connect ").append(describe(service.connect()));
    }
    return text.toString();
  }

  private static String describe(TimeHistogram times) {
    return "%s (99 %%: %s)".formatted(quantile(times, 0.5), quantile(times, 0.99));
  }

  /// The bound of the bucket that has this share of the times in or below it.
  private static String quantile(TimeHistogram times, double share) {
    List<Integer> boundsMs = TimeHistogram.BOUNDS_MS;
    long left = (long) Math.ceil(share * times.count());
    for (int i = 0; i < boundsMs.size(); i++) {
      left -= times.counts().get(i);
      if (left <= 0) {
        return "<= %d ms".formatted(boundsMs.get(i));
      }
    }
    return "> %d ms".formatted(boundsMs.getLast());
  }
}
