package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The packages and classes that the options for Java's compilers name. Java ignores a rule that
/// matches nothing, as after a move of classes.
final class CompilerRulesTest {
  private static final Pattern NAME = Pattern.compile("CompileCommand=\\w+,([\\w.]+)\\*?::");

  @ParameterizedTest
  @CsvSource({
    "jvm.options, relay.classes",
    "relay.options, relay.classes",
    "endpoint.options, beacon.classes"
  })
  void eachRuleMatchesAClassOfTheStart(String options, String classList) throws IOException {
    Path config = ProjectFiles.root().resolve("native-config");
    List<String> classes = Files.readAllLines(config.resolve(classList));
    List<String> names =
        NAME.matcher(Files.readString(config.resolve(options)))
            .results()
            .map(found -> found.group(1).replace('.', '/'))
            .toList();

    assertThat(names)
        .isNotEmpty()
        .allMatch(name -> classes.stream().anyMatch(line -> line.startsWith(name)));
  }
}
