package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The packages and classes that the options for Java's compilers name. Java ignores a rule that
/// matches nothing, as after a move of classes.
final class CompilerRulesTest {
  private static final Pattern NAME = Pattern.compile("CompileCommand=\\w+,([\\w.]+)\\*?::");

  @ParameterizedTest
  @ValueSource(strings = {"jvm.options", "relay.options", "endpoint.options"})
  void eachRuleMatchesAClassOfTheStart(String options) throws IOException {
    Path config = ProjectFiles.root().resolve("native-config");
    List<String> classes = new ArrayList<>(Files.readAllLines(config.resolve("relay.classes")));
    classes.addAll(Files.readAllLines(config.resolve("beacon.classes")));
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
