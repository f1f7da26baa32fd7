package org.beaconrelay.app.options;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.TypedText;
import org.jspecify.annotations.Nullable;

/// The file of `--config` as it was read, with the flags and variables that override it.
///
/// **Thread:** any.
public final class ConfigFile {
  /// A running service reads no file that has grown by more, because that could fill its heap.
  static final long MAX_GROWTH_BYTES = 1 << 20;

  private final OptionValues values;

  /// The lines against which a change of an overridden option counts. They come from the start, or
  /// from the last reload at which they agreed with the override.
  private final Map<Option<?>, Setting> settled;

  private final Path path;
  private final long maxBytes;

  private ConfigFile(OptionValues values, Map<Option<?>, Setting> settled, Path path) {
    this.values = values;
    this.settled = settled;
    this.path = path;
    this.maxBytes = path.toFile().length() + MAX_GROWTH_BYTES;
  }

  /// @return null without a file, and for a pipe, which can be read only once
  public static @Nullable ConfigFile of(OptionValues values) {
    Path path = values.find(OptionSet.CONFIG);
    return path != null && Files.isRegularFile(path)
        ? new ConfigFile(values, values.lines, path)
        : null;
  }

  public Path path() {
    return path;
  }

  public OptionValues values() {
    return values;
  }

  /// Reads the file again.
  ///
  /// @return a reader of the values that a restart would get
  /// @throws BadValueException if the file cannot be read or parsed, or looks cut off. Its advice
  ///   has no text of the file but names of options: even an unknown key can be a pasted secret.
  public OptionReader read() throws BadValueException {
    try {
      path.getFileSystem().provider().checkAccess(path, AccessMode.READ);
      if (!Files.isRegularFile(path)) {
        throw new IOException("not a regular file");
      }
      if (Files.size(path) > maxBytes) {
        throw new IOException("it has grown by more than 1 MiB, which needs a restart");
      }
    } catch (IOException e) {
      throw new BadValueException("it cannot be read: " + IoProblems.text(e));
    }
    Problems problems = new Problems();
    OptionValues next = ConfigText.addTo(values, problems);
    if (!problems.isEmpty()) {
      throw new BadValueException(
          "it has errors, which --check-config shows. The first: " + problems.lines().getFirst());
    }
    // A job may still be writing the file, and defaults can give more access.
    if (next.lines.isEmpty() && !values.lines.isEmpty()) {
      throw new BadValueException(
          "it has become empty. Reload when it is complete. To go back to the defaults, keep one"
              + " line, such as log-level=info");
    }
    return new OptionReader(withTextsInUse(next), problems);
  }

  /// Another order of a list is no change. So such a line keeps its text, and parses to an equal
  /// value. Otherwise the reload would test that option again, and could fail for it.
  private OptionValues withTextsInUse(OptionValues next) {
    Map<Option<?>, Setting> lines = new HashMap<>(next.lines);
    values.lines.forEach(
        (option, inUse) -> {
          if (!differ(option, values.lines, next.lines)) {
            lines.computeIfPresent(
                option, (_, line) -> line.text().equals(inUse.text()) ? line : inUse);
          }
        });
    return next.withLines(lines);
  }

  /// The options that have another value in `other`.
  public List<Option<?>> differences(ConfigFile other) {
    return values.options.all().stream()
        .filter(
            each -> !values.isOverridden(each) && differ(each, values.lines, other.values.lines))
        .toList();
  }

  /// The options whose lines have changed, although a flag or a variable gives them another value.
  /// Each has the name of that flag or variable.
  public Map<Option<?>, String> overriddenChanges() {
    Map<Option<?>, String> changes = new LinkedHashMap<>();
    for (Option<?> option : values.options.all()) {
      Setting given = values.given.get(option);
      if (given != null
          && differ(option, values.lines, settled)
          && differ(option, values.lines, values.given)) {
        changes.put(option, given.place());
      }
    }
    return changes;
  }

  /// The next state of this file, with the values of a [#read].
  public ConfigFile with(OptionValues next) {
    Map<Option<?>, Setting> lines = new HashMap<>(settled);
    next.lines.forEach(
        (option, line) -> {
          if (!differ(option, next.lines, next.given)) {
            lines.put(option, line);
          }
        });
    return new ConfigFile(next, lines, path);
  }

  private static boolean differ(
      Option<?> option, Map<Option<?>, Setting> one, Map<Option<?>, Setting> other) {
    return !parts(option, one.get(option)).equals(parts(option, other.get(option)));
  }

  /// Compares texts, so that a bad value counts as a change too.
  private static List<String> parts(Option<?> option, @Nullable Setting setting) {
    if (setting == null) {
      return List.of();
    }
    if (!option.type().isList()) {
      return List.of(setting.text());
    }
    List<String> parts =
        Arrays.stream(setting.text().split(",", -1)).map(TypedText::clean).toList();
    // The position says which of these files belong together.
    boolean isOrdered =
        List.<Option<?>>of(EndpointOptions.CA, EndpointOptions.CERT, EndpointOptions.KEY)
            .contains(option);
    return isOrdered ? parts : parts.stream().sorted().toList();
  }
}
