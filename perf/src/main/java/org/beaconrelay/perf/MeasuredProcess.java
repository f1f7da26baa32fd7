package org.beaconrelay.perf;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The process of the relay and its children.
public record MeasuredProcess(ProcessHandle main) {
  /// Columns of /proc/net/tcp, and the state of a listener there: see proc_net(5).
  private static final int ADDRESS = 1;

  private static final int STATE = 3;
  private static final int INODE = 9;
  private static final String LISTENING = "0A";

  private static final Pattern LOOP_STAT = threadStat("beacon-shard-\\d+");

  /// Linux keeps 15 characters of a thread's name.
  private static final Pattern COMPILER_STAT = threadStat("C[12] CompilerThre");

  private static final Duration TICK = Duration.ofMillis(10);

  /// The beginning of /proc/PID/task/TID/stat: see proc_pid_stat(5).
  private static Pattern threadStat(String name) {
    return Pattern.compile(
        "(?<id>\\d+) \\(" + name + "\\)(?: \\S+){11} (?<user>\\d+) (?<system>\\d+)");
  }

  /// Finds the process that listens at an address of this host.
  ///
  /// @return empty if it is on another host, or this user cannot see it
  public static Optional<MeasuredProcess> listeningOn(InetSocketAddress address)
      throws IOException {
    InetAddress host = address.getAddress();
    if (!host.isLoopbackAddress()
        && !host.isAnyLocalAddress()
        && NetworkInterface.getByInetAddress(host) == null) {
      return Optional.empty();
    }
    Set<String> sockets = new HashSet<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] row = line.strip().split(" +", -1);
        if (row[STATE].equals(LISTENING)
            && row[ADDRESS].endsWith(":%04X".formatted(address.getPort()))) {
          sockets.add("socket:[%s]".formatted(row[INODE]));
        }
      }
    }
    return ProcessHandle.allProcesses()
        .filter(process -> hasOneOf(process, sockets))
        .findFirst()
        .map(MeasuredProcess::new);
  }

  private static boolean hasOneOf(ProcessHandle process, Set<String> sockets) {
    try (DirectoryStream<Path> open = Files.newDirectoryStream(folder(process).resolve("fd"))) {
      for (Path descriptor : open) {
        try {
          if (sockets.contains(Files.readSymbolicLink(descriptor).toString())) {
            return true;
          }
        } catch (NoSuchFileException _) {
          // It has just been closed.
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException _) {
      return false; // it belongs to another user, or has ended
    }
  }

  private List<ProcessHandle> all() {
    return Stream.concat(Stream.of(main), main.descendants()).toList();
  }

  public Duration cpuTime() {
    return all().stream().map(CpuClock::of).reduce(Duration.ZERO, Duration::plus);
  }

  /// The CPU time of each event loop, by its thread's id. Empty unless this is a Beacon relay.
  public Map<String, Duration> loopTimes() throws IOException {
    return threadTimes(all(), LOOP_STAT);
  }

  /// The same for the threads of Java's compiler.
  public Map<String, Duration> compilerTimes() throws IOException {
    return threadTimes(all(), COMPILER_STAT);
  }

  /// The same for this process, without its children.
  public static Map<String, Duration> ownCompilerTimes() throws IOException {
    return threadTimes(List.of(ProcessHandle.current()), COMPILER_STAT);
  }

  /// The same for its threads whose names begin so.
  public static Map<String, Duration> ownThreadTimes(String prefix) throws IOException {
    return threadTimes(
        List.of(ProcessHandle.current()), threadStat(Pattern.quote(prefix) + "[^)]*"));
  }

  /// The CPU time of threads between two readings. Some may have begun or ended in between.
  public static double secondsBetween(Map<String, Duration> before, Map<String, Duration> after) {
    return after.entrySet().stream()
            .mapToLong(
                each ->
                    each.getValue()
                        .minus(before.getOrDefault(each.getKey(), Duration.ZERO))
                        .toNanos())
            .sum()
        / 1e9;
  }

  private static Map<String, Duration> threadTimes(List<ProcessHandle> processes, Pattern ofStat)
      throws IOException {
    Map<String, Duration> times = new TreeMap<>();
    for (ProcessHandle process : processes) {
      try (DirectoryStream<Path> threads =
          Files.newDirectoryStream(folder(process).resolve("task"))) {
        for (Path thread : threads) {
          Matcher stat = ofStat.matcher(statOf(thread));
          if (stat.lookingAt()) {
            long ticks = Long.parseLong(stat.group("user")) + Long.parseLong(stat.group("system"));
            times.put(stat.group("id"), TICK.multipliedBy(ticks));
          }
        }
      }
    }
    return times;
  }

  /// @return empty if the thread has just ended, as Java's compiler threads do
  private static String statOf(Path thread) throws IOException {
    try {
      return Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return "";
    }
  }

  /// The numbers of the cores on which it may run.
  public List<Integer> cores() throws IOException {
    return coresOf(main);
  }

  public static List<Integer> coresOf(ProcessHandle process) throws IOException {
    BigInteger mask = new BigInteger(status(process, "Cpus_allowed").replace(",", ""), 16);
    return IntStream.range(0, mask.bitLength()).filter(mask::testBit).boxed().toList();
  }

  /// The CPU time of this process, without its children.
  public static Duration ownCpuTime() {
    return CpuClock.of(ProcessHandle.current());
  }

  /// Resident memory. Pages that processes share count for each.
  public long memoryBytes() throws IOException {
    return memoryBytes(all());
  }

  /// Resident memory of the processes that have `PART=part` in their environment; 0 if there are
  /// none.
  public long memoryBytes(String part) throws IOException {
    List<ProcessHandle> chosen = new ArrayList<>();
    for (ProcessHandle process : all()) {
      Path environment = folder(process).resolve("environ");
      List<String> entries =
          List.of(Files.readString(environment, StandardCharsets.ISO_8859_1).split("\0", -1));
      if (entries.contains("PART=" + part)) {
        chosen.add(process);
      }
    }
    return memoryBytes(chosen);
  }

  private static long memoryBytes(List<ProcessHandle> processes) throws IOException {
    long kib = 0;
    for (ProcessHandle process : processes) {
      kib += Long.parseLong(status(process, "VmRSS").replace(" kB", ""));
    }
    return kib << 10;
  }

  /// A field of /proc/PID/status.
  ///
  /// @return `0` if it is missing: a process that has ended has no memory
  private static String status(ProcessHandle process, String field) throws IOException {
    return Files.readAllLines(folder(process).resolve("status")).stream()
        .filter(line -> line.startsWith(field + ":"))
        .map(line -> line.substring(field.length() + 1).strip())
        .findFirst()
        .orElse("0");
  }

  public long descriptors() throws IOException {
    long count = 0;
    for (ProcessHandle process : all()) {
      try (DirectoryStream<Path> open = Files.newDirectoryStream(folder(process).resolve("fd"))) {
        for (Path _ : open) {
          count++;
        }
      }
    }
    return count;
  }

  private static Path folder(ProcessHandle process) {
    return Path.of("/proc", String.valueOf(process.pid()));
  }
}
