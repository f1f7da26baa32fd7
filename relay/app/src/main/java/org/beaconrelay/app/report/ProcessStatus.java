package org.beaconrelay.app.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.supervisor.ServiceState;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.identity.IdentityStatus.InvitationEnd;

/// What `/status` of a bridge or broker of any release says about its health. Its texts can contain
/// what a peer has sent.
///
/// @param role empty if the page names none
/// @param problems all that needs attention
/// @param serviceProblems why listeners of a broker lead nowhere
/// @param isApplied whether its files have the content that it uses
public record ProcessStatus(
    String role,
    boolean isReady,
    List<String> notReadyReasons,
    List<String> problems,
    List<String> serviceProblems,
    boolean isApplied) {
  /// The page lists each connected broker.
  private static final long MAX_BYTES = 32 << 20;

  static ProcessStatus parse(InputStream page, Instant now) throws IOException {
    Fields fields = Fields.of(page);
    try {
      return new ProcessStatus(
          fields.text("role"),
          Boolean.parseBoolean(fields.text("ready")),
          fields.all("not_ready_reasons"),
          fields.values.containsKey("problems")
              ? fields.all("problems")
              : earlierProblems(fields, now),
          fields.all("service_problems"),
          fields.all("not_applied").isEmpty());
    } catch (DateTimeParseException e) {
      throw new IOException("its status has an invalid time", e);
    }
  }

  /// Up to 0.5.0, each kind of problem had only its own field, and an invitation had no lifetime.
  private static List<String> earlierProblems(Fields fields, Instant now) {
    List<String> brokers = fields.all("invitations/broker");
    List<String> ends = fields.all("invitations/ends");
    List<InvitationEnd> invitations =
        IntStream.range(0, Math.min(brokers.size(), ends.size()))
            .mapToObj(
                i ->
                    new InvitationEnd(
                        brokers.get(i), Instant.parse(ends.get(i)), InvitationEnd.LONG))
            .toList();
    String caEnd = fields.text("bridge_ca_expires");
    return Stream.of(
            new ServiceState(
                    List.of(),
                    Boolean.parseBoolean(fields.text("restart_pending")),
                    fields.all("not_applied"),
                    "")
                .problems(),
            fields.all("broker_list_problem"),
            new IdentityStatus(
                    null,
                    invitations,
                    caEnd.isEmpty() ? null : Instant.parse(caEnd),
                    fields.text("renewal_problem"))
                .problems(now),
            fields.all("service_problems"))
        .flatMap(List::stream)
        .filter(problem -> !problem.isEmpty())
        .toList();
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
