package org.beaconrelay.bench;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.util.Statistics;

/// Runs JMH with its usual options, and prints one short table in place of its log.
public final class Main {
  private static final String LOG = "bench/target/jmh.log";
  private static final String ROW = "| %-50s | %9s | %-19s | %9s |%n";
  private static final int USAGE = 64;

  private Main() {}

  static void main(String[] arguments) throws IOException {
    try {
      CommandLineOptions options = new CommandLineOptions(arguments);
      if (options.shouldHelp()
          || options.shouldList()
          || options.shouldListWithParams()
          || options.shouldListProfilers()
          || options.shouldListResultFormats()
          || options.verbosity().hasValue()) {
        org.openjdk.jmh.Main.main(arguments);
      } else {
        print(run(options));
      }
    } catch (CommandLineOptionException e) {
      fail(USAGE, e.getMessage() + ". See bench/run --help");
    } catch (NoBenchmarksException _) {
      fail(USAGE, "no benchmark matches. List them with bench/run -l");
    } catch (RunnerException e) {
      fail(1, e.getMessage() + ". See the log of JMH");
    }
  }

  private static void fail(int exitCode, String message) {
    System.err.println("bench: " + message);
    System.exit(exitCode);
  }

  private static Collection<RunResult> run(CommandLineOptions options) throws RunnerException {
    String log = options.getOutput().orElse(LOG);
    System.err.println("bench: JMH writes its progress to " + log);
    return new Runner(
            new OptionsBuilder()
                .parent(options)
                .output(log)
                .shouldFailOnError(options.shouldFailOnError().orElse(true))
                .build())
        .run();
  }

  private static void print(Collection<RunResult> results) {
    System.out.printf(ROW, "one operation of", "median", "range", "allocated");
    System.out.printf(ROW, "---", "---:", "---", "---:");
    results.stream().map(Main::row).sorted().forEach(System.out::print);
  }

  private static String row(RunResult result) {
    Statistics scores = result.getPrimaryResult().getStatistics();
    String unit = result.getPrimaryResult().getScoreUnit();
    DoubleFunction<String> text =
        score -> unit.equals("ns/op") ? scaled(score, "ns", "us", "ms") : scaled(score, unit);
    Result<?> allocated = result.getSecondaryResults().get("gc.alloc.rate.norm");
    return ROW.formatted(
        name(result.getParams()),
        text.apply(scores.getPercentile(50)),
        text.apply(scores.getMin()) + " to " + text.apply(scores.getMax()),
        allocated == null
            ? ""
            : scaled(Math.rint(allocated.getStatistics().getPercentile(50)), "B", "kB", "MB"));
  }

  private static String name(BenchmarkParams of) {
    return of.getBenchmark().replaceFirst(".*\\.(\\w+)Benchmark", "$1")
        + of.getParamsKeys().stream()
            .map(key -> " " + key + "=" + of.getParam(key))
            .collect(Collectors.joining());
  }

  /// With three digits.
  ///
  /// @param units each is a thousand times the one before
  private static String scaled(double value, String... units) {
    int step = Math.clamp((long) (Math.log10(value) / 3), 0, units.length - 1);
    BigDecimal rounded = new BigDecimal(value, new MathContext(3)).movePointLeft(3 * step);
    return rounded.stripTrailingZeros().toPlainString() + " " + units[step];
  }
}
