package org.beaconrelay.app.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.admin.metrics.EndpointMetrics;
import org.beaconrelay.app.admin.metrics.Metric;
import org.beaconrelay.app.admin.metrics.PartMetrics;
import org.beaconrelay.app.admin.metrics.TrafficMetrics;
import org.beaconrelay.app.admin.status.EndpointStatusPages;
import org.beaconrelay.app.admin.status.TrafficPages;
import org.beaconrelay.app.admin.status.TrafficRates;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.server.HostLimits;

/// The admin port of a bridge or a broker.
///
/// **Thread:** any.
public final class EndpointAdmin extends ServiceAdmin {
  private static final Duration LOOP_TIMEOUT = Duration.ofSeconds(5);

  private final Endpoint endpoint;
  private final BuildInfo build;
  private final PartMetrics parts;

  public EndpointAdmin(Endpoint endpoint, BuildInfo build, PartMetrics parts) {
    super(build, HostLimits.readOpenFiles());
    this.endpoint = endpoint;
    this.build = build;
    this.parts = parts;
    TrafficPages pages = new TrafficPages(endpoint, LOOP_TIMEOUT);
    add("/traffic", TrafficRates.ORDERS, pages::traffic);
    add("/connections", TrafficPages.CONNECTION_ORDERS, pages::connections);
  }

  @Override
  boolean isStuck() throws InterruptedException {
    return !endpoint.responds(LOOP_TIMEOUT);
  }

  @Override
  List<String> notReadyReasons(boolean isDraining) {
    EndpointStatus status = endpoint.status();
    String fault =
        isDraining ? "draining: it is stopping and accepts no new connections" : status.fault();
    IdentityStatus identity = parts.identity().get();
    IdentityStatus.BrokerList list = identity.list();
    // After the end of the certificate, each other fault is only a consequence.
    boolean hasExpired = !fault.isEmpty() && Instant.now().isAfter(status.certificateExpires());
    return Stream.of(
            hasExpired ? identity.renewalProblem() : "",
            fault,
            list != null && list.isTooOld() ? list.problem() : "")
        .filter(reason -> !reason.isEmpty())
        .toList();
  }

  @Override
  Response home() {
    return text();
  }

  @Override
  Response metrics() {
    EndpointStatus status = endpoint.status();
    return process()
        .page(
            Stream.of(
                    Metric.read(EndpointMetrics.ALL, status),
                    Metric.read(
                        TrafficMetrics.of(status.role()), endpoint.traffic().readForMetrics()),
                    Metric.read(PartMetrics.ALL, parts))
                .flatMap(metrics -> metrics));
  }

  @Override
  Response json() {
    return report().json();
  }

  @Override
  Response text() {
    return report().text();
  }

  private EndpointStatusPages report() {
    return new EndpointStatusPages(
        endpoint.status(),
        endpoint.traffic().read(),
        parts.identity().get(),
        build.version(),
        notReadyReasons(),
        service());
  }
}
