package org.beaconrelay.perf.results;

import java.util.EnumSet;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A quantity that a run measures.
public enum Figure {
  GIB_PER_SECOND("GiB/s", "%.2f"),
  CPU_PER_GIB("CPU, s/GiB", "%.3f"),
  /// Of relay, generator and other programs together. A relay can save time at its peers' cost.
  HOST_CPU_PER_GIB("CPU of the host, s/GiB", "%.3f"),
  PER_SECOND("completed per second", "%.0f"),
  /// Links that the relay has rejected because of a limit.
  REJECTED("rejected", "%.0f"),
  /// Operations that were left out, because generator or relay were too slow for their rate.
  MISSED("left out", "%.0f"),
  /// Pairs whose links were still opening when they were due. That time is in their latency.
  UNPREPARED("links not open in time", "%.0f"),
  /// Marks a partial result.
  ENDED_EARLY("PARTIAL: ended early after", Times.S),
  /// Links whose byte counts the relay has logged correctly.
  COUNTED("links counted correctly", "%.0f"),
  /// The bytes that the generator has sent, and the relay's counts of them.
  SENT_BY_BRIDGES("sent by bridges, bytes", "%.0f"),
  SENT_BY_BROKERS("sent by brokers, bytes", "%.0f"),
  SENT("sent by both, bytes", "%.0f"),
  IN_LOG("in the connection log, bytes", "%.0f"),
  IN_METRICS("in the metrics, bytes", "%.0f"),
  /// Of the keepalive probes of one link.
  PROBE_INTERVAL_MIN("time between probes min", Times.MS),
  PROBE_INTERVAL_P50("time between probes p50", Times.MS),
  PROBE_INTERVAL_P99("time between probes p99", Times.MS),
  PROBE_INTERVAL_MAX("time between probes max", Times.MS),
  PROBE_PACKETS("probes and answers, packets/s", "%.0f"),
  /// From when a peer vanishes until the relay's kernel gives it up.
  NOTICED_MIN("vanished peer noticed min", Times.S),
  NOTICED_P50("vanished peer noticed p50", Times.S),
  NOTICED_MAX("vanished peer noticed max", Times.S),
  CPU_EACH("CPU each", Times.US),
  /// CPU time of the relay for each second.
  BUSY_CORES("busy cores", "%.3f"),
  /// The part of these that ends when Java has compiled the code.
  COMPILER_CORES("of these for Java's compiler", "%.3f"),
  EVENT_LOOPS("event loops", "%.0f"),
  SATURATED_LOOPS("saturated event loops", "%.0f"),
  /// CPU time of a loop's thread, as a share of one core.
  BUSIEST_LOOP("busiest event loop, %", "%.0f"),
  IDLEST_LOOP("least busy event loop, %", "%.0f"),
  GENERATOR_CORES("busy cores of the generator", "%.3f"),
  GENERATOR_COMPILER_CORES("of these for its compiler", "%.3f"),
  /// On the cores of generator and relay.
  OTHER_CORES("busy cores of other programs", "%.2f"),
  /// The share of all cores that a hypervisor gave to other machines.
  STOLEN("steal time of the host, %", "%.0f"),
  P50("latency p50", Times.US),
  P90("latency p90", Times.US),
  P99("latency p99", Times.US),
  /// The highest p99 that the scenario allows.
  P99_TARGET("target for p99", Times.US),
  /// The median of the seconds, so that a short pause of this host does not count.
  P99_TYPICAL("latency p99 of a typical second", Times.US),
  P99_9("latency p99.9", Times.US),
  MAX("latency max", Times.US),
  /// How late the generator itself was. Unless this is much less than the latencies, they are too
  /// high.
  GENERATOR_DELAY("generator delay p99", Times.US),
  /// Latencies divided by the round trip of the network between the ends of a chain.
  FIRST_BYTE("first byte p50, round trips", "%.1f"),
  FIRST_BYTE_MAX("first byte max, round trips", "%.1f"),
  /// From the connect until the last byte of the answer.
  DOWNLOAD_SMALL("download 200 KiB", Times.MS),
  DOWNLOAD_MEDIUM("download 2 MiB", Times.MS),
  DOWNLOAD_LARGE("download 50 MiB", Times.MS),
  UPLOAD_SMALL("upload 200 KiB", Times.MS),
  UPLOAD_MEDIUM("upload 2 MiB", Times.MS),
  UPLOAD_LARGE("upload 50 MiB", Times.MS),
  REQUEST("small request, median", Times.MS),
  REQUEST_MAX("small request, max", Times.MS),
  LINKS("opened", "%.0f"),
  PROCESS_MEMORY_EACH("process each, bytes", "%.0f"),
  KERNEL_MEMORY_EACH("kernel each, bytes", "%.0f"),
  /// Resident memory at the end of the measurement; for idle links, before the first link.
  MEMORY("memory, MiB", "%.0f"),
  MEMORY_GROWTH("memory growth, MiB", "%.1f"),
  /// Of the endpoints of a chain, before and after the connections were opened.
  BRIDGE_IDLE_MEMORY("bridge idle, MiB", "%.1f"),
  BRIDGE_MEMORY("bridge with connections, MiB", "%.1f"),
  BROKER_IDLE_MEMORY("broker idle, MiB", "%.1f"),
  BROKER_MEMORY("broker with connections, MiB", "%.1f"),
  DESCRIPTORS("descriptors", "%.0f");

