package org.beaconrelay.app.commands.relay;

import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.beaconrelay.app.admin.facts.ConfigFacts;
import org.beaconrelay.app.options.ClusterOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.server.settings.RelaySettings;

/// The options and certificates of a relay, for its disclosure. An option that declares
/// [Option.Data#ADDS_DATA] needs no code here.
///
/// @param inUse the values after the last reload
record DisclosedConfig(CheckedRelay checked, Supplier<OptionValues> inUse) implements ConfigFacts {
  @Override
  public SequencedMap<String, String> options() {
    OptionValues values = inUse.get();
    Map<Option<?>, String> derived = derived(checked.settings());
    SequencedMap<String, String> options = new LinkedHashMap<>();
    for (Option<?> option : RelayOptions.ALL.all()) {
      if (option.data() == Option.Data.ADDS_DATA) {
        options.put(
            option.key(),
            values.isGiven(option)
                ? values.text(option)
                : derived.getOrDefault(option, option.defaultText().replace("`", "")));
      }
    }
    return options;
  }

  /// The defaults that depend on the host.
  private static Map<Option<?>, String> derived(RelaySettings settings) {
    return Map.ofEntries(
        entry(RelayOptions.LISTEN, settings.listen().addresses()),
        entry(RelayOptions.EVENT_LOOPS, settings.engine().eventLoops()),
        entry(RelayOptions.PIPE_BUDGET, settings.engine().pipeBudgetBytes()),
        entry(RelayOptions.MAX_LINKS, settings.limits().maxLinks()));
  }

  private static <T> Map.Entry<Option<?>, String> entry(Option<T> option, T value) {
    return Map.entry(option, option.type().format(value));
  }

  @Override
  public SequencedMap<String, List<X509Certificate>> certificates() {
    SequencedMap<String, List<X509Certificate>> certificates = new LinkedHashMap<>();
    RelayIdentity own = checked.tls().identity();
    if (own != null) {
      certificates.put(RelayOptions.TLS.key(), own.certificate().chain());
    }
    CheckedCluster cluster = checked.cluster();
    if (cluster != null) {
      certificates.put(ClusterOptions.CERT.key(), List.of(cluster.identity().certificate()));
      certificates.put(ClusterOptions.CA.key(), cluster.identity().get().authorities());
    }
    return certificates;
  }
}
