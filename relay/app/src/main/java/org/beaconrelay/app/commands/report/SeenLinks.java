package org.beaconrelay.app.commands.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.beaconrelay.app.log.LinkField;
import org.beaconrelay.app.log.Totals;
import org.beaconrelay.base.pki.Sha256;

/// The records of links that a report has counted, so that it counts none twice.
///
/// A record with a pair id or a source port is unique. Any other can equal that of another link. It
/// is a repetition only if the lines before it are too, back to a unique one, as in a copy.
final class SeenLinks {
  private static final Pattern WITH_PORT = Pattern.compile(".*:\\d+");
  private static final long MINUTE_MS = Duration.ofMinutes(1).toMillis();

  /// 64 bits of a digest are compared only within a minute. With 100 million records in a month,
  /// two of them are equal in one of 100 million reports.
  private final Map<Long, Fingerprints> byMinute = new HashMap<>();

  private final MessageDigest digest = Sha256.newDigest();

  /// Stands for the last unique line, and all lines since then.
  private String place = "0";

  private int logs;

  /// @return false if it is a repetition
  boolean add(Instant closed, Map<String, String> fields) {
    boolean isUnique =
        !"null".equals(fields.get(LinkField.PAIR_ID.key()))
            || WITH_PORT.matcher(fields.getOrDefault(LinkField.SOURCE.key(), "")).matches();
    StringBuilder text = new StringBuilder(isUnique ? "" : place);
    LinkField.ALWAYS.forEach(field -> text.append('\n').append(fields.get(field.key())));
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(text.toString().getBytes(UTF_8)));
    long fingerprint = hash.getLong();
    place = fingerprint + " " + hash.getLong();
    return byMinute
        .computeIfAbsent(closed.toEpochMilli() / MINUTE_MS, _ -> new Fingerprints())
        .add(fingerprint);
  }

  void pass(Totals line) {
    place = line.run() + "#" + line.sequence();
  }

  /// The logs of two replicas can begin with equal lines.
  void endLog() {
    place = String.valueOf(++logs);
  }
}