  public static final double BYTES_PER_MIB = 1 << 20;

  private final String label;
  private final String format;
  private final @Nullable Times timeUnit;

  /// A time, which [Times] formats.
  Figure(String label, Times timeUnit) {
    this.label = label;
    this.format = "";
    this.timeUnit = timeUnit;
  }

  Figure(String label, String format) {
    this.label = label;
    this.format = format;
    this.timeUnit = null;
  }

  /// Name and unit. A time has its unit in each value instead.
  public String label() {
    return label;
  }

  String unit() {
    if (timeUnit != null) {
      return timeUnit.toString();
    }
    return switch (this) {
      case GIB_PER_SECOND -> label;
      case PER_SECOND -> "1/s";
      case BUSY_CORES, COMPILER_CORES, GENERATOR_CORES, GENERATOR_COMPILER_CORES, OTHER_CORES ->
          "cores";
      default -> label.contains(", ") ? label.substring(label.lastIndexOf(", ") + 2) : "count";
    };
  }

  public String format(double value) {
    return timeUnit == null
        ? String.format(Locale.ROOT, format, value)
        : Times.format(timeUnit.toUs(value));
  }

  /// The value in another unit, such as `4.01 KiB`; empty if its own unit is easy to read.
  private String readable(double value) {
    return switch (unit()) {
      case "GiB/s" ->
          value < 0.1 ? String.format(Locale.ROOT, "%.1f Mbit/s", value * (8L << 30) / 1e6) : "";
      case "bytes" -> scaledBytes(value);
      default -> "";
    };
  }

  private static String scaledBytes(double value) {
    int factor = 1_024;
    String[] units = {"KiB", "MiB", "GiB"};
    String text = "";
    double rest = value;
    for (int i = 0; i < units.length && rest >= factor; i++) {
      rest /= factor;
      text = String.format(Locale.ROOT, rest < 10 ? "%.2f %s" : "%.1f %s", rest, units[i]);
    }
    return text;
  }

  /// For a table. The plain number comes first, because scripts read it.
  String describe(double value) {
    String readable = readable(value);
    return readable.isEmpty() ? format(value) : "%s (%s)".formatted(format(value), readable);
  }

  /// Whether it makes sense to divide one relay's figure by another's.
  public boolean isComparable() {
    return switch (this) {
      case GIB_PER_SECOND, CPU_PER_GIB, HOST_CPU_PER_GIB, PER_SECOND, CPU_EACH, P50, P99 -> true;
      case FIRST_BYTE, FIRST_BYTE_MAX, BRIDGE_MEMORY, BROKER_MEMORY -> true;
      default -> isTransferTime();
    };
  }

  /// Whether it depends on the path and not on the generator, so that `direct` is a contender too.
  boolean isTransferTime() {
    return EnumSet.range(DOWNLOAD_SMALL, REQUEST_MAX).contains(this);
  }
}
