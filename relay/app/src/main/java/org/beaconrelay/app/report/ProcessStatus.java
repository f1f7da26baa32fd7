package org.beaconrelay.app.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What `/status` of a bridge or broker says about its health. Its texts can contain what a peer
/// has sent.
///
/// @param role empty if the page names none
/// @param problems all that needs attention
/// @param serviceProblems why listeners of a broker lead nowhere
/// @param isApplied whether its files have the content that it uses
/// @param isTooOld whether the page has no list of problems, so that it can hide some
public record ProcessStatus(
    String role,
    boolean isReady,
    List<String> notReadyReasons,
    List<String> problems,
    List<String> serviceProblems,
    boolean isApplied,
    boolean isTooOld) {
  /// The page lists each connected broker.
  private static final long MAX_BYTES = 32 << 20;

  static ProcessStatus parse(InputStream page) throws IOException {
    Fields fields = Fields.of(page);
    return new ProcessStatus(
        fields.text("role"),
        Boolean.parseBoolean(fields.text("ready")),
        fields.all("not_ready_reasons"),
        fields.all("problems"),
        fields.all("service_problems"),
        fields.all("not_applied").isEmpty(),
        !fields.values.containsKey("problems"));
  }

  /// The values of a page by their paths, which leave out the indexes of arrays:
  /// `invitations/ends`.
  private record Fields(Map<String, List<String>> values) {
    static Fields of(InputStream page) throws IOException {
      Map<String, List<String>> values = new HashMap<>();
      StreamReadConstraints limits =
          StreamReadConstraints.builder().maxDocumentLength(MAX_BYTES).build();
      try (JsonParser json =
          JsonFactory.builder().streamReadConstraints(limits).build().createParser(page)) {
        for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
          List<String> found =
              values.computeIfAbsent(pathOf(json.getParsingContext()), _ -> new ArrayList<>());
          if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
            found.add(json.getText());
          }
        }
      }
      return new Fields(values);
    }

    private static String pathOf(JsonStreamContext place) {
      List<String> names = new ArrayList<>();
      for (JsonStreamContext outer = place; outer != null; outer = outer.getParent()) {
        if (outer.hasCurrentName()) {
          names.addFirst(outer.getCurrentName());
        }
      }
      return String.join("/", names);
    }

    List<String> all(String path) {
      return values.getOrDefault(path, List.of());
    }

    String text(String path) {
      return String.join("", all(path));
    }
  }
}
