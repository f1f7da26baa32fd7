package org.beaconrelay.app;

import java.util.stream.Stream;
import org.beaconrelay.endpoint.text.TypedText;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Checks the lists that picocli splits. It drops empty entries at the end, so the `db` of
/// `--services vault, db` would become the name of a broker.
public final class ListOptions {
  private ListOptions() {}

  /// @throws ParameterException if a list has an empty entry
  public static void refuseEmptyEntries(ParseResult arguments) {
    for (OptionSpec option : arguments.matchedOptionsSet()) {
      if (!option.splitRegex().isEmpty() && hasEmptyEntry(option)) {
        throw new ParameterException(
            arguments.commandSpec().commandLine(),
            option.longestName()
                + " has nothing in front of or behind a comma: write the list without blanks, or"
                + " remove that comma");
      }
    }
  }

  private static boolean hasEmptyEntry(OptionSpec option) {
    return option.originalStringValues().stream()
        .flatMap(list -> Stream.of(list.split(option.splitRegex(), -1)))
        .anyMatch(entry -> TypedText.clean(entry).isEmpty());
  }
}
