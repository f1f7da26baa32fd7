package org.beaconrelay.base.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// JSON that was read. A missing value counts as `null`, and a value of another kind as empty. A
/// name must not occur twice in an object, because other readers could take the other value.
///
/// Jackson's own tree is part of databind, which slows a start by 4 to 12 %.
///
/// @param text of a string, number or boolean, as it was written
public record JsonValue(
    Kind kind, String text, List<JsonValue> elements, Map<String, JsonValue> fields) {
  /// A scalar is a string, a number or a boolean.
  public enum Kind {
    NULL,
    SCALAR,
    ARRAY,
    OBJECT
  }

  /// The largest page is the status of a bridge, which lists each connected broker.
  private static final long MAX_STREAM_BYTES = 32 << 20;

  /// It also limits the depth, to 1,000.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxDocumentLength(MAX_STREAM_BYTES).build())
          .build();

  static final JsonValue NULL = new JsonValue(Kind.NULL, "", List.of(), Map.of());

  /// @throws IOException if the stream is not one value of at most 32 MiB. The message can quote it
  public static JsonValue read(InputStream in) throws IOException {
    try (JsonParser json = JSON.createParser(in)) {
      JsonValue value = read(json, json.nextToken());
      if (json.nextToken() != null) {
        throw new IOException("more follows behind the JSON");
      }
      return value;
    }
  }

  /// For bytes that can contain a secret: no message quotes them.
  ///
  /// @return of the kind NULL if they are no JSON
  public static JsonValue orNull(byte[] bytes) {
    try {
      return read(new ByteArrayInputStream(bytes));
    } catch (IOException _) {
      return NULL;
    }
  }

  private static JsonValue read(JsonParser json, @Nullable JsonToken first) throws IOException {
    return switch (first) {
      case null -> throw new EOFException();
      case VALUE_NULL -> NULL;
      case START_ARRAY -> {
        List<JsonValue> elements = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          elements.add(read(json, json.currentToken()));
        }
        yield new JsonValue(Kind.ARRAY, "", elements, Map.of());
      }
      case START_OBJECT -> {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          fields.put(json.currentName(), read(json, json.nextToken()));
        }
        yield new JsonValue(Kind.OBJECT, "", List.of(), fields);
      }
      default -> new JsonValue(Kind.SCALAR, json.getText(), List.of(), Map.of());
    };
  }

  /// @param pointer the names of nested fields, as in RFC 6901: `/data/version`
  public JsonValue at(String pointer) {
    JsonValue found = this;
    for (JsonPointer rest = JsonPointer.compile(pointer); !rest.matches(); rest = rest.tail()) {
      found = found.fields.getOrDefault(rest.getMatchingProperty(), NULL);
    }
    return found;
  }

  /// The texts of its elements.
  public List<String> texts() {
    return elements.stream().map(JsonValue::text).toList();
  }

  /// The texts of its fields, without the fields that are `null`.
  public Map<String, String> fieldTexts() {
    Map<String, String> texts = new LinkedHashMap<>();
    fields.forEach(
        (name, value) -> {
          if (value.kind != Kind.NULL) {
            texts.put(name, value.text);
          }
        });
    return texts;
  }
}
