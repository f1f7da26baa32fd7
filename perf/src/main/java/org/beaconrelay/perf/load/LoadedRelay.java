package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.pairs.RelayedPairs;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.server.Addresses;
import org.jspecify.annotations.Nullable;

/// A relay that scenarios run against.
///
/// **Owns:** the source of its pairs.
///
/// @param process null if it cannot be seen from here
public record LoadedRelay(RelayedPairs pairs, @Nullable MeasuredProcess process)
    implements Closeable {
  /// These measure the round trip. The first one also loads classes.
  private static final int FIRST_PAIRS = 3;

  /// @throws IOException if no pair can be opened there
  public static LoadedRelay at(
      InetSocketAddress address, RelayTrust trust, @Nullable MeasuredProcess process, int bridgeCas)
      throws IOException {
    RelayedPairs pairs = new RelayedPairs(address, address, trust, bridgeCas);
    try {
      for (int i = 0; i < FIRST_PAIRS; i++) {
        pairs.open().close();
      }
      return new LoadedRelay(pairs, process);
    } catch (IOException e) {
      pairs.close();
      if (e.getCause() instanceof RejectedException) {
        throw e; // it names the option
      }
      throw new IOException(
          "cannot open a pair through %s: %s. Start the relay with %s, and give the sha256 of its ready line as --relay-pin"
              .formatted(
                  Addresses.format(address), e.getMessage(), String.join(" ", OwnRelay.NO_LIMITS)),
          e);
    }
  }

  public static LoadedRelay of(OwnRelay relay) throws IOException {
    return of(relay, RelayedPairs.TENANTS);
  }

  static LoadedRelay of(OwnRelay relay, int bridgeCas) throws IOException {
    return at(relay.address(), relay.trust(), relay.process(), bridgeCas);
  }

  public MeasuredRun run(Scenario scenario) throws IOException, InterruptedException {
    return run(scenario, new Timeline(null), null);
  }

  /// See [LoadRunner#run(Timeline, Path)].
  MeasuredRun run(Scenario scenario, Timeline timeline, @Nullable Path csv)
      throws IOException, InterruptedException {
    Map<Figure, Double> figures = new LoadRunner(scenario, pairs, process).run(timeline, csv);
    return new MeasuredRun(scenario.name(), settings(scenario), MeasuredRun.RELAY, figures);
  }

  /// The scenario's settings, and the other settings that change the cost.
  Map<String, String> settings(Scenario scenario) throws IOException {
    Map<String, String> settings = new TreeMap<>(scenario.settings());
    settings.putAll(pairs.settings());
    if (process != null) {
      settings.put("relay-cores", String.valueOf(process.cores().size()));
    }
    return settings;
  }

  @Override
  public void close() throws IOException {
    pairs.close();
  }
}
