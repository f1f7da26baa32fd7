package org.beaconrelay.app.commands.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.beaconrelay.app.log.LogReader;
import org.beaconrelay.app.log.LogReader.Part;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.Quoted;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/// `beacon report transparency`: prints how much a relay was used. Only `--by team` names anyone.
@Command(
    name = "report",
    header = "Print usage figures per day from a connection log.",
    description = {
      "Counts links, pairs, bytes in each direction, and why links ended. The figures",
      "contain no address and no info_hash, so they can be published. Each day is",
      "marked as whole, incomplete or unknown. With --by team, it prints the names of",
      "teams and their bytes, for a bill."
    },
    exitCodeList = {
      "0:printed; standard error names lines that are not records",
      "64:wrong command line",
      "1:there is no such log, or it cannot be read"
    },
    footer = {
      "  beacon report transparency --from 2026-11-01 --to 2026-11-30 \\",
      "    /var/log/beacon-relay/connections.log",
      "  beacon report transparency --from 2026-11-01 --to 2026-11-30 \\",
      "    --by team --csv connections.log > bill.csv",
      "  zcat *.gz | beacon report transparency --from 2026-11-01 --to 2026-11-30 -"
    })
public final class ReportCommand implements Subcommand {

  private static final String TRANSPARENCY = "transparency";
  private static final String TEAM = "team";
  private static final String STANDARD_INPUT = "-";

  /// A report has a line per day.
  private static final long MAX_DAYS = 3660;

  @Parameters(
      index = "0",
      paramLabel = TRANSPARENCY,
      description = "The kind of report. There is only this one.")
  private String kind;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "FILE",
      converter = FileNames.class,
      description =
          "Log file: the value of the relay's own `--connection-log`. Its rotated files are read"
              + " too. `-` reads standard input.")
  private List<String> files;

  @Option(
      names = "--from",
      paramLabel = "DATE",
      required = true,
      converter = Dates.class,
      description = "First day, such as 2026-11-01 (UTC).")
  private LocalDate from;

  @Option(
      names = "--to",
      paramLabel = "DATE",
      required = true,
      converter = Dates.class,
      description = "Last day, inclusive.")
  private LocalDate to;

  @Option(names = "--by", paramLabel = TEAM, description = "Print the bytes of each day and team.")
  private @Nullable String by;

  @Option(names = "--csv", description = "Print the rows of the days as CSV.")
  private boolean csv;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  static final class FileNames implements ITypeConverter<String> {
    @Override
    public String convert(String text) throws BadValueException {
      return ValueType.FILE.parse(text).toString();
    }
  }

  static final class Dates implements ITypeConverter<LocalDate> {
    @Override
    public LocalDate convert(String text) throws BadValueException {
      try {
        return LocalDate.parse(text);
      } catch (DateTimeParseException _) {
        throw new BadValueException("is not a date: write it as in 2026-11-30");
      }
    }
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    String fault = fault();
    if (fault != null) {
      throw new ParameterException(arguments.commandSpec().commandLine(), fault);
    }
    TransparencyReport report = new TransparencyReport(from, to);
    LogReader reader = new LogReader(report::add);
    for (String file : files) {
      String problem = read(reader, file, report, terminal);
      if (problem != null) {
        terminal.complain(problem);
        return ExitCode.FAILURE;
      }
    }
    report.finish();
    if (by != null && report.byTeam().lacksNames()) {
      terminal.warn(
          ("the rows %s have bytes of unknown teams, so their days are incomplete. A relay was"
                  + " killed, or logged no names: it needs --log-hash full, and a release after"
                  + " 0.7.0")
              .formatted(TeamReport.UNKNOWN_TEAM));
    }
    // In the locale C, as under cron, standard output would turn letters of names into `?`.
    PrintWriter out = new PrintWriter(terminal.out(), false, UTF_8);
    print(by == null ? report : report.byTeam(), out::println);
    out.flush();
    return ExitCode.OK;
  }

  private void print(Report report, Consumer<String> out) {
    if (json) {
      report.printJson(out);
    } else if (csv) {
      report.printCsv(out);
    } else {
      report.printText(out);
    }
  }

  private @Nullable String fault() {
    if (!kind.equals(TRANSPARENCY)) {
      return "unknown report %s: write beacon report %s --from DATE --to DATE FILE"
          .formatted(Quoted.of(kind), TRANSPARENCY);
    }
    if (by != null && !by.equals(TEAM)) {
      return "--by %s: write --by %s".formatted(Quoted.of(by), TEAM);
    }
    if (json && csv) {
      return "give only one of --json and --csv";
    }
    long days = ChronoUnit.DAYS.between(from, to) + 1;
    if (days < 1) {
      return "--to %s is before --from %s".formatted(to, from);
    }
    return days > MAX_DAYS ? "a report covers at most %d days".formatted(MAX_DAYS) : null;
  }

  /// @return the problem of the file; null if it has none
  private static @Nullable String read(
      LogReader reader, String file, TransparencyReport report, Terminal terminal) {
    List<Part> parts = new ArrayList<>();
    try {
      if (file.equals(STANDARD_INPUT)) {
        parts.add(reader.read(Path.of("standard input"), null, terminal.in()));
        report.endLog(file);
      } else {
        Path path = Path.of(file).toAbsolutePath().normalize();
        reader.read(path, parts::add);
        if (!parts.isEmpty()) { // else it was read under another name
          report.endLog(LogReader.nameOfLog(path));
        }
      }
    } catch (NoSuchFileException _) {
      return LogReader.NO_LOG.formatted(file);
    } catch (IOException e) {
      return file + ": " + IoProblems.text(e);
    } finally {
      parts.forEach(part -> warnOfInvalidLines(part, terminal));
    }
    long invalidLines = parts.stream().mapToLong(Part::invalidLines).sum();
    report.addInvalidLines(invalidLines);
    return invalidLines > 0 && parts.stream().allMatch(part -> part.records() == 0)
        ? file + ": this is not a connection log: no line is a record"
        : null;
  }

  private static void warnOfInvalidLines(Part part, Terminal terminal) {
    if (part.invalidLines() > 0) {
      terminal.warn(
          "%s: %d of %d lines are not records and not counted; the first is line %d"
              .formatted(
                  part.path(),
                  part.invalidLines(),
                  part.records() + part.invalidLines(),
                  part.firstInvalid()));
    }
  }
}
