package org.beaconrelay.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A real Prometheus scrapes relay, bridge and broker, and answers the dashboard's queries.
@Needs("prometheus")
@Tag("slow")
final class DashboardIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// Neither NaN nor infinity.
  private static final String NUMBER = "\\d[^,]*";

  @TempDir private Path folder;
  private final String prometheus = newAddress();

  private static String newAddress() {
    return "127.0.0.1:" + StablePorts.next();
  }

  private static Stream<JsonObject> objects(JsonObject parent, String key) {
    return parent.has(key)
        ? parent.getAsJsonArray(key).asList().stream().map(JsonElement::getAsJsonObject)
        : Stream.empty();
  }

  /// The queries of the panels whose title matches, with values for Grafana's variables.
  private static List<String> queries(String title) throws IOException {
    String json = Files.readString(Release.PROJECT.resolve("deploy/monitoring/dashboard.json"));
    return objects(JsonParser.parseString(json).getAsJsonObject(), "panels")
        .flatMap(panel -> Stream.concat(Stream.of(panel), objects(panel, "panels")))
        .filter(panel -> panel.get("title").getAsString().matches(title))
        .flatMap(panel -> objects(panel, "targets"))
        .map(target -> target.get("expr").getAsString())
        .map(
            query ->
                query
                    .replace("$job", "beacon-relay")
                    .replace("$instance", ".+")
                    .replace("$__rate_interval", "5m"))
        .toList();
  }

  /// @return the value of each series, or why there is no answer
  private String ask(String query) {
    URI uri =
        URI.create(
            "http://%s/api/v1/query?query=%s"
                .formatted(prometheus, URLEncoder.encode(query, UTF_8)));
    try (InputStream in = uri.toURL().openStream()) {
      JsonObject answer =
          JsonParser.parseString(new String(in.readAllBytes(), UTF_8)).getAsJsonObject();
      return objects(answer.getAsJsonObject("data"), "result")
          .map(series -> series.getAsJsonArray("value").get(1).getAsString())
          .toList()
          .toString();
    } catch (IOException e) {
      return e.toString(); // also while Prometheus starts
    }
  }

  private void await(String query, String values) {
    Patience.until(
        PATIENCE, values + " from " + query, () -> ask(query).matches("\\[" + values + "]"));
  }

  private void awaitPanel(String title, String values) throws IOException {
    await(queries(title).getFirst(), values);
  }

  private Process startPrometheus(String relay, String bridge, String broker) throws IOException {
    Files.writeString(
        folder.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 2s}
        scrape_configs:
          - {job_name: beacon-relay, static_configs: [{targets: ['%s']}]}
          - {job_name: beacon-endpoint, static_configs: [{targets: ['%s', '%s']}]}
        """
            .formatted(relay, bridge, broker));
    return new ProcessBuilder(
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            "--web.listen-address=" + prometheus)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("prometheus.log").toFile())
        .start();
  }

  @Test
  @Timeout(300)
  void everyQueryHasDataAndTheFirstScreenShowsALostBridge() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    String atRelay = newAddress();
    String atBridge = newAddress();
    String atBroker = newAddress();
    Process server = startPrometheus(atRelay, atBridge, atBroker);
    try (Processes processes = new Processes(folder);
        LoopbackServer service = LoopbackServer.start(LoopbackServer.READING);
        RelayJar relay = RelayJar.readyWithTls(folder, "--admin", atRelay);
        Socket caller = new Socket()) {
      // A rate counts only the pairings after the first scrape.
      awaitPanel("Relays ready", "1");
      BeaconProcess bridge =
          processes
              .command("bridge")
              .with(files.options("bridge"))
              .through(relay)
              .startReady("--admin=" + atBridge, "--service=" + service.address());
      BeaconProcess broker =
          processes
              .command("broker")
              .with(files.options("broker"))
              .through(relay)
              .startReady("--admin=" + atBroker, "--listen=127.0.0.1:0");
      caller.connect(broker.readyLine().address());
      caller.getOutputStream().write(1);

      assertThat(queries(".*")).hasSizeGreaterThan(50);
      for (String query : queries(".*")) {
        // One relay has no pairings across replicas, and so no quantile of their time.
        String value = query.contains("beacon_hop_seconds") ? "NaN" : NUMBER;
        // The service answers nobody, and a scrape may not precede the only connection.
        value = query.matches(".*_service_\\w+_bucket.*") ? "(NaN|%s)".formatted(NUMBER) : value;
        // Nothing has failed, so a query that ends in "> 0" has no result. Remove that filter.
        await(query.replaceFirst(" > 0$", ""), "%1$s(, %1$s)*".formatted(value));
      }
      for (String role : List.of("Brokers", "Bridges")) {
        awaitPanel(role + " ready", "1");
      }
      awaitPanel("Processes down", "0");
      awaitPanel("Connections", "1, 1");
      awaitPanel("Connections by service", "1");
      awaitPanel("CPU of each bridge", NUMBER);
      awaitPanel("Use of each limit", "(%1$s, ){9}%1$s".formatted(NUMBER));

      bridge.kill();
      awaitPanel("Processes down", "1");
      awaitPanel("Brokers ready", "0");
    } finally {
      server.destroyForcibly().waitFor();
    }
  }
}
