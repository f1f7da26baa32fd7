package org.beaconrelay.app.options;

import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.log.Destination;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.log.Privacy;
import org.beaconrelay.app.log.Retention;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.app.values.ValueType;

/// The options of a relay's connection log, or of a bridge's access log.
///
/// @param linesPerBroker see [LogSettings]
/// @param details the options of this role that have no effect without a log
public record LogConfig(
    OnHost<Destination> destination,
    Privacy address,
    Privacy hash,
    Duration retention,
    int linesPerBroker,
    List<Option<?>> details) {
  static final ValueType<Privacy> PRIVACY = ValueType.oneOf(List.of(Privacy.values()));
  static final ValueType<Duration> RETENTION =
      ValueType.time(Retention.MIN, Durations.MAX).orOff(Duration.ZERO);

  public static LogConfig ofRelay(OptionReader in) {
    return new LogConfig(
        in.onHost(RelayOptions.CONNECTION_LOG),
        in.get(RelayOptions.LOG_ADDRESS),
        in.get(RelayOptions.LOG_HASH),
        in.get(RelayOptions.RETENTION),
        0,
        List.of(RelayOptions.LOG_ADDRESS, RelayOptions.LOG_HASH, RelayOptions.RETENTION));
  }

  public static LogConfig ofBridge(OptionReader in) {
    return new LogConfig(
        in.onHost(BridgeOptions.ACCESS_LOG),
        in.get(BridgeOptions.LOG_ADDRESS),
        Privacy.NONE,
        in.get(BridgeOptions.RETENTION),
        in.get(BridgeOptions.MAX_LOG_LINES_PER_BROKER),
        List.of(
            BridgeOptions.LOG_ADDRESS,
            BridgeOptions.RETENTION,
            BridgeOptions.MAX_LOG_LINES_PER_BROKER));
  }

  /// Checks that the log can be written, and warns of options that have no effect.
  public LogSettings check(Purpose purpose, Findings findings) {
    Option<Destination> log = destination.option();
    Destination found = destination.get(findings);
    if (purpose == Purpose.START) {
      findings.read(log, found, LogDestinations::requireDirectory);
    }
    boolean isStream =
        found instanceof Destination.StandardOutput || found instanceof Destination.Stream;
    for (Option<?> option : details) {
      if (findings.isGiven(option) && !findings.isGiven(log)) {
        findings.warn(
            "%s has no effect without %s: nothing is logged".formatted(option.key(), log.flag()));
      } else if (findings.isGiven(option) && option.type().equals(RETENTION) && isStream) {
        findings.warn(
            "retention has no effect with %s %s: the program that reads the log must delete old records"
                .formatted(log.key(), LogDestinations.label(found)));
      }
    }
    return new LogSettings(found, address, hash, new Retention(retention), linesPerBroker);
  }
}
