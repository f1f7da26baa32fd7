package org.beaconrelay.perf.load;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A file in perf/scenarios, which describes a run.
///
/// @param settings all keys of the file with their values
public record Scenario(String name, Kind load, Map<String, String> settings) {
  /// A kind of load, and the keys that its scenarios have.
  public enum Kind {
    PAIRING("rate request reply warmup duration"),
    MESSAGES("pairs rate size warmup duration"),
    BULK("pairs directions warmup duration"),
    MIXED("pairs messages size pairings mbit warmup duration"),
    REQUESTS("callers connections interval size round-trip warmup duration"),
    TRANSFERS("idle interval"),
    BUSY("transfers direction interval warmup duration"),
    ACCOUNTING("pairs callers log admin"),
    WAITING("links"),
    IDLE("links");

    private final String keys;

    Kind(String keys) {
      this.keys = keys;
    }

    private Set<String> keys() {
      return new TreeSet<>(List.of(("load " + keys).split(" ", -1)));
    }

    private static Kind of(String name) {
      for (Kind kind : values()) {
        if (kind.toString().equals(name)) {
          return kind;
        }
      }
      throw new IllegalArgumentException(
          "load=%s: write one of %s".formatted(name, List.of(values())));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Reads a scenario from a properties file.
  ///
  /// @param changes values that replace those of the file
  /// @throws IllegalArgumentException if keys are missing or unknown
  public static Scenario read(Path file, Map<String, String> changes) throws IOException {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    }
    Map<String, String> settings = new TreeMap<>();
    properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
    settings.putAll(changes);
    Kind kind = Kind.of(settings.getOrDefault("load", ""));
    if (!settings.keySet().equals(kind.keys())) {
      throw new IllegalArgumentException(
          "%s has the keys %s, but load=%s needs %s"
              .formatted(file, settings.keySet(), kind, kind.keys()));
    }
    String name = file.getFileName().toString().replace(".properties", "");
    return new Scenario(name, kind, settings);
  }

  /// Whether a run without a relay shows the limits of the generator itself.
  boolean hasBaseline() {
    return load == Kind.MESSAGES || load == Kind.BULK || load == Kind.REQUESTS;
  }

  /// The round trip between the ends of a chain; zero without a delay.
  public Duration roundTrip() {
    return load == Kind.REQUESTS ? duration("round-trip") : Duration.ZERO;
  }

  int number(String key, int min, int max) {
    String value = text(key);
    if (value.matches("\\d{1,9}")) {
      int number = Integer.parseInt(value);
      if (number >= min && number <= max) {
        return number;
      }
    }
    throw new IllegalArgumentException(
        "%s=%s: write a number from %d to %d".formatted(key, value, min, max));
  }

  Duration duration(String key) {
    try {
      return Duration.parse("PT" + text(key));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "%s=%s: write a duration such as 20s or 10m".formatted(key, text(key)), e);
    }
  }

  String text(String key) {
    return settings.getOrDefault(key, "");
  }
}
