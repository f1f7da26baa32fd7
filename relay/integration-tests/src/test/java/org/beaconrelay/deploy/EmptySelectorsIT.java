package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Kubernetes takes a missing part of a NetworkPolicy as no limit. YAML reads a key whose entries
/// are commented out as null.
final class EmptySelectorsIT {
  private static final String BROKER = "operator: {broker: {invitation: a, listeners: [{port: 1}]";

  private record Values(Chart chart, String text) {
    /// Not by [Yaml], which drops null.
    Manifests render() throws IOException {
      JsonObject values = JsonParser.parseString("{" + text + "}").getAsJsonObject();
      return chart.render(values);
    }
  }

  private static List<Values> inBothCharts(String values) {
    return List.of(
        new Values(Chart.ENDPOINT, BROKER + "}}, " + values), new Values(Chart.RELAY, values));
  }

  private static List<Values> withPeer(String peer) {
    List<Values> ingress =
        inBothCharts("networkPolicy: {extraIngress: [{from: [%s]}]}".formatted(peer));
    return List.of(
        new Values(Chart.ENDPOINT, BROKER + ", clients: [%s]}}".formatted(peer)),
        ingress.getFirst(),
        ingress.getLast(),
        new Values(Chart.RELAY, "networkPolicy: {extraEgress: [{to: [%s]}]}".formatted(peer)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{namespaceSelector: {matchLabels: {a: b}}, podSelector: null} | [0].podSelector",
        "{namespaceSelector: null, podSelector: {}} | [0].namespaceSelector",
        "{podSelector: {matchLabels: {}}} | .podSelector.matchLabels",
        "{podSelector: {matchLabels: {a: null}}} | .matchLabels.a",
        "{podSelector: {matchLabels: null, matchExpressions: [{key: a, operator: Exists}]}}"
            + " | .matchLabels",
        "{podSelector: {matchLabels: {a: b}, matchExpressions: []}} | .matchExpressions",
        "{ipBlock: {cidr: '10.0.0.0/8', except: null}} | .ipBlock.except",
        "{} | [0]"
      })
  void refusesAPeerWithAnEmptyPart(String peer, String part) {
    for (Values values : withPeer(peer)) {
      assertThatThrownBy(values::render, values.text).hasMessageContaining(part + " is empty");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "networkPolicy: {extraIngress: [{ports: [{protocol: TCP, port: null}]}]} | .port is empty",
        "networkPolicy: {extraIngress: [{ports: [null]}]} | .ports[0] is empty",
        "monitoring: {namespace: null} | monitoring.namespace is empty"
      })
  void refusesAnEmptyPortOrNamespace(String text, String problem) {
    for (Values values : inBothCharts(text)) {
      assertThatThrownBy(values::render, values.text).hasMessageContaining(problem);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{podSelector: {app: shop}} | .podSelector has the unknown key app",
        "{namespaceSelector: {matchLabels: {a: b}, c: d}} | .namespaceSelector has the unknown key"
            + " c",
        "{namespaceSelector: {}, podselector: {matchLabels: {a: b}}} | [0] has the unknown key"
            + " podselector"
      })
  void refusesAKeyThatKubernetesWouldDrop(String peer, String problem) {
    for (Values values : withPeer(peer)) {
      assertThatThrownBy(values::render, values.text).hasMessageContaining(problem);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{namespaceSelector: {}, podSelector: {}}",
        "{podSelector: {matchLabels: {a: ''}, matchExpressions: [{key: b, operator: Exists, values:"
            + " []}]}}"
      })
  void acceptsWhatIsEmptyOnPurpose(String peer) throws IOException {
    for (Values values : withPeer(peer)) {
      assertThat(values.render().of("NetworkPolicy")).hasSize(1);
    }
  }
}
