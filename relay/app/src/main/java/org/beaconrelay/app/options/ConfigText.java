package org.beaconrelay.app.options;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.TextEncoding;

/// The loader of the file of `--config`.
final class ConfigText {
  /// An invitation, or a URL with a password. The same options can also name a file or a host.
  private static final Pattern SECRET = Pattern.compile("beacon(join)?1_|\\A[^:]*+:(?s:.*)@");

  /// Enough for 150,000 lines of `deny-from`.
  static final int MAX_BYTES = 4 << 20;

  private ConfigText() {}

  /// A copy of the values, with the lines that their file has now.
  static OptionValues addTo(OptionValues values, Problems problems) {
    Setting config = values.given.get(OptionSet.CONFIG);
    Path path =
        config == null
            ? null
            : new Findings(values, problems).parse(OptionSet.CONFIG, config.text());
    if (path == null) {
      return values;
    }
    OptionValues all = values.withFile(path, read(path, problems), problems);
    for (Option<?> option : all.options.all()) {
      Setting line = all.lines.get(option);
      if (line != null && option.type().isSecret() && SECRET.matcher(line.text()).find()) {
        CertificateFiles.warnIfReadableByOthers(
            problems::warn, "value of %s in".formatted(option.key()), path);
      }
    }
    return all;
  }

  /// @return an empty text if there is a problem
  private static String read(Path path, Problems problems) {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        problems.add(
            "file " + path, "is larger than %d MiB: shorten it".formatted(MAX_BYTES >> 20));
        return "";
      }
      String text = TextEncoding.decode(bytes);
      int unknown = text.indexOf(TextEncoding.UNKNOWN);
      if (unknown < 0) {
        return text;
      }
      long line = text.substring(0, unknown).lines().count();
      problems.add(
          "file %s line %d".formatted(path, Math.max(1, line)),
          "is not UTF-8 text: save the file as UTF-8");
    } catch (IOException e) {
      problems.add("file " + path, "cannot be read: " + IoProblems.text(e));
    }
    return "";
  }
}
