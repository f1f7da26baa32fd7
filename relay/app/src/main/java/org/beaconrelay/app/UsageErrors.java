package org.beaconrelay.app;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.beaconrelay.app.options.DidYouMean;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.endpoint.text.Quoted;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// One-line messages about a wrong command line.
final class UsageErrors {
  private static final Pattern OPTION_NAME = Pattern.compile("[-\u2013\u2014]-?[A-Za-z_-]+");

  private UsageErrors() {}

  static String text(ParameterException problem, List<String> arguments) {
    return switch (problem) {
      case UnmatchedArgumentException e -> unmatched(e.getCommandLine(), e.getUnmatched());
      case MissingParameterException e when !e.getMissing().isEmpty() -> missing(e.getMissing());
      case OverwrittenOptionException e -> name(e.getOverwritten()) + " is given more than once";
      case ParameterException e when e.getCause() instanceof BadValueException cause -> {
        String typed = uncut(name(e.getArgSpec()), e.getValue(), arguments);
        yield "%s %s: %s"
            .formatted(name(e.getArgSpec()), Quoted.withoutPassword(typed), cause.adviceFor(typed));
      }
      default -> String.valueOf(problem.getMessage()).replaceAll("(?s)(?<=without ').*@", "***@");
    };
  }

  /// picocli cuts a list at each comma, also at one in a password.
  private static String uncut(String option, String value, List<String> arguments) {
    return IntStream.range(1, arguments.size())
        .filter(
            i -> arguments.get(i - 1).equals(option) || arguments.get(i).startsWith(option + "="))
        .mapToObj(arguments::get)
        .filter(argument -> argument.contains(value + ",") && argument.contains("@"))
        .findFirst()
        .orElse(value);
  }

  private static String unmatched(CommandLine command, List<String> unmatched) {
    String word = unmatched.getFirst();
    int equals = word.indexOf('=');
    String name = equals < 0 ? word : word.substring(0, equals);
    if (!OPTION_NAME.matcher(name).matches()
        && command.getCommandSpec().userObject() instanceof Subcommand asked
        && asked.takesSecrets()) {
      return "unexpected argument, not shown because it may be a secret. Write --option VALUE,"
          + " and put quotes around a value with blanks";
    }
    if (word.matches("[-\u2013\u2014].*")) {
      List<String> options =
          command.getCommandSpec().options().stream().map(OptionSpec::longestName).toList();
      String typed = name.replaceFirst("^[\u2013\u2014]-?", "--"); // as word processors write --
      String shown = name;
      if (word.contains("@")) {
        // Behind a blank or a colon, a name has run into a value. Other words may end a password.
        shown = typed.startsWith("--") ? name.replaceFirst("(?s)([\\s:]).*", "$1***") : word;
      }
      return "unknown option "
          + Quoted.withoutPassword(shown)
          + DidYouMean.question(typed, options, "");
    }
    Collection<String> subcommands = command.getSubcommands().keySet();
    return subcommands.isEmpty()
        ? "unexpected argument " + Quoted.withoutPassword(word)
        : "unknown command "
            + Quoted.withoutPassword(word)
            + DidYouMean.question(word, subcommands, "");
  }

  private static String missing(List<ArgSpec> arguments) {
    ArgSpec first = arguments.getFirst();
    return first.required()
        ? "missing: " + String.join(", ", arguments.stream().map(UsageErrors::usage).toList())
        : "%s needs a value: %s".formatted(name(first), usage(first));
  }

  private static String usage(ArgSpec argument) {
    return argument.isOption()
        ? name(argument) + " " + argument.paramLabel()
        : argument.paramLabel();
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }
}
