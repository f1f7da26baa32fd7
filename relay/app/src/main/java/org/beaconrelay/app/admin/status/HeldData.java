package org.beaconrelay.app.admin.status;

import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.base.text.Enums;

/// Everything that a relay holds besides its open links: the second table of the trust model. A
/// test compares it with docs/trust-model.md. New state of a relay needs a row here.
public enum HeldData {
  OPTIONS(
      true,
      "options: allowed and denied networks, limits, timeouts, addresses, replica and file names",
      "until a reload or restart changes them"),
  CERTIFICATES(
      true,
      "the relay's own certificates and the CAs of its replicas, with their names",
      "until their files change"),
  ALLOWED(
      true,
      "the list of --allow-hash-file, which maps each info_hash to the name and limits of a team",
      "while an info_hash is in the file, and then until its links have ended"),
  TEAMS(
      true,
      "name, limits and open links of each named team, and totals of its bytes, pairs and refused"
          + " links",
      "while the name is in the list"),
  BRIDGE_CAS(
      true,
      "open pairs and byte rates of each bridge CA, under a pseudonym",
      "until about 5 s after the CA's last pair has closed"),
  REPLICAS(
      true,
      "addresses of the other replicas",
      "while a replica is connected, or is named in the options"),
  REPLICA_BRIDGES(
      true,
      "info_hash, tag and waiting time of each bridge link at another replica",
      "while the link waits there"),
  TOTALS(
      false,
      "total counts and times of all links, as shown in the status and the metrics",
      "until the process ends"),
  UNWRITTEN(false, "with a connection log: records of closed links", "until they are written"),
  PORT_CHECKS(
      false,
      "with a connection log: addresses that connect without an announce, such as health checks",
      "for up to two hours"),
  FORMER_TEAMS(
      false,
      "name and totals of a team that was removed from the list",
      "until the metrics are next read, and a connection log has written its next totals"),
  EARLIER_RULES(
      false,
      "allowed and denied networks from before a reload; text and comments of a changed list",
      "until the change has taken effect"),
  UNUSED_LINES(
      false,
      "lines of --config that are overridden or not applied, and wrong lines of the list",
      "lines read at the start: until the relay stops; lines read later: until a newer version of"
          + " the file replaces them"),
  TURNS(
      false,
      "info_hash and tags of a bridge CA whose brokers wait, and the CA's share of --byte-rate",
      "while brokers wait, and until about 2 s after the CA's last pair has closed"),
  KEYED_HASHES(
      false,
      "keyed hashes of verified certificates and of source addresses, and link counts by source",
      "while a link is open; the hash of an address stays about 2 s longer"),
  KEYS(
      false,
      "the relay's own private keys, the random keys of its hashes, and the tickets of replicas",
      "while they are in use");

  static final List<HeldData> PRINTED = Stream.of(values()).filter(data -> data.isPrinted).toList();
  static final List<HeldData> NOT_PRINTED =
      Stream.of(values()).filter(data -> !data.isPrinted).toList();

  private final boolean isPrinted;
  private final String text;
  private final String kept;

  HeldData(boolean isPrinted, String text, String kept) {
    this.isPrinted = isPrinted;
    this.text = text;
    this.kept = kept;
  }

  public String text() {
    return text;
  }

  /// How long the relay holds it.
  public String kept() {
    return kept;
  }

  /// The name of its list in the disclosure.
  String key() {
    return Enums.word(this);
  }

  /// Where the disclosure has it, as Markdown.
  public String place() {
    return isPrinted ? "`" + key() + "`" : "only named";
  }
}
