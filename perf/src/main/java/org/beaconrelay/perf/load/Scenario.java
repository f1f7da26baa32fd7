package org.beaconrelay.perf.load;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.beaconrelay.app.options.PropertiesText;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.app.values.Sizes;
import org.beaconrelay.base.text.TextEncoding;
import org.beaconrelay.base.text.TypedText;
import org.beaconrelay.perf.SizeInUnit;

/// The description of a run, such as a file in perf/scenarios.
///
/// @param settings all keys of the file with their values
public record Scenario(String name, Kind load, Map<String, String> settings) {
  /// A kind of load, and the keys that its scenarios have.
  public enum Kind {
    PAIRING("rate request reply warmup duration"),
    MESSAGES("pairs rate size warmup duration"),
    SATURATION("pairs size warmup duration"),
    BULK("pairs directions warmup duration"),
    MIXED("pairs messages size pairings mbit warmup duration"),
    REQUESTS("callers connections interval size round-trip warmup duration"),
    CHAIN("brokers requests size connections callers mbit streams warmup duration"),
    TRANSFERS("idle interval"),
    BUSY("transfers direction interval warmup duration"),
    ACCOUNTING("pairs callers log admin"),
    KEEPALIVE("links vanishing duration"),
    WAITING("links"),
    IDLE("links");

    private final String keys;

    Kind(String keys) {
      this.keys = keys;
    }

    private Set<String> keys() {
      return new TreeSet<>(List.of(("load " + keys).split(" ", -1)));
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final String SUFFIX = ".properties";
  private static final int MAX_FILE_BYTES = 1 << 20;

  /// A rate that rounds to 0 bytes for each stream would have no limit.
  private static final double MIN_MBIT = 0.1;

  private static final double MAX_MBIT = 1_000_000;

  /// The folder of the scenarios that come with Beacon.
  private static final Path STOCK = Path.of(System.getProperty("perf.folder", "."), "scenarios");

  /// Reads a scenario from a properties file.
  ///
  /// @param given a file, or the name of a scenario that comes with Beacon
  /// @param changes values that override the file
  /// @throws IllegalArgumentException if there is no such scenario, or keys are missing or unknown
  public static Scenario read(Path given, Map<String, String> changes) throws IOException {
    Path file = find(given, Path.of(""));
    Map<String, String> settings = new TreeMap<>();
    for (PropertiesText.Entry entry : PropertiesText.read(text(file))) {
      put(settings, entry.key(), entry.value());
    }
    changes.forEach((key, value) -> put(settings, key, value));
    Kind kind = choice("load", settings.getOrDefault("load", ""), Kind.class);
    Scenario scenario = new Scenario(nameOf(file), kind, settings);
    Set<String> needed = new TreeSet<>(settings.keySet());
    needed.remove(LatencyTarget.KEY);
    if (!needed.equals(kind.keys())) {
      throw new IllegalArgumentException(
          "%s has the keys %s, but load=%s needs %s%s"
              .formatted(
                  file,
                  settings.keySet(),
                  kind,
                  kind.keys(),
                  scenario.measuresLatency() ? ", and can have p99" : ""));
    }
    return scenario;
  }

  /// The file of a scenario that comes with Beacon.
  public static Path stock(String name) {
    return STOCK.resolve(name + SUFFIX);
  }

  /// A file in the working folder comes before the stock scenario of its name, unless it is a
  /// program such as perf/soak.
  static Path find(Path given, Path workingFolder) throws IOException {
    Path own = workingFolder.resolve(given);
    Path stock = stock(given.toString());
    boolean isOwn = Files.exists(own) && !Files.isDirectory(own);
    boolean isProgram = given.getParent() == null && Files.isExecutable(own);
    if (Files.exists(stock) && (!isOwn || isProgram)) {
      return stock;
    }
    if (isOwn) {
      return own;
    }
    try (Stream<Path> files = Files.list(STOCK)) {
      throw new IllegalArgumentException(
          "there is no file %s. Scenarios in %s: %s"
              .formatted(
                  given, STOCK, String.join(", ", files.map(Scenario::nameOf).sorted().toList())));
    }
  }

  private static String nameOf(Path file) {
    return file.getFileName().toString().replace(SUFFIX, "");
  }

  private static String text(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IllegalArgumentException(file + " is larger than 1 MiB, so it is no scenario");
      }
      return TextEncoding.decode(bytes);
    }
  }

