package org.beaconrelay.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.server.linux.PageSize;
import org.beaconrelay.server.linux.TcpSockets;

/// The limits of this host and process, read once from /proc.
///
/// @param openFiles descriptors that this process may have (RLIMIT_NOFILE)
/// @param pipeMaxSizeBytes maximum capacity of a pipe of an unprivileged process (fs.pipe-max-size)
/// @param pipeUserPagesSoft pages that the pipes of one unprivileged user may hold before new ones
///   get smaller (fs.pipe-user-pages-soft); 0 = unlimited
/// @param privileged whether this process is exempt from the two pipe limits (CAP_SYS_RESOURCE or
///   CAP_SYS_ADMIN in the initial user namespace)
/// @param memoryBytes memory that this process may use: the host's memory, or the limit of its
///   container
public record HostLimits(
    int openFiles,
    int pipeMaxSizeBytes,
    long pipeUserPagesSoft,
    boolean privileged,
    long memoryBytes) {
  private static final Path IPV6_ADDRESSES = Path.of("/proc/net/if_inet6");

  /// The content of /proc/self/uid_map for a process in the initial user namespace.
  private static final String ALL_USERS = "0 0 4294967295";

  /// Linux's own defaults, for a sandbox that hides /proc/sys.
  private static final String DEFAULT_PIPE_MAX_SIZE = "1048576";

  private static final String DEFAULT_PIPE_USER_PAGES = "16384";

  private static final long CAP_SYS_ADMIN = 1L << 21;
  private static final long CAP_SYS_RESOURCE = 1L << 24;

  /// The maximum default for the total pipe capacity.
  private static final long MAX_PIPE_BUDGET_BYTES = 256L << 20;

  /// Reads the limits of this process.
  ///
  /// @throws UncheckedIOException if /proc cannot be read, which the relay requires
  public static HostLimits read() {
    return read(Path.of("/"));
  }

  /// @param root has `proc` and `sys`
  static HostLimits read(Path root) {
    Path proc = root.resolve("proc");
    Path settings = proc.resolve("sys/fs");
    long hostBytes = 1024 * Long.parseLong(field(lines(proc.resolve("meminfo")), "MemTotal:", 1));
    return new HostLimits(
        readOpenFiles(proc),
        clampToInt(setting(settings.resolve("pipe-max-size"), DEFAULT_PIPE_MAX_SIZE)),
        Long.parseLong(setting(settings.resolve("pipe-user-pages-soft"), DEFAULT_PIPE_USER_PAGES)),
        isPrivileged(proc.resolve("self")),
        Math.min(hostBytes, ControlGroup.maxMemoryBytes(root)));
  }

  /// The kernel checks these capabilities in the initial user namespace. So they are of no use to
  /// root in a container that has its own.
  private static boolean isPrivileged(Path self) {
    long capabilities =
        Long.parseUnsignedLong(field(lines(self.resolve("status")), "CapEff:", 1), 16);
    Path map = self.resolve("uid_map");
    boolean isInitial = // without the file, the kernel has no user namespaces
        !Files.exists(map)
            || String.join(" ", lines(map)).strip().replaceAll(" +", " ").equals(ALL_USERS);
    return isInitial && (capabilities & (CAP_SYS_ADMIN | CAP_SYS_RESOURCE)) != 0;
  }

  /// Reads only the number of descriptors that this process may have.
  ///
  /// @throws UncheckedIOException if /proc cannot be read
  public static int readOpenFiles() {
    return readOpenFiles(Path.of("/proc"));
  }

  private static int readOpenFiles(Path proc) {
    return clampToInt(field(lines(proc.resolve("self/limits")), "Max open files", 3));
  }

  /// Reads only the number of threads that this process may have, together with others of its
  /// control group or user.
  ///
  /// @throws UncheckedIOException if /proc cannot be read
  public static int readMaxTasks() {
    return readMaxTasks(Path.of("/"));
  }

  static int readMaxTasks(Path root) {
    int ofUser = clampToInt(field(lines(root.resolve("proc/self/limits")), "Max processes", 2));
    return (int) Math.min(ofUser, ControlGroup.maxTasks(root));
  }

  /// Whether this host has an IPv6 address, and this process may use it.
  public static boolean hasIpv6() {
    try {
      return !Files.readAllLines(IPV6_ADDRESSES).isEmpty() && new TcpSockets().allowsIpv6();
    } catch (IOException _) {
      return false; // the kernel has no IPv6 at all
    }
  }

  /// The default for the total pipe capacity in bytes.
  public long defaultPipeBudgetBytes() {
    return Math.min(wantedPipeBudgetBytes(), maxPipeBudgetBytes());
  }

  /// The default without the limit on pages: a sixteenth of the memory, at most 256 MiB.
  public long wantedPipeBudgetBytes() {
    return Math.min(MAX_PIPE_BUDGET_BYTES, memoryBytes / 16);
  }

  /// The maximum that the limit on pages allows: three quarters of the user's pages, so that other
  /// processes of the same user can have pipes too.
  public long maxPipeBudgetBytes() {
    return maxPipeBytes() / 4 * 3;
  }

  /// The pipe capacity in bytes that this user may have before new pipes get smaller;
  /// [Long#MAX_VALUE] if unlimited.
  public long maxPipeBytes() {
    boolean unlimited =
        privileged || pipeUserPagesSoft == 0 || pipeUserPagesSoft > Long.MAX_VALUE / PageSize.BYTES;
    return unlimited ? Long.MAX_VALUE : pipeUserPagesSoft * PageSize.BYTES;
  }

  /// The value of [#pipeUserPagesSoft] that allows a total pipe capacity: a third more pages than
  /// that takes, because pipes use at most three quarters of the limit.
  public static long pipeUserPagesFor(long capacityBytes) {
    return (capacityBytes / PageSize.BYTES + 2) / 3 * 4;
  }

  // readString does not work here: for files in /proc/sys it returns only the first character (JDK
  // 25).
  private static List<String> lines(Path path) {
    try {
      return Files.readAllLines(path);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path, e);
    }
  }

  private static String setting(Path path, String defaultValue) {
    return Files.isReadable(path) ? lines(path).getFirst() : defaultValue;
  }

  /// The word at `index` in the line that begins with `prefix`.
  private static String field(List<String> lines, String prefix, int index) {
    for (String line : lines) {
      if (line.startsWith(prefix)) {
        return line.strip().split("\\s+", -1)[index];
      }
    }
    throw new UncheckedIOException(new IOException("/proc has no line \"" + prefix + "\""));
  }

  private static int clampToInt(String value) {
    return value.equals("unlimited")
        ? Integer.MAX_VALUE
        : (int) Math.min(Integer.MAX_VALUE, Long.parseLong(value));
  }
}
