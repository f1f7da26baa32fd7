package org.beaconrelay.deploy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/// The objects that a chart creates in a cluster.
record Manifests(List<JsonObject> all) {
  static Manifests parse(String yaml) {
    return new Manifests(Yaml.readAll(yaml));
  }

  /// All of one kind, such as `Secret`.
  List<JsonObject> of(String kind) {
    return all.stream().filter(one -> one.get("kind").getAsString().equals(kind)).toList();
  }

  /// The only one of its kind.
  JsonObject the(String kind) {
    List<JsonObject> found = of(kind);
    if (found.size() != 1) {
      throw new AssertionError("%d manifests of the kind %s".formatted(found.size(), kind));
    }
    return found.getFirst();
  }

  /// The pod of the Deployment as a manifest of its own, which `podman kube play` runs. Add the
  /// secrets and config maps that it mounts: [#of].
  JsonObject pod() {
    JsonObject deployment = the("Deployment");
    JsonObject template = at(deployment, "spec", "template");
    JsonObject metadata = template.getAsJsonObject("metadata").deepCopy();
    metadata.add("name", deployment.getAsJsonObject("metadata").get("name"));
    JsonObject pod = new JsonObject();
    pod.addProperty("apiVersion", "v1");
    pod.addProperty("kind", "Pod");
    pod.add("metadata", metadata);
    pod.add("spec", template.get("spec"));
    return pod;
  }

  /// The only container.
  JsonObject container() {
    return at(pod(), "spec").getAsJsonArray("containers").get(0).getAsJsonObject();
  }

  /// The environment variables of the container, without those of [#secretEnvironment].
  SequencedMap<String, String> environment() {
    SequencedMap<String, String> variables = new TreeMap<>();
    for (JsonElement variable : container().getAsJsonArray("env")) {
      JsonObject entry = variable.getAsJsonObject();
      if (!entry.has("valueFrom")) {
        variables.put(entry.get("name").getAsString(), entry.get("value").getAsString());
      }
    }
    return variables;
  }

  /// The environment variables whose values are in a secret, as `SECRET/KEY`.
  Map<String, String> secretEnvironment() {
    Map<String, String> variables = new TreeMap<>();
    for (JsonElement variable : container().getAsJsonArray("env")) {
      JsonObject entry = variable.getAsJsonObject();
      if (entry.has("valueFrom")) {
        JsonObject source = at(entry, "valueFrom", "secretKeyRef");
        variables.put(
            entry.get("name").getAsString(),
            source.get("name").getAsString() + "/" + source.get("key").getAsString());
      }
    }
    return variables;
  }

  /// The ports of the container by name.
  Map<String, Integer> ports() {
    Map<String, Integer> ports = new TreeMap<>();
    for (JsonElement port : container().getAsJsonArray("ports")) {
      JsonObject entry = port.getAsJsonObject();
      ports.put(entry.get("name").getAsString(), entry.get("containerPort").getAsInt());
    }
    return ports;
  }

  /// An object inside another one.
  static JsonObject at(JsonObject start, String... keys) {
    JsonObject found = start;
    for (String key : keys) {
      found = found.getAsJsonObject(key);
    }
    return found;
  }

  /// An array of texts.
  static List<String> texts(JsonObject object, String key) {
    List<String> texts = new ArrayList<>();
    object.getAsJsonArray(key).forEach(text -> texts.add(text.getAsString()));
    return texts;
  }
}
