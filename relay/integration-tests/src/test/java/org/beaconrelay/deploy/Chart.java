package org.beaconrelay.deploy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.testing.MarkdownPage;

/// A Helm chart of this project, used through a real helm.
record Chart(Path folder) {
  static final Chart RELAY = new Chart(Release.PROJECT.resolve("deploy/charts/beacon-relay"));
  static final Chart ENDPOINT = new Chart(Release.PROJECT.resolve("deploy/charts/beacon-endpoint"));

  /// The release is `beacon` in the namespace `relays`.
  ///
  /// @throws IllegalStateException with helm's message if it rejects the values
  Manifests render(JsonObject values) throws IOException {
    Path file = Files.createTempFile("values", ".yaml");
    try {
      Files.writeString(file, values.toString());
      String rendered =
          new Helm(folder)
              .template()
              .withName("beacon")
              .withNamespace("relays")
              .withKubeVersion("1.33.0")
              .withValuesFile(file)
              .call();
      return Manifests.parse(Objects.requireNonNullElse(rendered, "")); // null if it is empty
    } finally {
      Files.delete(file);
    }
  }

  /// The notes that helm prints after an installation with these values.
  String notes(JsonObject values) throws IOException {
    Path file = Files.createTempFile("values", ".yaml");
    try {
      Files.writeString(file, values.toString());
      return new Helm(folder)
          .install()
          .withName("beacon")
          .withKubeVersion("1.33.0")
          .clientOnly()
          .dryRun()
          .withValuesFile(file)
          .call()
          .getOutput();
    } finally {
      Files.delete(file);
    }
  }

  /// Also renders the pod of `helm test`. helm-java leaves out hooks, so in a copy of the chart its
  /// annotation is `hook` instead of `helm.sh/hook`.
  Manifests renderWithTest(JsonObject values, Path temporary) throws IOException {
    Path copy = copyTo(temporary);
    Path test = copy.resolve("templates/tests/check.yaml");
    Files.writeString(test, Files.readString(test).replace("\"helm.sh/hook\"", "\"hook\""));
    return new Chart(copy).render(values);
  }

  /// A copy with other versions, as Flux or `helm package` makes one.
  Chart withVersions(String version, String appVersion, Path temporary) throws IOException {
    Path copy = copyTo(temporary);
    Path file = copy.resolve("Chart.yaml");
    JsonObject metadata = Yaml.read(Files.readString(file));
    metadata.addProperty("version", version);
    metadata.addProperty("appVersion", appVersion);
    Files.writeString(file, metadata.toString());
    return new Chart(copy);
  }

  private Path copyTo(Path temporary) throws IOException {
    Path copy = temporary.resolve(folder.getFileName());
    try (Stream<Path> files = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(file, copy.resolve(folder.relativize(file)));
      }
    }
    return copy;
  }

  /// Lints a copy that has these values as its defaults, because helm-java lints no others.
  LintResult lint(JsonObject values, Path temporary) throws IOException {
    Path copy = copyTo(temporary);
    Path defaults = copy.resolve("values.yaml");
    JsonObject merged = Yaml.read(Files.readString(defaults));
    merge(merged, values);
    Files.writeString(defaults, merged.toString());
    return new Helm(copy).lint().strict().call();
  }

  private static void merge(JsonObject target, JsonObject source) {
    for (Map.Entry<String, JsonElement> entry : source.entrySet()) {
      if (entry.getValue() instanceof JsonObject inner
          && target.get(entry.getKey()) instanceof JsonObject existing) {
        merge(existing, inner);
      } else {
        target.add(entry.getKey(), entry.getValue());
      }
    }
  }

  /// The sets of values that the tests use, by name.
  List<String> names() throws IOException {
    return List.copyOf(examples().keySet());
  }

  JsonObject example(String name) throws IOException {
    return examples().getAsJsonObject(name);
  }

  private JsonObject examples() throws IOException {
    return Yaml.read(
        Files.readString(Path.of("src/test/resources/" + folder.getFileName() + ".yaml")));
  }

  /// The blocks of values in its README that begin with this key.
  List<JsonObject> valuesOfReadme(String key) throws IOException {
    return MarkdownPage.of(folder.resolve("README.md").toString()).code("yaml").stream()
        .filter(block -> block.startsWith(key + ":"))
        .map(Yaml::read)
        .toList();
  }
}
