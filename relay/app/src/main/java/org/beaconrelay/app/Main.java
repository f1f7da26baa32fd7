package org.beaconrelay.app;

import java.io.UncheckedIOException;
import java.security.Provider;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.beaconrelay.app.commands.VersionCommand;
import org.beaconrelay.app.commands.relay.RelayCommand;
import org.beaconrelay.app.curves.NativeCurves;
import org.beaconrelay.app.supervisor.Hangup;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.server.Relay;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// `beacon COMMAND …`: runs a command.
public final class Main {
  private static final String HELP = "help";
  private static final Set<String> ENDPOINTS = Set.of("bridge", "broker");

  private Main() {}

  public static void main(String[] given) {
    // For the store's client and the health checks. The JDK reads it once, at the first use of any
    // HTTP client.
    System.setProperty("jdk.httpclient.allowRestrictedHeaders", "host");
    String[] arguments = withHelpAsOption(given);
    String command = given.length > 0 ? given[0] : "";
    boolean isRelay = command.equals(RelayCommand.NAME);
    boolean isEndpoint = ENDPOINTS.contains(command);
    Supplier<Provider> curves = isEndpoint ? Preload.start() : NativeCurves::load;
    Terminal terminal = Terminal.ofProcess();
    // On another thread, because Hangup needs this one for a tenth of a service's start.
    CompletableFuture<CommandLine> commandLine =
        CompletableFuture.supplyAsync(
            () -> {
              NativeCurves.install(curves, terminal::warn);
              return CommandLines.create(arguments);
            },
            Thread.ofPlatform().daemon().name("beacon-commands")::start);
    if (isRelay || isEndpoint) {
      Hangup.receive();
    }
    if (isRelay) {
      // Only after Hangup, which also links a native function: two threads could block each other
      // in the linker's initializers.
      Relay.prepare();
    }
    int exitCode = ExitCode.FAILURE;
    try {
      exitCode = run(terminal, commandLine.join(), arguments);
    } catch (RuntimeException | Error e) {
      Failures.reportFatal(e); // the other threads of a service would go on without this one
    }
    Terminal.awaitWritten();
    System.exit(exitCode);
  }

  /// Runs one command.
  ///
  /// @return an [ExitCode]
  public static int run(Terminal terminal, String... given) {
    String[] arguments = withHelpAsOption(given);
    return run(terminal, CommandLines.create(arguments), arguments);
  }

  private static int run(Terminal terminal, CommandLine commandLine, String[] arguments) {
    try {
      UsageErrors.refuseInvitations(commandLine, arguments);
      ParseResult parsed = commandLine.parseArgs(arguments);
      return withOutput(terminal, run(terminal, parsed));
    } catch (ParameterException e) {
      if (e instanceof UnmatchedArgumentException wrong
          && wrong.getUnmatched().equals(List.of(HELP))) {
        return withOutput(terminal, showHelp(e.getCommandLine(), terminal));
      }
      terminal.complain(UsageErrors.text(e, List.of(arguments)));
      terminal
          .err()
          .printf("See '%s --help'.%n", e.getCommandLine().getCommandSpec().qualifiedName());
      return ExitCode.USAGE;
    } catch (UncheckedIOException e) {
      terminal.complain(IoProblems.text(e));
      return ExitCode.FAILURE;
    }
  }

  /// `help COMMAND` means `COMMAND --help`.
  private static String[] withHelpAsOption(String... arguments) {
    if (arguments.length == 0 || !arguments[0].equals(HELP)) {
      return arguments;
    }
    String[] moved = Arrays.copyOfRange(arguments, 1, arguments.length + 1);
    moved[moved.length - 1] = "--help";
    return moved;
  }

  private static int showHelp(CommandLine command, Terminal terminal) {
    command.usage(terminal.out(), terminal.colour() ? Ansi.ON : Ansi.OFF);
    return ExitCode.OK;
  }

  /// Checks that the output was written: a PrintStream throws nothing if the disk is full.
  ///
  /// @param exitCode of the command
  /// @return the exit code of the process
  private static int withOutput(Terminal terminal, int exitCode) {
    if (exitCode == ExitCode.OK && terminal.out().checkError() && !terminal.isUnread()) {
      terminal.complain("standard output: could not be written");
      return ExitCode.FAILURE;
    }
    return exitCode;
  }

  private static int run(Terminal terminal, ParseResult parsed) {
    ParseResult innermost = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
    CommandLine asked = innermost.commandSpec().commandLine();
    if (parsed.isUsageHelpRequested() || innermost.isUsageHelpRequested()) {
      return showHelp(asked, terminal);
    }
    if (parsed.isVersionHelpRequested() || innermost.isVersionHelpRequested()) {
      return new VersionCommand().run(innermost, terminal);
    }
    if (innermost.commandSpec().userObject() instanceof Subcommand command) {
      ListOptions.refuseEmptyEntries(innermost);
      ListOptions.refuseNamesAroundServices(innermost);
      return command.run(innermost, terminal);
    }
    asked.usage(terminal.err(), Ansi.OFF);
    return ExitCode.USAGE;
  }
}
