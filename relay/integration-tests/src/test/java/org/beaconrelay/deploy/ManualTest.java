package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The rules for all pages.
final class ManualTest {
  private final Manual manual = new Manual(Release.PROJECT);

  @Test
  void eachLinkLeadsToAFileAndItsHeading() throws IOException {
    assertThat(manual.brokenLinks(manual.pages())).isEmpty();
  }

  @Test
  void theReadmeListsEachPage() throws IOException {
    assertThat(manual.text(Path.of("README.md")))
        .contains(
            manual.pages().stream()
                .map(Path::toString)
                .filter(page -> page.matches("docs/[^/]+"))
                .map("](%s)"::formatted)
                .toList());
  }

  @Test
  void onlyThePageOnUpgradesNamesReleasedCommits() throws IOException {
    List<String> commits;
    try (Stream<Path> files =
        Files.list(Release.PROJECT.resolve("relay/integration-tests/src/test/stored"))) {
      commits =
          files
              .filter(Files::isDirectory)
              .map(folder -> folder.getFileName().toString().split("-", 2)[1].substring(0, 7))
              .toList();
    }

    assertThat(pagesWith(String.join("|", commits))).isSubsetOf("docs/upgrade.md");
  }

  @Test
  void examplesInstallTheVersionOfTheProject() throws IOException {
    String chart = manual.text(Path.of("deploy/charts/beacon-relay/Chart.yaml"));
    String version = Pattern.quote(Yaml.read(chart).get("version").getAsString());
    String example = "(beacon(-relay)?[-_:]|<version>)";

    assertThat(pagesWith(example + version)).isNotEmpty();
    assertThat(pagesWith(example + "(?!" + version + ")\\d+\\.\\d+\\.\\d+")).isEmpty();
  }

  @Test
  void theGuideForHostsCutsNoText() throws IOException {
    String guide = manual.text(Path.of("docs/production.md"));
    assertThat(guide.substring(0, guide.indexOf("## On Kubernetes")))
        .doesNotContainPattern("\\b(openssl|cut|sed|cron)\\b");
  }

  /// With an empty variable in its filter, such a command ends every connection of the host.
  @Test
  void showsNoCommandThatDestroysSockets() throws IOException {
    assertThat(pagesWith("\\bss .*(-[a-zA-Z]*K|--kill)")).isEmpty();
  }

  private List<String> pagesWith(String pattern) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path page : manual.pages()) {
      if (Pattern.compile(pattern).matcher(manual.text(page)).find()) {
        found.add(page.toString());
      }
    }
    return found;
  }
}
