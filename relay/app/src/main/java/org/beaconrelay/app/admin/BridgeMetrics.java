package org.beaconrelay.app.admin;

import static org.beaconrelay.app.admin.Metric.counter;
import static org.beaconrelay.app.admin.Metric.gauge;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.Metric.Sample;
import org.beaconrelay.app.log.AccessLog;
import org.jspecify.annotations.Nullable;

/// The metrics of the parts that a bridge can have.
///
/// @param listAge null without an identity in a secret store
/// @param log null without an access log
public record BridgeMetrics(@Nullable Supplier<Duration> listAge, @Nullable AccessLog log) {

  public static final List<Metric<BridgeMetrics>> ALL =
      List.of(
          gauge(
              "beacon_bridge_broker_list_age_seconds",
              "",
              "With --identity-store: time since the list of brokers was read. Later revocations do"
                  + " not apply yet.",
              parts ->
                  Stream.ofNullable(parts.listAge)
                      .map(age -> new Sample(age.get().toMillis() / 1_000.0))),
          counter(
              "beacon_bridge_access_log_lost_total",
              "",
              "With --access-log: lines that could not be written.",
              parts -> Stream.ofNullable(parts.log).map(log -> new Sample(log.dropped()))));
}
