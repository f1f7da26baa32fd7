package org.beaconrelay.app.commands.prove;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Counts the system calls of a relay on its accepted sockets and its pipes, with strace(1).
///
/// Counting starts when the relay accepts its first link. Before that, it tests splice(2) with its
/// own listening socket.
final class CallCount {
  /// All calls that copy bytes from a descriptor into memory; splice, which does not; and accept,
  /// which shows which descriptors are links. `?` ignores calls that the kernel does not have.
  private static final String CALLS =
      "?read,?readv,?pread64,?preadv,?preadv2,?recv,?recvfrom,?recvmsg,?recvmmsg,?vmsplice,"
          + "?splice,?accept,?accept4,?io_uring_setup";

  /// `CALL(FD<socket:[INODE]>, …) = RESULT …`. The descriptor may be missing.
  private static final Pattern CALL =
      Pattern.compile("(\\w+)\\((?:\\d+<(socket|pipe):\\[(\\d+)]>)?(.*)\\) += +(-?\\d+)(.*)");

  private static final Pattern LINE = Pattern.compile("(\\d+) +(.*)");
  private static final Pattern RESUMED = Pattern.compile("<\\.\\.\\. \\w+ resumed>(.*)");
  private static final Pattern NEW_SOCKET = Pattern.compile("<socket:\\[(\\d+)]>.*");
  private static final String UNFINISHED = " <unfinished ...>";

  private final Set<String> accepted = new HashSet<>();
  private String listener = "";
  private LongSummaryStatistics reads = new LongSummaryStatistics();
  private LongSummaryStatistics splices = new LongSummaryStatistics();
  private boolean hasIoUring;

  private CallCount() {}

  /// The beginning of a command line that records the calls of a program.
  ///
  /// @param log file for the recorded calls
  /// @throws IOException if strace is not installed
  static List<String> launcher(Path log) throws IOException {
    String path = System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
    Path strace =
        Stream.of(path.split(":", -1))
            .map(directory -> Path.of(directory, "strace"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "strace is not installed: install it, or use --count-reads off"));
    return List.of(
        strace.toString(),
        "-f",
        "--seccomp-bpf", // do not slow down other calls
        "-qq",
        "-y",
        "-s",
        "0", // do not record content
        "-e",
        "signal=none",
        "-e",
        "trace=" + CALLS,
        "-o",
        log.toString());
  }

  /// Parses a log.
  static CallCount of(Path log) throws IOException {
    CallCount count = new CallCount();
    Map<String, String> unfinished = new HashMap<>(); // by thread
    try (BufferedReader reader = Files.newBufferedReader(log, StandardCharsets.ISO_8859_1)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
          throw new IOException("unexpected line from strace: " + line);
        }
        String thread = parts.group(1);
        String call = parts.group(2);
        Matcher resumed = RESUMED.matcher(call);
        if (call.endsWith(UNFINISHED)) {
          unfinished.put(thread, call.substring(0, call.length() - UNFINISHED.length()));
        } else if (resumed.matches()) {
          String beginning = unfinished.remove(thread);
          count.add(beginning + resumed.group(1));
        } else {
          count.add(call);
        }
      }
    }
    return count;
  }

  private void add(String text) {
    Matcher call = CALL.matcher(text);
    if (!call.matches()) {
      return; // the exit of a thread, or a call that the exit of the process interrupted
    }
    long result = Long.parseLong(call.group(5));
    if (result < 0) {
      return;
    }
    boolean isLink = "socket".equals(call.group(2)) && accepted.contains(call.group(3));
    boolean isPipe = "pipe".equals(call.group(2));
    switch (call.group(1)) {
      case "io_uring_setup" -> hasIoUring = true;
      case "accept", "accept4" -> {
        Matcher socket = NEW_SOCKET.matcher(call.group(6));
        if (socket.matches()) {
          accept(call.group(3), socket.group(1));
        }
      }
      case "splice" -> {
        if (isLink) {
          splices.accept(result);
        }
      }
      default -> {
        if (isLink || isPipe) {
          reads.accept(result);
        }
      }
    }
  }

  private void accept(String from, String socket) {
    if (!from.equals(listener)) {
      listener = from;
      accepted.clear();
      reads = new LongSummaryStatistics();
      splices = new LongSummaryStatistics();
    }
    accepted.add(socket);
  }

  /// The results of successful read calls: numbers of bytes, and 0 at the end of a stream.
  LongSummaryStatistics reads() {
    return reads;
  }

  /// The results of successful splice(2) calls from a link.
  LongSummaryStatistics splices() {
    return splices;
  }

  /// Whether the relay created an io_uring, through which it could read without a system call.
  boolean hasIoUring() {
    return hasIoUring;
  }
}
