package org.beaconrelay.app.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.beaconrelay.app.terminal.WrappedText;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The list of options in the help of a command. The names are too long for picocli's own list.
///
/// This is a class, because a lambda would link picocli's interface. picocli's classes have an old
/// format, which the class-data archive accepts only if they are not linked.
///
/// @param ofService the options of a service; empty for a command with annotations
/// @param reloadable the options that a reload applies; a start that prints no help does not ask
public record OptionHelp(List<Option<?>> ofService, Supplier<Set<Option<?>>> reloadable)
    implements IHelpSectionRenderer {
  private static final int COLUMN = 31;
  private static final int WIDTH = 80;

  public OptionHelp(List<Option<?>> options) {
    this(options, Set::of);
  }

  /// An option, as help and docs/reference.md show it.
  ///
  /// @param name the option with its value: `--max-wait TIME`
  /// @param defaultText may be empty
  public record Entry(String name, String meaning, String defaultText) {
    public static Entry of(Option<?> option, boolean isReloadable) {
      String meaning =
          option.help()
              + (option.type().isList() ? " Repeatable." : "")
              + (isReloadable ? " Reloadable." : "");
      return new Entry(option.usage(), meaning, option.defaultText());
    }

    static Entry of(PositionalParamSpec argument) {
      String name = argument.paramLabel() + (argument.arity().max() > 1 ? "..." : "");
      return new Entry(name, String.join(" ", argument.description()), "");
    }

    public static Entry of(OptionSpec option) {
      boolean isSwitch = option.arity().max() == 0;
      String fixed = isSwitch ? "false" : option.defaultValue();
      String withoutDefault = option.required() ? "required" : "none";
      return new Entry(
          isSwitch ? option.longestName() : option.longestName() + " " + option.paramLabel(),
          String.join(" ", option.description()),
          fixed == null ? withoutDefault : "`" + fixed + "`");
    }

    private String text() {
      String end = defaultText.isEmpty() ? "" : " [" + defaultText + "]";
      return (meaning + end).replace("`", "");
    }
  }

  @Override
  public String render(Help help) {
    Set<Option<?>> atReload = reloadable.get();
    List<String> lines = new ArrayList<>();
    for (OptionGroup group : OptionGroup.values()) {
      add(
          lines,
          help,
          group.heading,
          ofService.stream()
              .filter(option -> option.group() == group)
              .map(option -> Entry.of(option, atReload.contains(option))));
    }
    CommandSpec command = help.commandSpec();
    add(lines, help, "Arguments", command.positionalParameters().stream().map(Entry::of));
    if (ofService.isEmpty()) {
      add(
          lines,
          help,
          "Options",
          command.options().stream()
              .filter(option -> !option.usageHelp() && !option.hidden())
              .map(Entry::of));
    }
    add(lines, "--help", "Show this help.");
    return String.join(System.lineSeparator(), lines) + System.lineSeparator();
  }

  private static void add(List<String> lines, Help help, String heading, Stream<Entry> entries) {
    List<Entry> listed = entries.toList();
    if (!listed.isEmpty()) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.add(help.colorScheme().text("@|bold %s|@".formatted(heading)).toString());
      listed.forEach(entry -> add(lines, entry.name(), entry.text()));
    }
  }

  private static void add(List<String> lines, String name, String text) {
    String begin = "  " + name;
    if (begin.length() + 2 > COLUMN) {
      lines.add(begin);
      begin = "";
    }
    WrappedText.print(lines::add, WIDTH, begin, COLUMN, text);
  }
}
