package org.beaconrelay.deploy;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.JSON;
import io.kubernetes.client.openapi.models.V1Pod;
import java.util.Map;
import org.beaconrelay.deploy.CustomResource.Certificate;
import org.beaconrelay.deploy.CustomResource.Issuer;
import org.beaconrelay.deploy.CustomResource.PodMonitor;
import org.beaconrelay.deploy.CustomResource.PrometheusRule;
import org.jspecify.annotations.Nullable;

/// Checks a manifest strictly: unknown fields, missing fields and wrong types are faults.
/// Kubernetes ignores the first and rejects the others.
final class ManifestCheck {
  private static final Map<String, Class<? extends CustomResource>> CUSTOM =
      Map.of(
          "cert-manager.io/v1 Certificate", Certificate.class,
          "cert-manager.io/v1 Issuer", Issuer.class,
          "monitoring.coreos.com/v1 PodMonitor", PodMonitor.class,
          "monitoring.coreos.com/v1 PrometheusRule", PrometheusRule.class);

  private ManifestCheck() {}

  /// Reads the manifest into the class of its kind, and writes it again: whatever differs then is
  /// not in the definition, or of another type.
  ///
  /// @return null if there is no fault
  static @Nullable String fault(JsonObject manifest) {
    Gson gson = JSON.getGson();
    try {
      String written = gson.toJson(gson.fromJson(manifest, typeOf(manifest)));
      JsonElement read = withoutEmpty(JsonParser.parseString(written));
      JsonElement given = withoutEmpty(manifest);
      return read.equals(given) ? null : "%s was understood as %s".formatted(given, read);
    } catch (RuntimeException | ClassNotFoundException e) {
      return e.toString();
    }
  }

  /// A copy without the empty lists and objects, which the classes add.
  private static JsonElement withoutEmpty(JsonElement element) {
    if (element instanceof JsonObject object) {
      JsonObject copy = new JsonObject();
      object.asMap().forEach((key, value) -> copy.add(key, withoutEmpty(value)));
      copy.asMap().values().removeIf(ManifestCheck::isEmpty);
      return copy;
    }
    if (element instanceof JsonArray array) {
      JsonArray copy = new JsonArray();
      array.forEach(value -> copy.add(withoutEmpty(value)));
      return copy;
    }
    return element;
  }

  private static boolean isEmpty(JsonElement element) {
    return (element instanceof JsonObject object && object.isEmpty())
        || (element instanceof JsonArray array && array.isEmpty());
  }

  private static Class<?> typeOf(JsonObject manifest) throws ClassNotFoundException {
    String version = manifest.get("apiVersion").getAsString();
    String kind = manifest.get("kind").getAsString();
    Class<?> custom = CUSTOM.get(version + " " + kind);
    return custom == null ? Class.forName(V1Pod.class.getPackageName() + ".V1" + kind) : custom;
  }
}
