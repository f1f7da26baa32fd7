package org.beaconrelay.app.admin.status;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.facts.RelayFacts;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.log.Privacy;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.DataPath;

/// `/explain`: the tables of the trust model for this relay and its configuration, as Markdown, for
/// a data-protection impact assessment.
///
/// **Thread:** any.
public record TrustModelPage(Relay relay, RelayFacts facts) {
  private static final String MEMORY = "while a link is open, in memory";

  public Response answer() {
    return Response.of(200, "text/markdown; charset=utf-8", text());
  }

  private String text() {
    String sha256 = facts.certificateSha256().get();
    String listener =
        relay.addresses().stream().map(Addresses::format).findFirst().orElse("HOST:PORT");
    return """
    # What this relay sees, keeps and could disclose

    Beacon Relay %s, commit %s, with its current configuration.

    ## Visible to the operator of this relay: the complete list

    | data | why it is visible | kept | logged now | fields |
    | --- | --- | --- | --- | --- |
    %s
    Besides its links, the relay holds this data in memory:

    | data | kept | logged now | in `beacon disclose` |
    | --- | --- | --- | --- |
    %s
    %s

    %s

    Metrics have no address of an endpoint and no info_hash. They show the names, links and totals \
    of teams, and the busiest bridge CAs, to everyone who reaches the admin port.

    ## Never visible

    | data | in memory | logged | disclosable |
    | --- | --- | --- | --- |
    %s
    Mutual TLS ends at bridge and broker, which accept only certificates of the bridge CA. This \
    relay has only the private keys of its own listeners.
    %s

    ## Trust roots

    | root | SHA-256 | how to get it |
    | --- | --- | --- |
    | bridge CA | the info_hash, which only endpoints know in advance \
    | `beacon info-hash bridge-ca.pem` |
    | broker certificate | issued by the bridge CA, and verified by bridges \
    | `openssl x509 -noout -fingerprint -sha256 -in broker.pem` |
    | relay listener certificate (%s) | %s | %s |
    | relay binary | `%s` | `beacon version` |
    | container image | its digest, which this process does not know \
    | ask the container runtime |

    ## For a data-protection impact assessment

    | question | answer |
    | --- | --- |
    | controller | your organisation, which runs this relay |
    | processor | none |
    | personal data | addresses and times of links, and networks in the options. If a team is one \
    person: the team's name, limits and totals, and the list, which maps an info_hash to that name |
    | personal data disclosed to third parties | none |
    | retention | set by you, see above |
    | cross-border transfer | %s |
    | what it could be compelled to produce | the first five rows of the first table for open \
    links, all of the second table, and the records of the connection log, including queued records |
    """
        .formatted(
            facts.build().version(),
            facts.build().commit(),
            rows(Arrays.stream(VisibleData.values()).map(this::row)),
            rows(Arrays.stream(HeldData.values()).map(this::row)),
            listText(),
            logText(),
            rows(
                VisibleData.NEVER.stream()
                    .map("| %s | never | never | no: this relay does not have it |"::formatted)),
            facts.settings().engine().dataPath() == DataPath.COPY
                ? "This relay runs with `data-path copy`: ciphertext passes through its memory, but"
                    + " is not kept there."
                : "Ciphertext stays in the kernel and never enters the memory of this process.",
            facts.tls(),
            sha256 == null ? "none: links are plain TCP" : "`" + sha256 + "`",
            sha256 == null
                ? "-"
                : "`openssl s_client -connect %s </dev/null 2>/dev/null \\| openssl x509 -noout"
                        .formatted(listener)
                    + " -fingerprint -sha256`",
            BuildInfo.sha256(),
            facts.settings().hops() == null
                ? "none by this relay: it opens no connections"
                : "only to its other replicas: info_hashes and tags of waiting bridges, and"
                    + " ciphertext");
  }

  private static String rows(Stream<String> rows) {
    return rows.collect(Collectors.joining("\n", "", "\n"));
  }

  private String row(VisibleData data) {
    String fields =
        data.fields().stream()
            .map(field -> "`" + field.key() + "`")
            .collect(Collectors.joining(" "));
    return "| %s | %s | %s | %s | %s |"
        .formatted(data.text(), data.why(), kept(data), logged(data), fields);
  }

  private String row(HeldData data) {
    return "| %s | %s | %s | %s |".formatted(data.text(), data.kept(), logged(data), data.place());
  }

  /// It counts, because an assessment is passed on, and so must contain no info_hash.
  private String listText() {
    AllowedHashes hashes = facts.settings().access().allowedHashes();
    return hashes == null
        ? "This relay has no `--allow-hash-file`, so it knows no teams."
        : "This relay has an `--allow-hash-file`. Listed info_hashes: %d. Named teams: %d."
            .formatted(hashes.known().listed().size(), relay.eachTeam().count());
  }

  /// Whether and where the data is logged with the current configuration.
  String logged(HeldData data) {
    boolean hasLog = !facts.log().isOff();
    return switch (data) {
      case OPTIONS -> "in the config line at the start";
      case CERTIFICATES, REPLICAS -> "in messages about them";
      case ALLOWED -> "only with a link, as the first table says";
      case TEAMS, FORMER_TEAMS ->
          hasLog && facts.log().settings().hash().showsNames()
              ? "the name and the bytes of each minute"
              : "no";
      case TOTALS -> hasLog ? "the bytes and links of each minute" : "only counts in warnings";
      case UNWRITTEN, PORT_CHECKS -> hasLog ? "as the first table says" : "no";
      case BRIDGE_CAS, REPLICA_BRIDGES, KEYED_HASHES, TURNS, EARLIER_RULES, UNUSED_LINES, KEYS ->
          "never";
    };
  }

  static String kept(VisibleData data) {
    return data.isHeld() ? MEMORY : "no";
  }

  /// Whether and how the data is logged with the current configuration.
  String logged(VisibleData data) {
    if (!data.canBeLogged()) {
      return "never";
    }
    if (facts.log().isOff()) {
      return "no";
    }
    LogSettings settings = facts.log().settings();
    return switch (data) {
      case ADDRESSES -> privacy(settings.address(), "only the network (IPv4 /24, IPv6 /48)");
      case INFO_HASH -> privacy(settings.hash(), "the role and the first 8 hex digits");
      case TIMES, BYTES, TAG, KEEPALIVE, HANDSHAKE -> "yes";
    };
  }

  private static String privacy(Privacy privacy, String truncated) {
    return switch (privacy) {
      case FULL -> "yes, in full";
      case TRUNCATED -> truncated;
      case PSEUDONYM -> "as a pseudonym that changes every day";
      case NONE -> "no";
    };
  }

  /// Describes the connection log: its content, its place, and how long records are kept.
  String logText() {
    if (facts.log().isOff()) {
      return "Links are not logged: the connection log is off, and nothing else stores this data.";
    }
    String begin =
        "The connection log has one line per closed link, and the relay's totals of bytes and links"
            + " for each busy minute. "
            + (facts.log().settings().hash().showsNames()
                ? "The totals have each named team's name and bytes, and so show when it works."
                : "The totals name no team.")
            + " The log is written to `%s`".formatted(facts.log().destination());
    if (!facts.log().removesOldRecords()) {
      return begin + ". The program that reads it decides how long it is kept.";
    }
    return facts.log().settings().retention().isForEver()
        ? begin + ". Records are kept forever."
        : begin + ". No record gets older than %s.".formatted(facts.log().retention());
  }
}
