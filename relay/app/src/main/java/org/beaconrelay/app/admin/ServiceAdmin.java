package org.beaconrelay.app.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.beaconrelay.app.admin.api.Selection;
import org.beaconrelay.app.admin.api.Selection.Order;
import org.beaconrelay.app.admin.facts.ProcessStats;
import org.beaconrelay.app.admin.facts.SelfAudit;
import org.beaconrelay.app.admin.http.AdminPort;
import org.beaconrelay.app.admin.http.AdminRequest;
import org.beaconrelay.app.admin.http.BadRequestException;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.admin.metrics.ProcessMetrics;
import org.beaconrelay.app.supervisor.ServiceState;
import org.beaconrelay.app.version.BuildInfo;

/// The admin port of a relay, a bridge or a broker, with the pages that each of them has.
///
/// **Thread:** any.
public abstract class ServiceAdmin {

  /// A page with the rows that the query of the request selects.
  interface Listing {
    Response answer(Selection selection) throws InterruptedException, TimeoutException;
  }

  /// A page of the admin port.
  interface Route {
    Response answer(AdminRequest request) throws InterruptedException;
  }

  private final SequencedMap<String, Route> pages = new LinkedHashMap<>();
  private final BuildInfo build;
  private final int openFiles;
  private volatile boolean isDraining;
  private volatile Supplier<ServiceState> service = () -> ServiceState.NONE;

  /// @param openFiles limit on file descriptors
  ServiceAdmin(BuildInfo build, int openFiles) {
    this.build = build;
    this.openFiles = openFiles;
    add("/", _ -> home());
    add("/livez", _ -> probe(isStuck() ? List.of(SelfAudit.EVENT_LOOP_HANGS) : List.of()));
    add("/readyz", _ -> probe(notReadyReasons()));
    add("/metrics", _ -> metrics());
    add("/status", _ -> json());
    add("/status.txt", _ -> text());
  }

  /// Call it only before the start.
  final void add(String path, Route route) {
    pages.put(path, route);
  }

  /// Call it only before the start.
  ///
  /// @param orders the orders in which it can sort
  final void add(String path, List<Order> orders, Listing listing) {
    pages.put(
        path,
        request -> {
          try {
            return listing.answer(Selection.parse(request.query(), orders));
          } catch (BadRequestException e) {
            return e.toResponse();
          } catch (TimeoutException _) {
            return Response.text(503, SelfAudit.EVENT_LOOP_HANGS);
          }
        });
  }

  /// Starts to answer requests.
  public final void start(AdminPort port, Supplier<ServiceState> state) {
    service = state;
    start(port);
  }

  void start(AdminPort port) {
    port.start(this::answer);
  }

  /// Makes the readiness probe fail.
  public final void drain() {
    isDraining = true;
  }

  /// For browsers.
  abstract Response home();

  /// Whether an event loop hangs, so that the process must be restarted.
  abstract boolean isStuck() throws InterruptedException;

  /// Why it should get no new links or connections; empty if it is ready.
  abstract List<String> notReadyReasons(boolean isDraining);

  abstract Response metrics() throws InterruptedException;

  /// The status for programs.
  abstract Response json() throws InterruptedException;

  /// The status for people.
  abstract Response text() throws InterruptedException;

  final List<String> notReadyReasons() {
    return notReadyReasons(isDraining);
  }

  final ServiceState service() {
    return service.get();
  }

  final ProcessMetrics process() {
    return new ProcessMetrics(
        build, notReadyReasons().isEmpty(), service(), openFiles, ProcessStats.read());
  }

  private static Response probe(List<String> faults) {
    return faults.isEmpty()
        ? Response.text(200, "ok")
        : Response.text(503, String.join("\n", faults));
  }

  private Response answer(AdminRequest request) {
    Route page = pages.get(request.path());
    if (page == null) {
      return Response.text(404, "not found; pages: " + String.join(" ", pages.keySet()));
    }
    try {
      return page.answer(request);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Response.text(503, "this process is stopping");
    }
  }
}
