package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChartVersionTest {
  /// The chart's version is also the default tag of the image.
  @ParameterizedTest
  @ValueSource(strings = {"beacon-relay", "beacon-endpoint"})
  void chartsHaveTheVersionOfTheProject(String name) throws IOException {
    JsonObject chart =
        Yaml.read(
            Files.readString(Release.PROJECT.resolve("deploy/charts/" + name + "/Chart.yaml")));
    String version = chart.get("version").getAsString();
    assertThat(Files.readString(Release.PROJECT.resolve("pom.xml")))
        .contains("<version>" + version + "</version>");
    assertThat(chart.get("appVersion").getAsString()).isEqualTo(version);
  }

  @Test
  void theExampleForComposeHasTheSameImage() throws IOException {
    JsonObject chart = Yaml.read(Files.readString(Chart.RELAY.folder().resolve("Chart.yaml")));
    assertThat(Release.PROJECT.resolve("deploy/compose.yaml"))
        .content()
        .contains("image: localhost/beacon:" + chart.get("appVersion").getAsString());
  }
}