  private static void put(Map<String, String> settings, String key, String value) {
    String name = TypedText.clean(key).toLowerCase(Locale.ROOT);
    settings.put(name, withoutUnit(name, TypedText.clean(value)));
  }

  /// Sizes and rates become plain numbers, because `beacon plan` and baselines read them in
  /// results.
  private static String withoutUnit(String key, String value) {
    try {
      return switch (key) {
        case "size", "request", "reply" -> String.valueOf(Sizes.parse(value, 0, 1 << 30));
        case "mbit" -> value.equalsIgnoreCase("max") ? value : inMbit(value);
        default -> value;
      };
    } catch (BadValueException e) {
      throw new IllegalArgumentException("%s=%s: %s".formatted(key, value, e.advice()), e);
    }
  }

  private static String inMbit(String rate) throws BadValueException {
    double mbit = SizeInUnit.parse(rate, BulkLoad.BYTES_PER_MBIT);
    if (mbit != 0 && !(mbit >= MIN_MBIT && mbit <= MAX_MBIT)) {
      throw new BadValueException("out of range: 0, or 100kbit to 1Tbit");
    }
    return BigDecimal.valueOf(mbit).stripTrailingZeros().toPlainString();
  }

  /// The value of `mbit`, which can have a fraction.
  double mbit() {
    if (text("mbit").equalsIgnoreCase("max")) {
      throw new IllegalArgumentException("mbit=max needs load=chain: write a rate");
    }
    return Double.parseDouble(text("mbit"));
  }

  /// The same with other values.
  public Scenario with(Map<String, String> changes) {
    Map<String, String> changed = new TreeMap<>(settings);
    changed.putAll(changes);
    return new Scenario(name, load, changed);
  }

  /// Whether a run without a relay shows the limits of the generator itself.
  boolean hasDirectRun() {
    return load == Kind.MESSAGES || load == Kind.BULK || load == Kind.REQUESTS;
  }

  /// The key for the number of operations at a time, if each waits for the one before; else empty.
  String concurrencyKey() {
    return switch (load) {
      case SATURATION, BULK -> "pairs";
      case ACCOUNTING, REQUESTS -> "callers";
      default -> "";
    };
  }

  /// Whether its rate is one of bytes, and not of operations.
  boolean countsBytes() {
    return load == Kind.BULK
        || (load == Kind.CHAIN && text("requests").matches("0+"))
        || (load == Kind.MIXED && (text("messages") + text("pairings")).matches("0+"));
  }

  /// Whether it records a histogram: of latencies, or of the times between probes.
  boolean recordsTimes() {
    return switch (load) {
      case PAIRING, MESSAGES, MIXED, REQUESTS, CHAIN, KEEPALIVE -> !countsBytes();
      case SATURATION, BULK, TRANSFERS, BUSY, ACCOUNTING, WAITING, IDLE -> false;
    };
  }

  boolean measuresLatency() {
    return recordsTimes() && load != Kind.KEEPALIVE;
  }

  /// The value of `duration`.
  Duration measuredDuration() {
    Duration duration = duration("duration");
    if (duration.isZero()) {
      throw new IllegalArgumentException("duration=0s measures nothing");
    }
    return duration;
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
    String value = text(key);
    try {
      // Unlike options of the relay, it may have a fraction, or several units.
      return value.matches("[0-9][0-9.,hHm]*[hHmsS]") && !value.endsWith("ms")
          ? Duration.parse("PT" + value)
          : Durations.parse(value, Duration.ZERO, Durations.MAX);
    } catch (DateTimeException | BadValueException e) {
      throw new IllegalArgumentException(
          "%s=%s: write a duration such as 20s or 10m".formatted(key, value), e);
    }
  }

  <E extends Enum<E>> E choice(String key, Class<E> type) {
    return choice(key, text(key), type);
  }

  private static <E extends Enum<E>> E choice(String key, String value, Class<E> type) {
    List<E> all = List.of(type.getEnumConstants());
    return all.stream()
        .filter(each -> each.name().equalsIgnoreCase(value))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "%s=%s: write one of %s"
                        .formatted(key, value, all.toString().toLowerCase(Locale.ROOT))));
  }

  String text(String key) {
    return settings.getOrDefault(key, "");
  }
}
