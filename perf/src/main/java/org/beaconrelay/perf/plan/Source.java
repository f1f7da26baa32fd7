package org.beaconrelay.perf.plan;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.text.SecretText;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;

/// A file of results that costs can come from.
///
/// @param isPublished whether it comes with Beacon, instead of from the user
record Source(String name, MeasuredRuns results, boolean isPublished) {
  /// Has one calibration for each host. `perf/measure plan` adds or replaces one.
  private static final String FOLDER = "org/beaconrelay/perf/plan/published/";

  /// Says which runs do not count.
  static Source read(Path file) throws IOException {
    MeasuredRuns results = MeasuredRuns.read(file);
    if (!results.runs().stream().allMatch(MeasuredRun::carriedAll)) {
      Progress.say(
          "%s: a run does not count, because part of its load was rejected or left out, or it has ended early."
              .formatted(file));
    }
    return new Source(file.toString(), results, false);
  }

  static List<Source> published() throws IOException {
    List<Source> sources = new ArrayList<>();
    for (String name : publishedNames()) {
      sources.add(
          new Source(name, MeasuredRuns.read(resource(FOLDER + name).openStream(), name), true));
    }
    return sources;
  }

  private static URL resource(String name) {
    return Objects.requireNonNull(Source.class.getResource("/" + name), name);
  }

  private static List<String> publishedNames() throws IOException {
    URL folder = resource(FOLDER);
    try (Stream<String> names =
        folder.openConnection() instanceof JarURLConnection jar
            ? jar.getJarFile().stream()
                .filter(entry -> entry.getName().startsWith(FOLDER))
                .map(entry -> entry.getName().substring(FOLDER.length()))
            : Files.list(Path.of(URI.create(folder.toString())))
                .map(file -> String.valueOf(file.getFileName()))) {
      return names.filter(name -> name.endsWith(".json")).sorted().toList();
    }
  }

  String printedName() {
    return Quoted.line(SecretText.hide(name));
  }

  /// The runs that have carried their whole load.
  List<MeasuredRun> runs() {
    return results.runs().stream().filter(MeasuredRun::carriedAll).toList();
  }
}
