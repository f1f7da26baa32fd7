package org.beaconrelay.app.options;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// The options of an [OptionSet] as flags of the command line.
public final class OptionFlags {
  private OptionFlags() {}

  /// Lets a command accept them.
  public static void addTo(CommandSpec spec, OptionSet options) {
    options.all().forEach(option -> spec.addOption(optionSpec(option)));
  }

  /// Values stay text here. They are parsed later, together with those of the environment and the
  /// file.
  private static OptionSpec optionSpec(Option<?> option) {
    String label = option.type().label();
    OptionSpec.Builder builder = OptionSpec.builder(option.flag()).paramLabel(label);
    if (label.isEmpty()) {
      return builder.type(boolean.class).arity("0").build();
    }
    if (label.startsWith("[") && label.endsWith("]")) { // [on|off], but not [NAME=]ADDRESS
      return builder.type(String.class).arity("0..1").fallbackValue("on").build();
    }
    return option.type().isList()
        ? builder.type(List.class).auxiliaryTypes(String.class).arity("1").build()
        : builder.type(String.class).arity("1").build();
  }

  /// Reads them, together with the environment and the file of `--config`.
  public static OptionReader read(
      OptionSet options, ParseResult arguments, Map<String, String> environment) {
    Map<Option<?>, String> flags = new HashMap<>();
    for (Option<?> option : options.all()) {
      OptionSpec matched = arguments.matchedOption(option.flag());
      if (matched != null) {
        flags.put(option, String.join(",", matched.stringValues()));
      }
    }
    return OptionReader.load(options, flags, environment);
  }
}
