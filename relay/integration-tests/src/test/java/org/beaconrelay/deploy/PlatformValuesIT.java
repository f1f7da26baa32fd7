package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.deploy.Manifests.at;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The values that platform teams set for every chart.
@Tag("slow")
@ParameterizedClass
@ValueSource(
    strings = {
      "{}",
      "{bridge: {beacon: {address: 'relay:443'}, services: ['store:8200']}}",
      "{operator: {broker: {invitation: secret, listeners: [{port: 8200}]}}}"
    })
final class PlatformValuesIT {
  private final JsonObject ofRole;
  private final Chart chart;

  PlatformValuesIT(String role) {
    ofRole = Yaml.read(role);
    chart = ofRole.isEmpty() ? Chart.RELAY : Chart.ENDPOINT;
  }

  private Manifests render(String yaml) throws IOException {
    JsonObject values =
        Yaml.read(yaml + "\nmonitoring: {enabled: true}\nserviceAccount: {create: true}");
    ofRole.asMap().forEach(values::add);
    Manifests manifests = chart.render(values);
    assertThat(manifests.all()).allSatisfy(one -> assertThat(ManifestCheck.fault(one)).isNull());
    return manifests;
  }

  private static List<String> names(Manifests manifests) {
    return manifests.all().stream()
        .map(one -> at(one, "metadata").get("name").getAsString())
        .toList();
  }

  private static JsonObject selector(Manifests manifests) {
    return at(manifests.the("Deployment"), "spec", "selector");
  }

  @Test
  void nameOverrideChangesNamesAndSelectorButNotTheJobOfTheAlerts() throws IOException {
    Manifests manifests = render("nameOverride: edge");
    assertThat(names(manifests)).allMatch(name -> name.startsWith("beacon-edge"));
    assertThat(at(selector(manifests), "matchLabels"))
        .isEqualTo(Yaml.read("{app.kubernetes.io/name: edge, app.kubernetes.io/instance: beacon}"));
    assertThat(manifests.the("PodMonitor").toString())
        .contains("\"replacement\":\"%s\"".formatted(chart.folder().getFileName()));
  }

  /// Flux appends the digest of a chart to its version.
  @Test
  void aVersionWithAPlusGivesValidLabelsAndAValidTag(@TempDir Path folder) throws IOException {
    Manifests manifests = chart.withVersions("1.2.3+4fda46", "1.2.3+7", folder).render(ofRole);
    assertThat(manifests.all())
        .allSatisfy(one -> assertThat(one.toString()).doesNotContain("1.2.3+"));
    assertThat(at(manifests.pod(), "metadata", "labels").toString())
        .contains("\"%s-1.2.3_4fda46\"".formatted(chart.folder().getFileName()), "\"1.2.3_7\"");
    assertThat(manifests.container().get("image").getAsString()).endsWith(":1.2.3_7");
  }

  @Test
  void aLongVersionIsCutToAValidLabel(@TempDir Path folder) throws IOException {
    String version = "1.2.3+" + "ab.".repeat(30) + "c"; // a cut can end with a dot
    Manifests manifests = chart.withVersions(version, version, folder).render(ofRole);
    assertThat(at(manifests.pod(), "metadata", "labels").asMap().values())
        .allMatch(label -> label.getAsString().matches("[\\w.-]{0,62}\\p{Alnum}"));
  }

  @Test
  void fullnameOverrideChangesOnlyNames() throws IOException {
    Manifests manifests = render("fullnameOverride: edge");
    assertThat(names(manifests)).contains("edge").allMatch(name -> name.startsWith("edge"));
    assertThat(selector(manifests)).isEqualTo(selector(render("")));
  }

  @Test
  void commonLabelsAreEverywhereButInSelectors() throws IOException {
    Manifests manifests =
        render(
            """
            commonLabels: {team: '7', tier: all, app.kubernetes.io/instance: other}
            podLabels: {tier: pod}\
            """);
    assertThat(manifests.all())
        .allSatisfy(
            one ->
                assertThat(at(one, "metadata", "labels").asMap())
                    .containsAllEntriesOf(
                        Yaml.read("{team: '7', tier: all, app.kubernetes.io/instance: beacon}")
                            .asMap()));
    assertThat(at(manifests.pod(), "metadata", "labels").asMap())
        .containsAllEntriesOf(
            Yaml.read("{team: '7', tier: pod, app.kubernetes.io/instance: beacon}").asMap());
    assertThat(selector(manifests)).isEqualTo(selector(render("")));
  }

  @Test
  void theImageHasItsPullPolicy() throws IOException {
    assertThat(
            render("image: {pullPolicy: Never}").container().get("imagePullPolicy").getAsString())
        .isEqualTo("Never");
  }

