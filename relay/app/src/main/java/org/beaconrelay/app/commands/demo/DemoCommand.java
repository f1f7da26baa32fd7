package org.beaconrelay.app.commands.demo;

import java.io.IOException;
import java.security.GeneralSecurityException;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParseResult;

/// `beacon demo`: fetches one secret through a relay, without any set-up.
@Command(
    name = "demo",
    header = "Fetch one secret through a relay, and show what the relay saw.",
    description = {
      "Starts a relay, a small HTTPS service as the secret store, a bridge and a broker,",
      "all on loopback. Fetches one secret through them. Then prints what the relay saw,",
      "and checks that the relay copied nothing. At last it kills a relay during a",
      "download, which goes on through another. Needs no set-up and leaves no files."
    },
    exitCodeList = {"0:everything worked", "64:wrong command line", "1:something failed"})
public final class DemoCommand implements Subcommand {
  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    Ansi ansi = terminal.colour() ? Ansi.ON : Ansi.OFF;
    DemoOutput output =
        new DemoOutput(terminal.out(), text -> ansi.string("@|bold %s|@".formatted(text)));
    try {
      return new Demo(output).run() ? ExitCode.OK : ExitCode.FAILURE;
    } catch (IOException e) {
      terminal.complain("demo: " + IoProblems.text(e));
    } catch (PkiException e) {
      terminal.complain("demo: " + e.problem());
    } catch (GeneralSecurityException _) {
      terminal.complain("demo: cannot use the new certificate");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      terminal.complain("demo: interrupted");
    }
    return ExitCode.FAILURE;
  }
}
