package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The output of `beacon check --json`.
///
/// @param objects the lines and the roots of trust
record CheckResult(Outcome outcome, List<Map<String, String>> objects) {
  static CheckResult of(Outcome outcome) throws IOException {
    assertThat(outcome.err()).isEmpty();
    List<Map<String, String>> objects = new ArrayList<>();
    try (JsonParser in = new JsonFactory().createParser(outcome.out())) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token == JsonToken.START_OBJECT) {
          objects.add(new HashMap<>());
        } else if (token.isScalarValue()) {
          objects.getLast().put(in.currentName(), in.getText());
        }
      }
    }
    return new CheckResult(outcome, objects);
  }

  private List<String> select(String key, String value, String field) {
    return objects.stream()
        .filter(object -> value.equals(object.get(key)))
        .map(object -> Objects.requireNonNull(object.get(field)))
        .toList();
  }

  /// The hops of the lines that have this status.
  List<String> hops(String status) {
    return select("status", status, "hop");
  }

  /// The SHA-256 of each root of this kind.
  List<String> roots(String kind) {
    return select("root", kind, "sha256");
  }

  CheckResult assertPasses() {
    assertThat(hops("fail")).as(outcome.out()).isEmpty();
    assertThat(outcome.exitCode()).isZero();
    return this;
  }

  /// Checks that exactly one line fails.
  ///
  /// @param words parts of its result and advice
  CheckResult assertFails(int exitCode, String hop, String... words) {
    assertThat(hops("fail")).as(outcome.out()).containsExactly(hop);
    assertThat(select("status", "fail", "result") + " " + select("status", "fail", "advice"))
        .contains(words);
    assertThat(outcome.exitCode()).isEqualTo(exitCode);
    return this;
  }
}