  @Test
  void securityContextsAreMergedIntoTheDefaults() throws IOException {
    Manifests manifests =
        render(
            """
            podSecurityContext: {runAsUser: 1000650000, fsGroup: 0, sysctls: [{name: a, value: '1'}]}
            sysctls: {b: '2'}
            securityContext: {enabled: true, readOnlyRootFilesystem: false, capabilities: {add: [KILL]}}\
            """);
    assertThat(at(manifests.pod(), "spec", "securityContext"))
        .isEqualTo(
            Yaml.read(
                """
                {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}, runAsUser: 1000650000,
                 fsGroup: 0, sysctls: [{name: a, value: '1'}, {name: b, value: '2'}]}\
                """));
    assertThat(at(manifests.container(), "securityContext"))
        .isEqualTo(
            Yaml.read(
                """
                {allowPrivilegeEscalation: false, readOnlyRootFilesystem: false,
                 capabilities: {drop: [ALL], add: [KILL]}}\
                """));
  }

  @Test
  void droppingOneCapabilityStillDropsAll() throws IOException {
    Manifests manifests = render("securityContext: {capabilities: {drop: [NET_RAW]}}");
    assertThat(at(manifests.container(), "securityContext", "capabilities"))
        .isEqualTo(Yaml.read("drop: [ALL, NET_RAW]"));
  }

  @Test
  void droppingNoCapabilityStillDropsAll() throws IOException {
    Manifests manifests = render("securityContext: {capabilities: {drop: []}}");
    assertThat(at(manifests.container(), "securityContext", "capabilities"))
        .isEqualTo(Yaml.read("drop: [ALL]"));
  }

  @Test
  void emptySecurityContextsKeepTheDefaults() throws IOException {
    JsonObject values = ofRole.deepCopy();
    values.add("podSecurityContext", JsonNull.INSTANCE);
    values.add("securityContext", JsonNull.INSTANCE);
    assertThat(at(chart.render(values).pod(), "spec"))
        .isEqualTo(at(chart.render(ofRole).pod(), "spec"));
  }

  @Test
  void defaultsOfSecurityContextsCanBeRemoved() throws IOException {
    JsonObject values = ofRole.deepCopy();
    values.add("podSecurityContext", JsonParser.parseString("{'fsGroup': null}"));
    values.add("securityContext", Yaml.read("enabled: false"));
    Manifests manifests = chart.render(values);
    assertThat(at(manifests.pod(), "spec", "securityContext").keySet())
        .containsOnly("runAsNonRoot", "seccompProfile");
    assertThat(at(manifests.container(), "securityContext").keySet()).isEmpty();
  }

  @Test
  void extraVolumesJoinThoseOfTheChart() throws IOException {
    String volume = "{name: log, emptyDir: {medium: Memory}}";
    String mount = "{name: log, mountPath: /log}";
    Manifests manifests =
        render("extraVolumes: [%s]\nextraVolumeMounts: [%s]".formatted(volume, mount));
    assertThat(at(manifests.pod(), "spec").getAsJsonArray("volumes"))
        .hasSizeGreaterThan(1)
        .contains(Yaml.read(volume));
    assertThat(manifests.container().getAsJsonArray("volumeMounts"))
        .hasSizeGreaterThan(1)
        .contains(Yaml.read(mount));
  }

  @Test
  void spreadConstraintsReplaceTheDefaultAndSelectTheOwnPods() throws IOException {
    JsonObject own = Yaml.read("{topologyKey: rack, maxSkew: 2, whenUnsatisfiable: DoNotSchedule}");
    JsonObject foreign = own.deepCopy();
    foreign.add("labelSelector", Yaml.read("matchLabels: {team: db}"));
    Manifests manifests = render("topologySpreadConstraints: " + List.of(own, foreign));
    own.add("labelSelector", selector(manifests));
    assertThat(at(manifests.pod(), "spec").getAsJsonArray("topologySpreadConstraints"))
        .containsExactly(own, foreign);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"minAvailable: 50%", "minAvailable: 0", "maxUnavailable: 0", "maxUnavailable: 2"})
  void theDisruptionBudgetHasOneBound(String bound) throws IOException {
    String budget = "{%s, unhealthyPodEvictionPolicy: IfHealthyBudget}".formatted(bound);
    JsonObject spec =
        at(render("podDisruptionBudget: " + budget).the("PodDisruptionBudget"), "spec");
    spec.remove("selector");
    assertThat(spec).isEqualTo(Yaml.read(budget));
  }

  @Test
  void theDisruptionBudgetCanBeRenamedOrLeftOut() throws IOException {
    assertThat(names(render("podDisruptionBudget: {nameOverride: own}"))).containsOnlyOnce("own");
    assertThat(render("podDisruptionBudget: {enabled: false}").of("PodDisruptionBudget")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "podDisruptionBudget: {minAvailable: 1, maxUnavailable: 1} | remove one of them",
        "securityContext: {fsGroup: 1} | move fsGroup to podSecurityContext",
        "securityContext: {capabilities: {drop: ALL}} | got string, want null or array",
        "fullnameOverride: My_Name | at '/fullnameOverride'",
        "image: {pullPolicy: always} | value must be one of",
        "extraVolumeMounts: [{name: log}] | mountPath"
      })
  void saysWhatIsWrong(String values, String problem) {
    assertThatThrownBy(() -> render(values)).hasMessageContaining(problem);
  }
}
