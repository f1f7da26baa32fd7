package org.beaconrelay.app.endpoint;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.base.text.Quoted;

/// The relay options that a bridge passes on to its brokers.
public final class RelayDefaults {
  private static final List<Option<?>> SENT =
      List.of(EndpointOptions.RELAYS, EndpointOptions.RELAY_PIN, EndpointOptions.RELAY_TLS);
  private static final List<Option<?>> TRUST =
      List.of(EndpointOptions.RELAY_PIN, EndpointOptions.RELAY_CA, EndpointOptions.RELAY_TLS);

  private RelayDefaults() {}

  /// Adds the relays and pins of earlier options. If the kind of trust has changed, such as from a
  /// pin to a CA, only the new options count.
  public static Map<String, String> merge(
      Map<String, String> options, Map<String, String> earlier) {
    if (!options.keySet().equals(earlier.keySet())) {
      return options;
    }
    Map<String, String> merged = new LinkedHashMap<>(options);
    merged.replaceAll(
        (key, values) ->
            Stream.of((earlier.get(key) + "," + values).split(",", -1))
                .distinct()
                .collect(Collectors.joining(",")));
    return merged;
  }

  /// The options from a bridge that a broker may use. If the broker has its own option for trust in
  /// the relay, that is only the address.
  ///
  /// The bridge is another host, and must not configure this one. So everything that
  /// [RelayNames#passedOn] would not return is ignored, with one warning.
  static Map<String, String> accepted(Map<String, String> defaults, Findings findings) {
    Map<String, String> accepted = new HashMap<>();
    SortedSet<String> ignored = new TreeSet<>(defaults.keySet());
    for (Option<?> option : SENT) {
      String text = defaults.get(option.key());
      if (text != null && isFormatted(option.type(), text)) {
        accepted.put(option.key(), text);
        ignored.remove(option.key());
      }
    }
    if (!ignored.isEmpty()) {
      findings.warn(
          "ignored options from the bridge: %s. It may only say where the relay is, and how to trust it"
              .formatted(Quoted.of(String.join(", ", ignored))));
    }
    if (TRUST.stream().anyMatch(findings::isGiven)) {
      TRUST.forEach(option -> accepted.remove(option.key()));
    }
    return accepted;
  }

  /// Whether a value has exactly the form in which a bridge writes it.
  private static <T> boolean isFormatted(ValueType<T> type, String text) {
    try {
      return type.format(type.parse(text)).equals(text);
    } catch (BadValueException _) {
      return false;
    }
  }
}
