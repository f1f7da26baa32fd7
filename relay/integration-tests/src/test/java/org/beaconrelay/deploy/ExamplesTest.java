package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The examples in the documents.
final class ExamplesTest {
  /// By default these servers publish the current folder, where the examples keep private keys.
  @Test
  void webServersHaveAFolderOfTheirOwn() throws Exception {
    String search =
        """
        grep -rE -e '-m (http.server|jdk.httpserver)|jwebserver' README.md docs deploy \
          --exclude-dir=src --exclude-dir=target
        """;
    assertThat(Run.of(Release.PROJECT, "sh", "-c", search).output().lines())
        .isNotEmpty()
        .allMatch(line -> line.matches(".* --directory (\\w+|\"\\$\\(mktemp -d\\)\")( .*)?"));
  }
}
