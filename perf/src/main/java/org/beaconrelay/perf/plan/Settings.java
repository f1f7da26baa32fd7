package org.beaconrelay.perf.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;

/// The settings that the plan has chosen for each relay, or for each bridge.
final class Settings {
  /// The default of jvm.options is three quarters of the memory, up to this.
  private static final long MAX_HEAP_BYTES = 4L << 30;

  final long memoryBytes;
  final long openFiles;
  private final OptionValues config;
  private final Map<Option<Integer>, Integer> raised = new LinkedHashMap<>();
  private final Map<String, String> lines = new LinkedHashMap<>();

  Settings(long memoryBytes, long openFiles, OptionValues config) {
    this.memoryBytes = memoryBytes;
    this.openFiles = openFiles;
    this.config = config;
  }

  long heapBytes() {
    return Math.min(MAX_HEAP_BYTES, memoryBytes / 4 * 3);
  }

  /// The memory that gives Java this heap.
  static double memoryBytesFor(long heapBytes) {
    return heapBytes * 4.0 / 3;
  }

  /// Raises a limit if its default is too low, and the user has not set it.
  void raise(Option<Integer> option, int byDefault, double needed, int max) {
    if (!config.isGiven(option) && needed > byDefault) {
      int value = (int) Math.min(max, Math.ceil(needed));
      raised.put(option, value);
      print(option, value);
    }
  }

  /// Adds a line that the user has to set.
  <T> void print(Option<T> option, T value) {
    lines.put(option.key(), option.type().format(value));
  }

  /// Raises a limit that has a fixed default, and no maximum.
  void raise(Option<Integer> option, double needed) {
    raise(option, config.get(option), needed, Integer.MAX_VALUE);
  }

  boolean isRaised(Option<Integer> option) {
    return raised.containsKey(option);
  }

  /// The limit that holds.
  int of(Option<Integer> option, int byDefault) {
    return raised.getOrDefault(option, config.get(option, byDefault));
  }

  int of(Option<Integer> option) {
    return of(option, config.get(option));
  }

  /// The values to set, by the keys of their options.
  Map<String, String> lines() {
    return new LinkedHashMap<>(lines);
  }

  /// The [#lines], and one line for each of `options` that the user has set. A chart does not read
  /// their file.
  Map<String, String> linesWith(List<Option<?>> options) {
    Map<String, String> all = lines();
    // Both can have set a repeatable option, each for other services.
    options.stream()
        .filter(config::isGiven)
        .forEach(given -> all.merge(given.key(), text(given), (own, users) -> own + "," + users));
    return all;
  }

  private <T> String text(Option<T> option) {
    return option.type().format(Objects.requireNonNull(config.find(option)));
  }
}
