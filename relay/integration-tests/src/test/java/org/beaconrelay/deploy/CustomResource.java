package org.beaconrelay.deploy;

import com.google.gson.annotations.SerializedName;
import io.kubernetes.client.openapi.models.V1LabelSelector;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import java.util.List;
import java.util.Map;

/// The fields of custom resources that the charts use, as in their definitions (CRDs).
interface CustomResource {
  /// `cert-manager.io/v1`
  record Certificate(String apiVersion, String kind, V1ObjectMeta metadata, CertificateSpec spec)
      implements CustomResource {}

  record CertificateSpec(
      String secretName,
      String commonName,
      List<String> dnsNames,
      Boolean isCA,
      String duration,
      String renewBefore,
      List<String> usages,
      PrivateKey privateKey,
      IssuerRef issuerRef) {}

  record PrivateKey(String algorithm, Integer size, String rotationPolicy) {}

  record IssuerRef(String group, String kind, String name) {}

  /// `cert-manager.io/v1`
  record Issuer(String apiVersion, String kind, V1ObjectMeta metadata, IssuerSpec spec)
      implements CustomResource {}

  record IssuerSpec(SelfSigned selfSigned, Authority ca) {}

  record SelfSigned() {}

  record Authority(String secretName) {}

  /// `monitoring.coreos.com/v1`
  record PodMonitor(String apiVersion, String kind, V1ObjectMeta metadata, PodMonitorSpec spec)
      implements CustomResource {}

  record PodMonitorSpec(
      String jobLabel, V1LabelSelector selector, List<MetricsEndpoint> podMetricsEndpoints) {}

  record MetricsEndpoint(String port, String path, List<Relabeling> relabelings) {}

  record Relabeling(String action, String targetLabel, String replacement) {}

  /// `monitoring.coreos.com/v1`
  record PrometheusRule(String apiVersion, String kind, V1ObjectMeta metadata, RuleSpec spec)
      implements CustomResource {}

  record RuleSpec(List<RuleGroup> groups) {}

  record RuleGroup(String name, List<Rule> rules) {}

  record Rule(
      String alert,
      String expr,
      @SerializedName("for") String duration,
      Map<String, String> labels,
      Map<String, String> annotations) {}
}
