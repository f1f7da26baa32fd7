package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ManifestCheckTest {
  private static final String DEPLOYMENT =
      "{apiVersion: apps/v1, kind: Deployment, spec: {%s, selector: {matchLabels: {a: b}},"
          + " template: {spec: {containers: [{name: a, %s}]}}}}";
  private static final String CERTIFICATE =
      "{apiVersion: cert-manager.io/v1, kind: Certificate, spec: {%s}}";

  @Test
  void acceptsValidManifests() {
    assertThat(fault(DEPLOYMENT.formatted("replicas: 3", "image: b"))).isNull();
    assertThat(fault(CERTIFICATE.formatted("dnsNames: [a]"))).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "replicas: three  | image: b",
        "replicas: '3'    | image: b",
        "replicas: 3.5    | image: b",
        "replicsa: 3      | image: b",
        "replicas: 3      | imgae: b",
        "replicas: 3      | image: 5",
        "replicas: 3      | args: relay",
        "replicas: 3      | env: [{name: a, value: 5}]",
        "replicas: 3      | env: [{value: a}]",
        "replicas: 3      | resources: {limits: {memory: lots}}",
        "replicas: 3      | livenessProbe: {httpGet: {path: /}}"
      })
  void findsUnknownFieldsAndWrongTypes(String spec, String container) {
    assertThat(fault(DEPLOYMENT.formatted(spec, container))).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"dnsName: [a]", "dnsNames: a", "privateKey: {size: large}", "commonName: 1"})
  void checksCustomResourcesToo(String spec) {
    assertThat(fault(CERTIFICATE.formatted(spec))).isNotNull();
  }

  private static @Nullable String fault(String manifest) {
    return ManifestCheck.fault(Yaml.read(manifest));
  }
}
