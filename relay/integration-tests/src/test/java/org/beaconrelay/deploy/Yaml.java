package org.beaconrelay.deploy;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/// Reads YAML as helm and kubectl do: `off` is a boolean, and `0440` an octal number.
final class Yaml {
  private Yaml() {}

  /// Reads the only document of a text.
  static JsonObject read(String text) {
    return readAll(text).getFirst();
  }

  /// Reads all documents, without the empty ones.
  static List<JsonObject> readAll(String text) {
    List<JsonObject> documents = new ArrayList<>();
    Gson gson = new Gson();
    for (Object document :
        new org.yaml.snakeyaml.Yaml(new SafeConstructor(new LoaderOptions())).loadAll(text)) {
      JsonElement json = gson.toJsonTree(document);
      if (json.isJsonObject()) {
        documents.add(json.getAsJsonObject());
      }
    }
    return documents;
  }
}
