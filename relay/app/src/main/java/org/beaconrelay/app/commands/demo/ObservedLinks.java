package org.beaconrelay.app.commands.demo;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.beaconrelay.app.commands.prove.RelayRun;
import org.beaconrelay.app.log.JsonLine;
import org.beaconrelay.app.log.LinkField;
import org.beaconrelay.base.threads.Waits;

/// Everything that a relay knew about its paired links, from its connection log.
///
/// @param links the log records
record ObservedLinks(List<Map<String, String>> links) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Waits until `count` paired links are closed, for at most 10 s.
  static ObservedLinks await(RelayRun relay, int count) throws InterruptedException {
    Waits.until(() -> pairedLinks(relay).size() >= count, TIMEOUT);
    return new ObservedLinks(pairedLinks(relay));
  }

  private static List<Map<String, String>> pairedLinks(RelayRun relay) {
    return relay.output().stream()
        .map(JsonLine::parse)
        .filter(link -> !text(link, LinkField.PAIR_ID).equals("null"))
        .sorted(Comparator.comparing(link -> text(link, LinkField.ROLE))) // the bridge first
        .toList();
  }

  private static String text(Map<String, String> link, LinkField field) {
    return link.getOrDefault(field.key(), "null");
  }

  void print(DemoOutput output) {
    print(
        output,
        "addresses",
        link ->
            "%s at %s connected to %s"
                .formatted(
                    text(link, LinkField.ROLE),
                    text(link, LinkField.SOURCE),
                    text(link, LinkField.DESTINATION)));
    print(
        output,
        "times",
        link ->
            "%s opened %s, paired %s, closed %s"
                .formatted(
                    text(link, LinkField.ROLE),
                    time(link, LinkField.OPENED),
                    time(link, LinkField.PAIRED),
                    time(link, LinkField.CLOSED)));
    print(
        output,
        "bytes",
        link ->
            String.format(
                Locale.ROOT,
                "%s sent %,d, received %,d",
                text(link, LinkField.ROLE),
                Long.parseLong(text(link, LinkField.BYTES_FROM)),
                Long.parseLong(text(link, LinkField.BYTES_TO))));
    print(output, "info_hash", link -> text(link, LinkField.INFO_HASH));
  }

  /// Prints what is different between the links, with a name in front of the first one.
  private void print(DemoOutput output, String name, Function<Map<String, String>, String> text) {
    String label = name;
    for (String line : links.stream().map(text).distinct().toList()) {
      output.print(label, line);
      label = "";
    }
  }

  private static String time(Map<String, String> link, LinkField field) {
    return TIME.format(Instant.parse(text(link, field)));
  }
}
