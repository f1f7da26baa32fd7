package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The stored lists of the classes in the class-data archives.
final class ClassListTest {
  /// A class that was renamed is loaded from its jar instead, which slows down the start unnoticed.
  @ParameterizedTest
  @ValueSource(strings = {"relay.classes", "beacon.classes"})
  void listsOnlyExistingClasses(String list) throws IOException {
    List<String> own =
        Files.readAllLines(Path.of("../../native-config", list)).stream()
            .filter(line -> line.startsWith("org/beaconrelay/"))
            .toList();
    assertThat(own).hasSizeGreaterThan(100);
    assertThat(own)
        .as("the classes exist; otherwise run native-config/list-classes")
        .allSatisfy(name -> Class.forName(name.replace('/', '.'), false, loader()));
  }

  private static ClassLoader loader() {
    return ClassListTest.class.getClassLoader();
  }
}
