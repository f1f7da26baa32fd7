package org.beaconrelay.app.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.beaconrelay.base.text.TypedText;

/// The parser of the file of `--config`.
final class PropertiesFile {
  private final OptionSet options;
  private final Path path;
  private final Problems problems;
  private final Map<Option<?>, List<Setting>> settings = new HashMap<>();
  private final Map<Option<?>, Integer> lines = new HashMap<>();

  private PropertiesFile(OptionSet options, Path path, Problems problems) {
    this.options = options;
    this.path = path;
    this.problems = problems;
  }

  /// @param path only for messages
  static Map<Option<?>, Setting> parse(
      OptionSet options, Path path, String text, Problems problems) {
    PropertiesFile file = new PropertiesFile(options, path, problems);
    PropertiesText.read(text).forEach(file::add);
    return file.settings.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> joined(each.getValue())));
  }

  /// One value from all lines of an option, with the place of the last.
  private static Setting joined(List<Setting> lines) {
    return lines.size() == 1
        ? lines.getFirst()
        : lines.getLast().with(lines.stream().map(Setting::text).collect(Collectors.joining(",")));
  }

  private void add(PropertiesText.Entry entry) {
    String key = key(entry.key());
    Option<?> option = options.find(Option::key, key);
    // An unknown key is not shown, because it can be a line of a secret.
    String place =
        "file %s line %d%s".formatted(path, entry.line(), option == null ? "" : " key " + key);
    if (option == null) {
      List<String> keys = options.own().stream().<String>map(Option::key).toList();
      problems.add(
          place, "there is no such option" + DidYouMean.question(key, keys, "; remove it"));
      return;
    }
    if (option.equals(OptionSet.CONFIG)) {
      problems.add(place, "a file cannot name another one: remove it");
      return;
    }
    // A comment can cut a password in two. The user and the first half can then pass for a host and
    // a port, which every output shows.
    if (option.equals(EndpointOptions.PROXY)
        && entry.comment().contains("@")
        && !TypedText.isQuoted(entry.value())) {
      problems.add(
          place,
          "has @ in its comment, which may be the rest of a password: put the value in quotes");
      return;
    }
    if (entry.hasOddEscape()) {
      problems.warn(
          place + ": a backslash there is not part of the value. Write \\\\ where it should be");
    }
    Integer firstLine = lines.putIfAbsent(option, entry.line());
    if (firstLine == null || option.type().isList()) {
      settings
          .computeIfAbsent(option, _ -> new ArrayList<>())
          .add(new Setting(entry.value(), "file", place));
    } else {
      problems.add(place, "is already in line %d: remove one".formatted(firstLine));
    }
  }

  /// The key of an option whose name may be written as that of a flag or a variable.
  private static String key(String typed) {
    return TypedText.clean(typed)
        .toLowerCase(Locale.ROOT)
        .replace('_', '-')
        .replaceFirst("^(--|beacon-)", "");
  }
}
