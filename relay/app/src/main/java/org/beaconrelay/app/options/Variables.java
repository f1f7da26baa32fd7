package org.beaconrelay.app.options;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.base.text.TypedText;

/// The options in the environment.
final class Variables {
  /// The variables that Kubernetes adds to every container if a Service is named `beacon` or
  /// `beacon-…`.
  private static final Pattern KUBERNETES =
      Pattern.compile(
          "BEACON_(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?"
              + "|PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

  /// Kubernetes also sets `BEACON_PORT`, to a URL. Any other value, such as 8443, was meant as an
  /// option.
  private static final Pattern KUBERNETES_URL =
      Pattern.compile("BEACON_(.+_)?PORT=(tcp|udp|sctp)://.*");

  private Variables() {}

  static Map<Option<?>, Setting> read(
      OptionSet options, Map<String, String> environment, Problems problems) {
    Map<Option<?>, Setting> settings = new HashMap<>();
    new TreeMap<>(environment)
        .forEach(
            (name, value) -> {
              // docker compose sets an empty variable for one that is not set.
              if (name.startsWith(Option.VARIABLE_PREFIX) && !TypedText.clean(value).isEmpty()) {
                Option<?> option = options.find(Option::variable, name);
                if (option != null) {
                  settings.put(option, new Setting(value, "env", name));
                } else if (!isOfKubernetes(name, value)) {
                  refuseUnknown(name, problems);
                }
              }
            });
    return settings;
  }

  private static boolean isOfKubernetes(String name, String value) {
    return KUBERNETES.matcher(name).matches()
        || KUBERNETES_URL.matcher(name + "=" + value).matches();
  }

  /// The environment may have variables of other commands too. Loads the options of all commands,
  /// so call it only for an unknown variable.
  private static void refuseUnknown(String name, Problems problems) {
    List<String> names =
        Stream.of(RelayOptions.ALL, BridgeOptions.ALL, BrokerOptions.ALL)
            .flatMap(set -> set.all().stream())
            .map(Option::variable)
            .sorted()
            .toList();
    if (!names.contains(name)) {
      problems.add(
          name, "there is no such option" + DidYouMean.question(name, names, "; unset it"));
    }
  }
}
