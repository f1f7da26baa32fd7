package org.beaconrelay.app.admin.api;

import static org.beaconrelay.endpoint.status.Traffic.orNull;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.base.text.JsonRecords.Inline;
import org.beaconrelay.endpoint.status.TimeHistogram;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.beaconrelay.endpoint.status.Traffic.ServiceRow;
import org.beaconrelay.endpoint.status.Traffic.Waits;
import org.jspecify.annotations.Nullable;

/// The field `traffic` in `/status` of a bridge or broker: each service, and the busiest brokers.
public record TrafficTotals(
    List<Service> services, List<Broker> brokers, List<Integer> bucketBoundsMs) {
  private static final int MAX_BROKERS = 100;

  public record Service(String name, Totals totals, Times connect, Times firstByte, Waits waits) {
    private Service(ServiceRow row) {
      this(
          row.name(),
          new Totals(row.counts(), row.open()),
          new Times(row.connect()),
          new Times(row.firstByte()),
          row.waits());
    }
  }

  public record Broker(String name, Totals totals, int tunnels, @Nullable Long roundTripMs) {
    private Broker(BrokerRow row) {
      this(
          row.name(),
          new Totals(row.counts(), row.open()),
          row.tunnels(),
          orNull(row.roundTripMs()));
    }
  }

  public record Totals(
      long bytesToService, long bytesFromService, int open, long opened, long refused)
      implements Inline {
    private Totals(Counts counts, int open) {
      this(
          counts.toServiceBytes(),
          counts.fromServiceBytes(),
          open,
          counts.opened(),
          counts.refused());
    }
  }

  public record Times(long count, long sumUs, List<Long> buckets) {
    private Times(TimeHistogram times) {
      this(times.count(), TimeUnit.NANOSECONDS.toMicros(times.sumNs()), times.counts());
    }
  }

  public static TrafficTotals of(Traffic traffic) {
    return new TrafficTotals(
        traffic.services().stream().map(Service::new).toList(),
        traffic.busiestBrokers(MAX_BROKERS).stream().map(Broker::new).toList(),
        TimeHistogram.BOUNDS_MS);
  }
}
