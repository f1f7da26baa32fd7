package org.beaconrelay.app.commands.check;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.terminal.WrappedText;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.text.SecretText;
import org.beaconrelay.endpoint.check.CheckReport;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.CheckReport.TrustRoot;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;
import picocli.CommandLine.Help.Ansi;

/// The output of `beacon check`, as text or JSON. Every text passes [#safe].
final class CheckOutput {
  private static final int WIDTH = 100;
  private static final int RESULT_COLUMN = 34;
  private static final int STATUS_WIDTH = 4;
  private static final int ROOT_COLUMN = 12;

  private CheckOutput() {}

  /// Texts quote options, which can hold a misplaced secret, and what peers have sent.
  private static String safe(String text) {
    return Quoted.plain(SecretText.hide(text));
  }

  private static String nameOf(Enum<?> value) {
    return Enums.word(value).replace('_', '-');
  }

  // ---- for people

  static void printText(CheckConclusion conclusion, Terminal terminal) {
    CheckReport report = conclusion.report();
    for (Section section : report.sections()) {
      terminal.print(safe(section.title()));
      section.lines().forEach(line -> print(line, terminal));
      terminal.print("");
    }
    if (!report.roots().isEmpty()) {
      terminal.print("roots of trust, with their SHA-256");
      for (TrustRoot root : report.roots()) {
        WrappedText.print(terminal::print, WIDTH, nameOf(root.kind()), ROOT_COLUMN, root.sha256());
        WrappedText.print(terminal::print, WIDTH, "", ROOT_COLUMN, safe(root.note()));
      }
      terminal.print("");
    }
    terminal.print(
        "ok: %d, warnings: %d, failed: %d, not tested: %d"
            .formatted(
                report.lines(Status.OK).count(),
                report.lines(Status.WARN).count(),
                report.lines(Status.FAIL).count(),
                report.lines(Status.SKIP).count()));
    terminal.print(safe(conclusion.text()));
  }

  private static void print(Line line, Terminal terminal) {
    String status =
        switch (line.status()) {
          case OK -> "@|green ok|@  ";
          case WARN -> "@|yellow warn|@";
          case FAIL -> "@|red,bold FAIL|@";
          case SKIP -> "skip";
        };
    terminal.out().print((terminal.colour() ? Ansi.ON : Ansi.OFF).string(status));
    String time = line.status() == Status.SKIP ? "" : line.timeMs() + " ms";
    String begin = " ".repeat(STATUS_WIDTH) + "  %-16s%10s".formatted(line.hop().label(), time);
    String result =
        line.service().isEmpty() ? line.result() : line.service() + ": " + line.result();
    StringBuilder wrapped = new StringBuilder();
    WrappedText.print(
        part -> wrapped.append(part).append('\n'), WIDTH, begin, RESULT_COLUMN, safe(result));
    wrapped.substring(STATUS_WIDTH).lines().forEach(terminal::print);
    if (!line.advice().isEmpty()) {
      WrappedText.print(
          terminal::print,
          WIDTH,
          " ".repeat(RESULT_COLUMN - 3) + "->",
          RESULT_COLUMN,
          safe(line.advice()));
    }
  }

  // ---- for programs

  static void printJson(CheckConclusion conclusion, Terminal terminal) {
    CheckReport report = conclusion.report();
    String json =
        JsonText.of(
            JsonText.object(
                "ok",
                report.lines(Status.FAIL).findAny().isEmpty(),
                "complete",
                report.lines(Status.SKIP).allMatch(line -> line.hop() == PathHop.ANSWERS)
                    && !report.roots().isEmpty(),
                "conclusion",
                safe(conclusion.text()),
                "lines",
                report.sections().stream()
                    .flatMap(section -> section.lines().stream().map(line -> json(section, line)))
                    .toList(),
                "trust_roots",
                report.roots().stream().map(CheckOutput::json).toList()));
    terminal.out().writeBytes((json + "\n").getBytes(StandardCharsets.UTF_8)); // in every locale
  }

  private static Map<String, Object> json(Section section, Line line) {
    return JsonText.object(
        "section", safe(section.title()),
        "hop", line.hop().label(),
        "bridge", line.bridge(),
        "service", safe(line.service()),
        "status", nameOf(line.status()),
        "time_ms", line.timeMs(),
        "result", safe(line.result()),
        "advice", safe(line.advice()));
  }

  private static Map<String, Object> json(TrustRoot root) {
    return JsonText.object(
        "root", nameOf(root.kind()), "sha256", root.sha256(), "note", safe(root.note()));
  }
}
