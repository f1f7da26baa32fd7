package org.beaconrelay.app.commands.disclose;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The lists behind the links of a [Disclosure], as text. It prints each row when it has read it,
/// and also the lists and fields that only a later version knows.
final class HeldLists {
  /// The last list. It has sentences, not fields.
  private static final String NOT_PRINTED = "not_printed";

  private HeldLists() {}

  /// Reads to the end of the response.
  static void print(JsonParser json, Consumer<String> out) throws IOException {
    for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
      out.accept("");
      printList(key, json, out);
    }
    Disclosure.require(json.currentToken(), JsonToken.END_OBJECT);
  }

  private static void printList(String key, JsonParser json, Consumer<String> out)
      throws IOException {
    Disclosure.require(json.nextToken(), JsonToken.START_ARRAY);
    boolean isProse = key.equals(NOT_PRINTED);
    String title = isProse ? "The relay can also hold this, and does not print it:" : key + ":";
    out.accept(json.nextToken() == JsonToken.START_OBJECT ? title : title + " none");
    for (; json.currentToken() == JsonToken.START_OBJECT; json.nextToken()) {
      Map<String, String> row = readRow(json);
      Row.print(isProse ? sentence(row) : fields(row), out);
    }
    Disclosure.require(json.currentToken(), JsonToken.END_ARRAY);
  }

  /// The fields that are not null.
  private static Map<String, String> readRow(JsonParser json) throws IOException {
    Map<String, String> row = new LinkedHashMap<>();
    for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
      JsonToken value = json.nextToken();
      if (value == null || !value.isScalarValue()) {
        throw new IOException("it is not a disclosure of this version: no value for " + key);
      }
      if (value != JsonToken.VALUE_NULL) {
        row.put(key, json.getText());
      }
    }
    return row;
  }

  private static List<String> sentence(Map<String, String> row) {
    return List.of(String.join(", kept ", row.values()).split(" ", -1));
  }

  private static List<String> fields(Map<String, String> row) {
    List<String> fields = new ArrayList<>();
    row.forEach((key, value) -> fields.add(key + "=" + quotedIfNeeded(value)));
    return fields;
  }

  /// So that a name cannot look like further fields.
  private static String quotedIfNeeded(String value) {
    return value.isEmpty() || value.contains(" ") || value.contains("\"")
        ? '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
        : value;
  }
}
