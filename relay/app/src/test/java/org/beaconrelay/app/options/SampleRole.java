package org.beaconrelay.app.options;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.commands.bridge.BridgeCommand;
import org.beaconrelay.app.commands.broker.BrokerCommand;
import org.beaconrelay.app.commands.relay.RelayCommand;
import org.beaconrelay.testing.TestHostNames;

/// A role with a few valid configurations, for tests that try every option. None of the files and
/// names exists. Extend [#VALUES] or the bases if a new option has no two valid values in them.
///
/// @param bases values by key. Options exclude each other, so one base is not enough.
record SampleRole(ServiceCommand<?> command, OptionSet options, List<Map<String, String>> bases) {
  /// Each option accepts at least two of these.
  static final List<String> VALUES =
      List.of(
          """
          on off 20 30 20m 30m 128MiB 256MiB 600 660 30s,10s,3 40s,10s,3 v1 v2 info debug
          self-signed epoll auto splice copy full truncated stdout /missing/one /missing/two
          10.1.0.0/16 10.2.0.0/16 127.0.0.1:1001 127.0.0.1:1002
          http://127.0.0.1:1001 http://127.0.0.1:1002 https://127.0.0.1:1001 %s %s
          """
              .formatted("a".repeat(64), "b".repeat(64))
              .split("\\s+"));

  private static final String FILES = " ca=/missing/ca cert=/missing/cert key=/missing/key";
  private static final String BRIDGE = "relay=NAME:443 service=NAME:80";
  private static final String STORE = " identity-store=https://NAME:8200";
  private static final String BROKER = "relay=NAME:443 listen=NAME:80";

  static final SampleRole OF_RELAY =
      of(
          new RelayCommand(),
          RelayOptions.ALL,
          "listen=NAME:443 admin=NAME:80 connection-log=/missing/log",
          "tls-cert=/missing/cert tls-key=/missing/key cluster-listen=NAME:7800");
  static final SampleRole OF_BRIDGE =
      of(
          new BridgeCommand(),
          BridgeOptions.ALL,
          BRIDGE + FILES + " admin=NAME:80 send-proxy=v1 caller-addresses=10.0.0.0/8",
          BRIDGE + " identity=/missing/identity access-log=/missing/log",
          BRIDGE + STORE + " store-role=bridge store-jwt-file=/missing/jwt",
          BRIDGE
              + STORE
              + " store-token-file=/missing/token store-client-cert=/missing/cert"
              + " store-client-key=/missing/key");
  static final SampleRole OF_BROKER =
      of(
          new BrokerCommand(),
          BrokerOptions.ALL,
          BROKER + FILES + " admin=NAME:80",
          BROKER + " invite=@/missing/invitation");

  static List<SampleRole> all() {
    return List.of(OF_RELAY, OF_BRIDGE, OF_BROKER);
  }

  private static SampleRole of(ServiceCommand<?> command, OptionSet options, String... bases) {
    return new SampleRole(command, options, Stream.of(bases).map(SampleRole::byKey).toList());
  }

  private static Map<String, String> byKey(String pairs) {
    return Stream.of(pairs.split(" "))
        .map(pair -> pair.split("=", 2))
        .collect(
            Collectors.toMap(
                pair -> pair[0], pair -> pair[1].replace("NAME", TestHostNames.UNKNOWN)));
  }

  static Map<String, String> with(Map<String, String> base, Option<?> option, String value) {
    Map<String, String> lines = new HashMap<>(base);
    lines.put(option.key(), value);
    return lines;
  }

  /// A reader of a file with these lines. The file does not exist either.
  OptionReader reader(Map<String, String> lines) {
    return reader(Map.of(), Map.of(), lines);
  }

  OptionReader reader(
      Map<Option<?>, String> flags, Map<String, String> variables, Map<String, String> lines) {
    StringBuilder text = new StringBuilder();
    lines.forEach((key, value) -> text.append(key + "=" + value + "\n"));
    Problems problems = new Problems();
    return new OptionReader(
        OptionValues.of(options, flags, variables, problems)
            .withFile(Path.of("/missing/config"), text.toString(), problems),
        problems);
  }

  @Override
  public String toString() {
    return command.getClass().getSimpleName();
  }
}
