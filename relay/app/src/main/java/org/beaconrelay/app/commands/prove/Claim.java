package org.beaconrelay.app.commands.prove;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.JsonText;

/// A claim about a relay, its test, and the result.
abstract class Claim {
  private final Program program;
  private final LinkMode mode;
  private final String id;
  private final String text;
  private final String method;
  private final List<String> commands = new ArrayList<>();
  private final Map<String, Object> figures = new LinkedHashMap<>();
  private ClaimVerdict verdict = ClaimVerdict.UNTESTED;
  private String why = "";

  /// @param kind the subject of the test
  /// @param text the claim, without a full stop
  /// @param method how it is tested
  Claim(Program program, LinkMode mode, String kind, String text, String method) {
    this.program = program;
    this.mode = mode;
    this.id = kind + "-" + mode.label();
    this.text = "%s: %s.".formatted(text, mode.text());
    this.method = method;
  }

  /// Runs the test, and calls [#conclude].
  ///
  /// @throws IOException if it cannot run
  abstract void measure() throws IOException, InterruptedException;

  final void test() throws InterruptedException {
    try {
      measure();
    } catch (IOException e) {
      figures.clear();
      conclude(ClaimVerdict.UNTESTED, IoProblems.text(e));
    }
  }

  final boolean isHeld() {
    return verdict == ClaimVerdict.HELD;
  }

  final Map<String, Object> json() {
    return JsonText.object(
        "claim", id,
        "text", text,
        "method", method,
        "commands", commands,
        "figures", figures,
        "verdict", verdict.text(),
        "why", why);
  }

  final void print(ProofReport out, int number) {
    out.printHeading("%d. %s:".formatted(number, verdict.text()), text);
    out.print("claim", id);
    out.print("method", method);
    commands.forEach(command -> out.printLine("ran", command));
    figures.forEach((name, value) -> out.print("figure", name + " " + figure(value)));
    out.print("verdict", verdict.text() + ". " + why);
  }

  private static String figure(Object value) {
    return value instanceof Long number
        ? String.format(Locale.ROOT, "%,d", number)
        : value.toString();
  }

  /// Adds a measured value.
  ///
  /// @param value [Long] or [String]
  final void add(String name, Object value) {
    figures.put(name, value);
  }

  /// @param reason a sentence
  final void conclude(ClaimVerdict result, String reason) {
    verdict = result;
    why = reason;
  }

  /// Starts a relay, and notes its command line. It has no admin port, because another relay may
  /// use the address, and requires no proof, because the endpoints of the test have no
  /// certificates.
  final RelayRun start(List<String> launcher, String dataPath, String transport)
      throws IOException, InterruptedException {
    List<String> options =
        List.of(
            "--tls",
            mode.tlsOption(),
            "--data-path",
            dataPath,
            "--transport",
            transport,
            "--admin",
            "off",
            "--require-proof",
            "off");
    RelayRun relay = RelayRun.start(program, launcher, options);
    commands.add(relay.commandLine());
    return relay;
  }

  final LinkMode mode() {
    return mode;
  }
}
