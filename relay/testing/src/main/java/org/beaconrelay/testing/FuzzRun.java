package org.beaconrelay.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The result of fuzzing one target with Jazzer. It runs in a separate JVM, because its agent
/// instruments classes when they are loaded.
///
/// @param found whether there was a finding
/// @param output the output of the process
/// @param reproducer the input that causes the finding, in hexadecimal digits; otherwise empty
public record FuzzRun(boolean found, String output, String reproducer) {
  /// The code to fuzz, with its inputs. The module needs Jazzer among the dependencies of its
  /// tests.
  ///
  /// @param code has a method `fuzzerTestOneInput(byte[])` that throws on a defect
  /// @param seeds the initial corpus, mostly valid messages
  /// @param maxBytes maximum length of an input
  /// @param instrumented the classes whose coverage guides the fuzzer, as Jazzer patterns
  public record Target(Class<?> code, List<byte[]> seeds, int maxBytes, String instrumented) {}

  private static final Path FOLDER = Path.of("target", "fuzz");

  /// Exit codes for a finding: of Jazzer (77), and of libFuzzer for a timeout or too much memory
  /// (70, 71).
  private static final List<Integer> FINDING_CODES = List.of(77, 70, 71);

  /// The time limit for one input, generous for a busy machine.
  private static final int INPUT_LIMIT_S = 60;

  /// Additional time for the start and for the corpus.
  private static final int OVERHEAD_LIMIT_S = 120;

  /// Above this duration, the optimizing JIT compiler pays off.
  private static final int LONG_RUN_S = 60;

  private static final String ARTIFACT_PREFIX = "finding-";

  /// Fuzzes for the given time, or until there is a finding. Corpus and output stay in
  /// `target/fuzz` until the next run.
  public static FuzzRun of(Target target, int seconds) throws Exception {
    Path folder = FOLDER.resolve(target.code().getSimpleName());
    Path corpus = emptyFolder(folder.resolve("corpus"));
    Path seeds = emptyFolder(folder.resolve("seeds"));
    writeSeeds(target, seeds);
    Path output = folder.resolve("output.txt");
    Process jazzer =
        new ProcessBuilder(command(target, seconds, folder, corpus, seeds))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!jazzer.waitFor(seconds + OVERHEAD_LIMIT_S, TimeUnit.SECONDS)) {
        throw new AssertionError("hangs:\n" + Files.readString(output, UTF_8));
      }
    } finally {
      jazzer.destroyForcibly();
    }
    String said = Files.readString(output, UTF_8);
    if (jazzer.exitValue() != 0 && !FINDING_CODES.contains(jazzer.exitValue())) {
      throw new AssertionError("ended with " + jazzer.exitValue() + ":\n" + said);
    }
    return new FuzzRun(jazzer.exitValue() != 0, said, reproducer(said));
  }

  private static Path emptyFolder(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    return folder;
  }

  /// Also adds a long random input, because libFuzzer is slow to create inputs longer than the
  /// corpus.
  private static void writeSeeds(Target target, Path folder) throws Exception {
    int number = 0;
    for (byte[] seed : target.seeds()) {
      Files.write(folder.resolve(Integer.toString(number++)), seed);
    }
    byte[] longest = new byte[target.maxBytes()];
    new Random(0).nextBytes(longest);
    Files.write(folder.resolve("longest"), longest);
  }

  private static List<String> command(
      Target target, int seconds, Path folder, Path corpus, Path seeds) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-ea");
    command.add("-Xmx512m");
    command.add("-XX:+UseSerialGC");
    if (seconds < LONG_RUN_S) {
      command.add("-XX:TieredStopAtLevel=1"); // starts in half the time
    }
    command.add("-XX:+EnableDynamicAgentLoading");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add("com.code_intelligence.jazzer.Jazzer");
    command.add("--target_class=" + target.code().getName());
    command.add("--instrumentation_includes=" + target.instrumented());
    command.add("--custom_hook_includes=" + target.instrumented());
    command.add("--reproducer_path=" + folder);
    command.add("-artifact_prefix=" + folder.resolve(ARTIFACT_PREFIX));
    command.add("-max_total_time=" + seconds);
    command.add("-max_len=" + target.maxBytes());
    command.add("-timeout=" + INPUT_LIMIT_S);
    command.add("-use_value_profile=1");
    command.add("-print_final_stats=1");
    command.add(corpus.toString());
    command.add(seeds.toString());
    return command;
  }

  private static String reproducer(String output) throws IOException {
    Matcher written = Pattern.compile("Test unit written to (\\S+)").matcher(output);
    return written.find()
        ? HexFormat.of().formatHex(Files.readAllBytes(Path.of(written.group(1))))
        : "";
  }

  /// The number of inputs run.
  public long executions() {
    return last("stat::number_of_executed_units: (\\d+)");
  }

  /// The number of covered branches.
  public long coverage() {
    return last("cov: (\\d+)");
  }

  /// The number of coverage features of libFuzzer: branches, their hit counts, comparisons.
  public long features() {
    return last("ft: (\\d+)");
  }

  private long last(String pattern) {
    long value = 0;
    Matcher matcher = Pattern.compile(pattern).matcher(output);
    while (matcher.find()) {
      value = Long.parseLong(matcher.group(1));
    }
    return value;
  }

  /// Returns the finding with stack trace and input, or a summary of the run.
  @Override
  public String toString() {
    try (Stream<String> lines = output.lines()) {
      return lines
              .filter(line -> !line.matches("(INFO|WARNING|OpenJDK)\\b.*|#\\d+\\s+(NEW|REDUCE).*"))
              .collect(Collectors.joining("\n"))
          + (found ? "\ninput: " + reproducer : "");
    }
  }
}
