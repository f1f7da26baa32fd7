package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each published figure has a result of `perf/measure`, from a commit of this version.
@Needs("git")
final class PublishedFiguresIT {
  private static final String RESULTS = "perf/results";
  private static final String CALIBRATIONS =
      "perf/src/main/resources/org/beaconrelay/perf/plan/published";

  /// The heading of a result, or the fact in a calibration.
  private static final Pattern COMMIT =
      Pattern.compile("(?m)^(?:commit +| *\"commit\" : \")([^\"\n]+)");

  private static final Pattern VERSION = Pattern.compile("<version>([^<]+)");

  private final Manual manual = new Manual(Release.PROJECT);

  static List<Path> resultsAndCalibrations() throws IOException {
    return Stream.concat(files(RESULTS, ".txt").stream(), files(CALIBRATIONS, ".json").stream())
        .toList();
  }

  /// In the third tier, because a new version is measured only before its release.
  @ParameterizedTest
  @Tag("system")
  @MethodSource("resultsAndCalibrations")
  void isFromACleanCommitOfThisVersion(Path file) throws Exception {
    String commit = first(COMMIT, manual.text(file));
    assertThat(commit).as("a commit without changes").matches("[0-9a-f]{7,40}");

    Run pom = Run.of(Release.PROJECT, "git", "show", commit + ":pom.xml");

    assertThat(pom.exitCode()).as(pom.output()).isZero();
    assertThat(first(VERSION, pom.output()))
        .as("the version of %s; run perf/measure", commit)
        .isEqualTo(first(VERSION, manual.text(Path.of("pom.xml"))));
  }

  @Test
  void eachSectionOfMeasurementsLinksAResult() throws IOException {
    String page = manual.prose(Path.of("docs/measurements.md"));

    assertThat(Stream.of(page.split("(?m)^## ")).skip(1))
        .isNotEmpty()
        .allSatisfy(section -> assertThat(section).containsPattern(RESULTS + "/[\\w-]+\\.txt\\)"));
  }

  /// A result that no page links would stay when its figures are gone.
  @Test
  void eachResultIsLinked() throws IOException {
    StringBuilder pages = new StringBuilder();
    for (Path page : manual.pages()) {
      pages.append(manual.prose(page));
    }

    assertThat(files(RESULTS, ".txt")).allMatch(file -> pages.indexOf(file + ")") >= 0);
  }

  /// @return paths below the project
  private static List<Path> files(String folder, String ending) throws IOException {
    try (Stream<Path> files = Files.list(Release.PROJECT.resolve(folder))) {
      return files
          .filter(file -> file.toString().endsWith(ending))
          .map(Release.PROJECT::relativize)
          .sorted()
          .toList();
    }
  }

  private static String first(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).findFirst().orElse("none");
  }
}
