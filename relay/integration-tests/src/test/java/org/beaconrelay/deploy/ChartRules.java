package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// The rules that both charts must follow with each set of values.
final class ChartRules {
  private ChartRules() {}

  /// Lints and renders the chart, and checks each manifest and the configuration.
  static void check(Chart chart, String example, Path folder)
      throws IOException, InterruptedException {
    JsonObject values = chart.example(example);
    assertThat(chart.lint(values, folder).getMessages())
        .containsExactly("[INFO] Chart.yaml: icon is recommended");
    Manifests manifests = chart.render(values);
    assertThat(manifests.all()).allSatisfy(one -> assertThat(ManifestCheck.fault(one)).isNull());
    // A service mesh has to guess the protocol of other ports, and can break it.
    assertThat(manifests.of("Service"))
        .flatExtracting(service -> Manifests.at(service, "spec").getAsJsonArray("ports").asList())
        .allSatisfy(port -> assertThat(port.toString()).contains("\"appProtocol\":\"tcp\""));
    if (!manifests.all().isEmpty()) {
      checkPod(manifests);
      ConfigCheck config = ConfigCheck.run(manifests, folder.resolve("etc"));
      assertThat(config.lines()).singleElement(STRING).startsWith("config ");
      assertThat(config.exitCode()).isZero();
    }
  }

  /// The values that most charts have, in the set `like-other-charts`.
  static void checkCommonValues(Chart chart) throws IOException {
    Manifests manifests = chart.render(chart.example("like-other-charts"));
    JsonObject metadata = Manifests.at(manifests.pod(), "metadata");
    assertThat(Manifests.at(metadata, "annotations").toString())
        .isEqualTo("{\"sidecar.istio.io/inject\":\"false\"}");
    // A label that selects the pods stays as it is.
    assertThat(Manifests.at(metadata, "labels").toString())
        .contains("\"team\":\"db\"", "\"app.kubernetes.io/instance\":\"beacon\"");
    JsonObject spec = Manifests.at(manifests.pod(), "spec");
    assertThat(spec.get("priorityClassName")).hasToString("\"system-cluster-critical\"");
    assertThat(Manifests.at(spec, "affinity").keySet()).contains("nodeAffinity");
    assertThat(spec.get("serviceAccountName"))
        .isEqualTo(Manifests.at(manifests.the("ServiceAccount"), "metadata").get("name"));
    assertThat(Manifests.at(manifests.the("ServiceAccount"), "metadata", "annotations").toString())
        .isEqualTo("{\"example.com/role\":\"beacon\"}");
    assertThat(manifests.environment()).containsEntry("TZ", "Europe/Berlin");
    assertThat(Manifests.at(manifests.of("Service").getLast(), "spec").get("ipFamilyPolicy"))
        .hasToString("\"PreferDualStack\"");
  }

  /// The profile `restricted` of the pod security standards, a read-only root, probes that reach
  /// the admin port, and time to drain.
  private static void checkPod(Manifests manifests) {
    JsonObject spec = Manifests.at(manifests.pod(), "spec");
    JsonObject container = manifests.container();
    assertThat(spec.keySet()).doesNotContain("hostNetwork", "hostPID", "hostIPC");
    assertThat(Manifests.at(spec, "securityContext").get("runAsNonRoot").getAsBoolean()).isTrue();
    assertThat(Manifests.at(spec, "securityContext", "seccompProfile"))
        .hasToString("{\"type\":\"RuntimeDefault\"}");
    assertThat(Manifests.at(container, "securityContext"))
        .isEqualTo(
            Yaml.read(
                "{allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities:"
                    + " {drop: [ALL]}}"));

    Map<String, Integer> ports = manifests.ports();
    String admin = manifests.environment().getOrDefault("BEACON_ADMIN", "");
    assertThat(admin).endsWith(":" + ports.get("admin"));
    Map.of("startupProbe", "/livez", "livenessProbe", "/livez", "readinessProbe", "/readyz")
        .forEach(
            (probe, path) -> {
              if (admin.startsWith("127.0.0.1:")) {
                assertThat(Manifests.texts(Manifests.at(container, probe, "exec"), "command"))
                    .containsExactly("/usr/lib/beacon/bin/probe", "" + ports.get("admin"), path);
              } else {
                assertThat(Manifests.at(container, probe, "httpGet"))
                    .isEqualTo(Yaml.read("{path: %s, port: admin}".formatted(path)));
              }
            });

    int pauseSeconds =
        Manifests.at(container, "lifecycle", "preStop", "sleep").get("seconds").getAsInt();
    String drain = manifests.environment().getOrDefault("BEACON_DRAIN_TIMEOUT", "");
    assertThat(spec.get("terminationGracePeriodSeconds").getAsInt())
        .isGreaterThan(pauseSeconds + Integer.parseInt(drain.replace("s", "")) + 5);
  }

  /// Adds the README's rules for a mesh to some values, and then turns the policy off.
  ///
  /// @return the policy with those rules
  static JsonObject checkMesh(Chart chart, JsonObject values) throws IOException {
    values.add(
        "networkPolicy", chart.valuesOfReadme("networkPolicy").getFirst().get("networkPolicy"));
    JsonObject policy = chart.render(values).the("NetworkPolicy");
    assertThat(ManifestCheck.fault(policy)).isNull();
    assertThat(Manifests.at(policy, "spec").get("ingress").toString()).contains("{\"port\":15008}");

    values.add("networkPolicy", Yaml.read("{enabled: false}"));
    assertThat(chart.render(values).of("NetworkPolicy")).isEmpty();
    return Manifests.at(policy, "spec");
  }
}
