package org.beaconrelay.app.commands.doctor;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.terminal.Columns;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.terminal.WrappedText;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.MemberNames;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.cluster.ClusterSettings.MemberName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// `beacon doctor`: says whether a relay can run on this host, and what would make it run better.
@Command(
    name = "doctor",
    header = "Check whether a relay can run on this host, and what to improve.",
    description = {
      "Checks kernel, splice, limits, network and memory. Each line says 'ok', 'warn' or",
      "'FAIL', what was checked, its value, and what it means or what to change."
    },
    exitCodeList = {
      "0:a relay can run here",
      "64:wrong command line",
      "1:a relay cannot run here, see the lines with FAIL"
    })
public final class DoctorCommand implements Subcommand {
  @Option(
      names = "--replicas",
      paramLabel = "HOST[:PORT]",
      split = ",",
      converter = Names.class,
      description =
          "Check from here the DNS names and ports of these replicas too: the value of"
              + " `--cluster-peers` or `--cluster-dns`.")
  private List<MemberName> replicas = List.of();

  /// Of a usual terminal.
  private static final int LINE_WIDTH = 80;

  private static final int ADVICE_INDENT = 8;

  static final class Names implements ITypeConverter<MemberName> {
    @Override
    public MemberName convert(String text) throws BadValueException {
      return MemberNames.parse(text);
    }
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    List<Finding> findings = new ArrayList<>(Diagnosis.ofThisHost().findings());
    findings.add(CongestionCheck.ofThisHost());
    findings.addAll(ReplicaCheck.of(replicas));
    print(findings, terminal.out(), terminal.colour());
    return findings.stream().anyMatch(finding -> finding.status() == Finding.Status.FAIL)
        ? ExitCode.FAILURE
        : ExitCode.OK;
  }

  /// Prints one line for each finding. Long advice gets lines of its own.
  static void print(List<Finding> findings, PrintStream out, boolean colour) {
    Ansi ansi = colour ? Ansi.ON : Ansi.OFF;
    Columns columns = new Columns(2, findings.stream().map(DoctorCommand::cells), _ -> false);
    for (Finding finding : findings) {
      String status = "%-4s".formatted(finding.status().text());
      String result = "  " + columns.line(cells(finding), "  ");
      String advice = Quoted.line(finding.advice());
      String all = result + "  " + advice;
      boolean fits = status.length() + all.length() <= LINE_WIDTH;
      out.print(ansi.new Text("@|%s %s|@".formatted(finding.status().style(), status)));
      out.println(Quoted.line((fits ? all : result).stripTrailing()));
      if (!fits && !advice.isEmpty()) {
        WrappedText.print(
            out::println, LINE_WIDTH, " ".repeat(ADVICE_INDENT - 1), ADVICE_INDENT, advice);
      }
    }
  }

  private static List<String> cells(Finding finding) {
    return List.of(finding.what(), finding.value());
  }
}
