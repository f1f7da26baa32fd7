package org.beaconrelay.app.terminal;

import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.text.SecretText;

/// The environment, input and output of a command.
///
/// Text that is not from this program, such as names in certificates, is printed with the methods
/// below. They escape control characters, which could change the terminal or forge a line. Messages
/// also hide secrets of a known form.
///
/// @param environment the environment variables
/// @param colour whether `out` is a terminal that shows colours
/// @param outStamp the stamp that is added to the lines of [#announce]
/// @param errStamp the stamp that is added to messages
/// @param logLevel the least severe level of messages that are printed; a reload changes it
public record Terminal(
    Map<String, String> environment,
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean colour,
    Stamp outStamp,
    Stamp errStamp,
    AtomicReference<LogLevel> logLevel)
    implements Messages {
  private static final Duration LAST_LINES_TIMEOUT = Duration.ofSeconds(1);

  private static final String BROKEN_PIPE = "Broken pipe"; // strerror(3) of EPIPE

  /// Creates the terminal of a one-shot command.
  public Terminal(
      Map<String, String> environment,
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean colour) {
    this(
        environment,
        in,
        out,
        err,
        colour,
        Stamp.NONE,
        Stamp.NONE,
        new AtomicReference<>(LogLevel.INFO));
  }

  /// The terminal, pipe or file that this process was started with.
  public static Terminal ofProcess() {
    Map<String, String> environment = System.getenv();
    return new Terminal(environment, System.in, System.out, System.err, showsColour(environment));
  }

  /// The terminal of a service: its lines have the time, unless the journal adds it, and a stalled
  /// reader does not block it.
  public Terminal ofService(LogLevel first) {
    AtomicReference<LogLevel> level = new AtomicReference<>(first);
    Stamp outStamp = Stamp.ofService(environment, 1);
    Stamp errStamp = Stamp.ofService(environment, 2);
    if (!err.equals(System.err)) {
      return new Terminal(environment, in, out, err, colour, outStamp, errStamp, level); // a test
    }
    LongFunction<String> notice =
        count ->
            "%sbeacon: warning: %d lines are missing here, because they could not be written"
                .formatted(errStamp.before(LogLevel.WARNING), count);
    System.setOut(ServiceOutput.open(FileDescriptor.out, out, notice));
    System.setErr(ServiceOutput.open(FileDescriptor.err, err, notice)); // the JDK logs there, too
    RepeatedTraces.install();
    return new Terminal(environment, in, System.out, System.err, colour, outStamp, errStamp, level);
  }

  /// The terminal of a service whose JSON log takes standard output: all lines go to standard
  /// error.
  public Terminal withoutOut() {
    if (err.equals(System.err)) { // not in a test
      System.setOut(err);
    }
    return new Terminal(environment, in, err, err, false, errStamp, errStamp, logLevel);
  }

  /// Waits a moment for the last lines of a service. Call it before the process ends.
  public static void awaitWritten() {
    ServiceOutput.awaitWritten(LAST_LINES_TIMEOUT);
  }

  /// See no-color.org for NO_COLOR.
  private static boolean showsColour(Map<String, String> environment) {
    return Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false)
        && environment.getOrDefault("NO_COLOR", "").isEmpty()
        && !environment.getOrDefault("TERM", "dumb").equals("dumb");
  }

  /// Whether standard output is a pipe that its reader has closed, as `head` does. That is no
  /// error. Call it after a failed write.
  public boolean isUnread() {
    if (out.equals(System.out)) { // the same object
      try {
        new FileOutputStream(FileDescriptor.out).write('\n'); // a PrintStream does not say why
      } catch (IOException e) {
        return BROKEN_PIPE.equals(e.getMessage());
      }
    }
    return false;
  }

  /// Prints a line of a result to standard output.
  public void print(String line) {
    out.println(Quoted.line(line));
  }

  /// Copies the answer of another program to standard output. Escapes control characters as JSON
  /// does, so that JSON stays valid. Lines stay lines.
  public void copy(InputStream answer) throws IOException {
    Reader reader = new InputStreamReader(answer, StandardCharsets.UTF_8);
    char[] buffer = new char[8192];
    for (int length = reader.read(buffer); length >= 0; length = reader.read(buffer)) {
      StringBuilder text = new StringBuilder(length);
      for (int i = 0; i < length; i++) {
        char next = buffer[i];
        boolean isSafe = next == '\n' || Character.isSurrogate(next) || Quoted.isPrintable(next);
        text.append(isSafe ? next : "\\u%04x".formatted((int) next));
      }
      out.write(text.toString().getBytes(StandardCharsets.UTF_8)); // in every locale
    }
  }

  /// Prints a line about the state of a service to standard output, where programs read it.
  public void announce(Object line) {
    print(SecretText.hide(line.toString()) + outStamp.lastField());
    out.flush();
  }

  @Override
  public void complain(String text) {
    log(LogLevel.ERROR, text);
  }

  @Override
  public void warn(String text) {
    log(LogLevel.WARNING, text);
  }

  @Override
  public void inform(String text) {
    log(LogLevel.INFO, text);
  }

  public void debug(String text) {
    log(LogLevel.DEBUG, text);
  }

  /// Whether messages of this level are printed.
  public boolean shows(LogLevel level) {
    return level.compareTo(logLevel.get()) <= 0;
  }

  private void log(LogLevel level, String text) {
    if (shows(level)) {
      String safe = Quoted.line(SecretText.hide(text));
      err.println(errStamp.before(level) + "beacon: " + level.prefix + safe);
    }
  }
}
