package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.app.admin.metrics.Metric.counter;
import static org.beaconrelay.app.admin.metrics.Metric.gauge;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.metrics.Metric.Sample;
import org.beaconrelay.app.log.AccessLog;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.identity.IdentityStatus.InvitationEnd;
import org.jspecify.annotations.Nullable;

/// The metrics of the parts that a bridge or a broker can have.
///
/// @param log null without an access log
public record PartMetrics(Supplier<IdentityStatus> identity, @Nullable AccessLog log) {
  public static final String LIST_AGE = "beacon_bridge_broker_list_age_seconds";

  /// A store can have thousands.
  static final int MAX_INVITATIONS = 100;

  public static final List<Metric<PartMetrics>> ALL =
      List.of(
          gauge(
              LIST_AGE,
              "",
              "With an identity: time since the list of brokers was read. The bridge does not know"
                  + " of revocations made since then.",
              parts ->
                  Stream.ofNullable(parts.identity.get().list())
                      .map(list -> new Sample(list.age().toMillis() / 1_000.0))),
          gauge(
              "beacon_bridge_broker_list_max_age_seconds",
              "",
              "Value of --store-max-age. The bridge stops serving when its list reaches this age.",
              parts ->
                  Stream.ofNullable(parts.identity.get().list())
                      .filter(list -> list.maxAge().isPositive())
                      .map(list -> new Sample(list.maxAge().toSeconds()))),
          gauge(
              "beacon_bridge_ca_expiry_timestamp_seconds",
              "",
              "With an identity: Unix time when the bridge CA expires.",
              parts ->
                  Stream.ofNullable(parts.identity.get().caEnd())
                      .map(end -> new Sample(end.getEpochSecond()))),
          counter(
              "beacon_bridge_access_log_lost_total",
              "",
              "With --access-log: lines not written, because of an error or a limit of the log.",
              parts -> Stream.ofNullable(parts.log).map(log -> new Sample(log.dropped()))),
          gauge(
              "beacon_endpoint_invitation_expiry_timestamp_seconds",
              "broker",
              "Unix time when a reusable invitation expires.",
              parts -> parts.invitations(invitation -> invitation.end().getEpochSecond())),
          gauge(
              "beacon_endpoint_invitation_lifetime_seconds",
              "broker",
              "Total lifetime of a reusable invitation, from its creation to its expiry.",
              parts -> parts.invitations(invitation -> invitation.lifetime().toSeconds())));

  private Stream<Sample> invitations(ToLongFunction<InvitationEnd> value) {
    return identity.get().invitations().stream()
        .limit(MAX_INVITATIONS)
        .map(invitation -> new Sample(value.applyAsLong(invitation), invitation.broker()));
  }
}
