package org.beaconrelay.app.commands.disclose;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.log.LinkField;
import org.jspecify.annotations.Nullable;

/// The response of a relay to `beacon disclose`, up to the end of its links. [HeldLists] prints the
/// rest.
///
/// @param at time of the response, as the relay wrote it
/// @param links the fields of each link, without those that were null
/// @param unwrittenRecords number of ended links that are not in the connection log yet
record Disclosure(String at, List<Map<LinkField, String>> links, long unwrittenRecords) {
  private static final Map<String, LinkField> FIELDS =
      Stream.of(LinkField.values()).collect(Collectors.toMap(LinkField::key, field -> field));

  private static final List<LinkField> BESIDE_HASH =
      Stream.of(LinkField.values()).filter(field -> field != LinkField.INFO_HASH).toList();

  private static final Comparator<Map<LinkField, String>> ORDER =
      Comparator.<Map<LinkField, String>, Boolean>comparing(
              link -> !link.containsKey(LinkField.INFO_HASH))
          .thenComparing(link -> link.getOrDefault(LinkField.INFO_HASH, ""))
          .thenComparing(link -> !isPaired(link))
          .thenComparing(link -> link.getOrDefault(LinkField.PAIRED, ""))
          .thenComparing(link -> link.getOrDefault(LinkField.PAIR_ID, ""))
          .thenComparing(link -> link.getOrDefault(LinkField.ROLE, ""))
          .thenComparing(link -> link.getOrDefault(LinkField.OPENED, ""));

  /// Prints the response of an admin port, for people.
  ///
  /// @throws IOException if the response is something else, or cut off
  static void print(InputStream in, Consumer<String> out) throws IOException {
    try (JsonParser json = new JsonFactory().createParser(in)) {
      read(json).lines().forEach(out);
      HeldLists.print(json, out);
    }
  }

  /// An unknown field of a link is an error, because the output must not hide it.
  static Disclosure read(JsonParser json) throws IOException {
    require(json.nextToken(), JsonToken.START_OBJECT);
    requireName(json, "at");
    String at = json.nextTextValue();
    requireName(json, "links");
    require(json.nextToken(), JsonToken.START_ARRAY);
    List<Map<LinkField, String>> links = new ArrayList<>();
    while (json.nextToken() == JsonToken.START_OBJECT) {
      links.add(readLink(json));
    }
    require(json.currentToken(), JsonToken.END_ARRAY);
    requireName(json, "unwritten_records");
    require(json.nextToken(), JsonToken.VALUE_NUMBER_INT);
    long unwrittenRecords = json.getLongValue();
    if (at == null) {
      throw new IOException("it is not a disclosure: the time is missing");
    }
    return new Disclosure(at, links, unwrittenRecords);
  }

  private static Map<LinkField, String> readLink(JsonParser json) throws IOException {
    Map<LinkField, String> link = new EnumMap<>(LinkField.class);
    String key = json.nextFieldName();
    while (key != null) {
      LinkField field = FIELDS.get(key);
      if (field == null) {
        throw new IOException("it is not a disclosure of this version: unknown field " + key);
      }
      if (json.nextToken() != JsonToken.VALUE_NULL) {
        link.put(field, json.getText());
      }
      key = json.nextFieldName();
    }
    return link;
  }

  private static void requireName(JsonParser json, String name) throws IOException {
    if (!name.equals(json.nextFieldName())) {
      throw new IOException("it is not a disclosure: %s is missing".formatted(name));
    }
  }

  static void require(@Nullable JsonToken found, JsonToken wanted) throws IOException {
    if (found != wanted) {
      throw new IOException("it is not a disclosure: %s instead of %s".formatted(found, wanted));
    }
  }

  // ---- as text

  private static boolean isPaired(Map<LinkField, String> link) {
    return link.containsKey(LinkField.PAIR_ID);
  }

  /// For people: the links of each info_hash, pairs first, then waiting links. Links without an
  /// announce come last.
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(summary());
    addLinks(lines);
    lines.add("");
    lines.add("This is everything that the relay knows about open links.");
    lines.add(
        unwrittenRecords == 0
            ? "Closed ones stay for 5 s in the byte rates of their bridge CA."
            : "It also has %s of closed links, not yet written to its connection log."
                .formatted(unwrittenRecords == 1 ? "1 record" : unwrittenRecords + " records"));
    return lines;
  }

  private String summary() {
    long paired = links.stream().filter(Disclosure::isPaired).count();
    long announced = links.stream().filter(link -> link.containsKey(LinkField.ROLE)).count();
    long rest = links.size() - announced;
    return "%s: %d links open: %d of pairs, %d waiting, %d others"
        .formatted(at, links.size(), paired, announced - paired, rest);
  }

  /// The links below their info_hash.
  private void addLinks(List<String> lines) {
    String heading = null;
    for (Map<LinkField, String> link : links.stream().sorted(ORDER).toList()) {
      String infoHash = link.getOrDefault(LinkField.INFO_HASH, "-");
      if (!infoHash.equals(heading)) {
        lines.add("");
        lines.add(field(LinkField.INFO_HASH, infoHash));
        heading = infoHash;
      }
      Row.print(
          BESIDE_HASH.stream()
              .filter(link::containsKey)
              .map(field -> field(field, link.get(field)))
              .toList(),
          lines::add);
    }
  }

  private static String field(LinkField field, @Nullable String value) {
    return field.key() + "=" + value;
  }
}
