package org.beaconrelay.perf;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ToolPathsTest {
  @Test
  void anOutputIsNotNamedByWhatATemplateHasLeft() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ToolCommand.requireWritable(Path.of("False")))
        .withMessageContaining("put ./ in front");
    assertThatCode(() -> ToolCommand.requireWritable(Path.of("./False")))
        .doesNotThrowAnyException();
  }
}
