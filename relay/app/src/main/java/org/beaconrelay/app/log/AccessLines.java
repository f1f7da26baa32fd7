package org.beaconrelay.app.log;

import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.beaconrelay.endpoint.bridge.SubjectNames;
import org.jspecify.annotations.Nullable;

/// The JSON format of an [AccessLog]: its events, and the summaries of omitted and lost lines.
final class AccessLines implements LineFormat<AccessEvent> {
  static final String TIME = "time";
  static final String EVENT = "event";
  static final String BRIDGE = "bridge";

  /// Keeps a line within [LinkLines#MAX_BYTES]. Only the subject of a certificate can be longer.
  private static final int MAX_TEXT_BYTES = 100;

  /// The room in a line for text from the secret store: login metadata, or the detail of a denial.
  private static final int MAX_STORE_BYTES = 250;

  /// The longest JSON escape of a `char`.
  private static final int ESCAPE_BYTES = 6;

  private final LinkLines addresses;
  private final BrokerShares shares;
  private final Queue<BrokerShares.Omitted> untold = new ConcurrentLinkedQueue<>();
  private final LongSupplier dropped;
  private final InstantSource clock;
  private volatile String bridge = "";
  private long toldDropped;

  /// @param dropped how many records were dropped since the start
  AccessLines(Privacy address, BrokerShares shares, LongSupplier dropped, InstantSource clock) {
    this.addresses = new LinkLines(address, Privacy.NONE, new Pseudonyms(clock));
    this.shares = shares;
    this.dropped = dropped;
    this.clock = clock;
  }

  /// Names the bridge in summaries, also if none of its events was written. Any thread.
  void setBridge(String tag) {
    bridge = tag;
  }

  @Override
  public long timeMs(AccessEvent event) {
    return event.timeMs();
  }

  @Override
  public void append(StringBuilder lines, AccessEvent event) {
    shares.release(event);
    Map<String, Object> line = begin(kind(event), event.timeMs());
    line.put("broker", broker(event.broker()));
    line.put("certificate", Sha256.of(event.certificate()));
    switch (event.what()) {
      case AccessEvent.Opened opened -> connection(line, opened);
      case AccessEvent.Closed closed -> {
        connection(line, closed.opened());
        line.put("duration_ms", closed.durationMs());
        line.put("bytes_to_service", closed.bytesToService());
        line.put("bytes_from_service", closed.bytesFromService());
        line.put("ending", closed.ending());
      }
      case AccessEvent.Refused refused -> {
        request(line, refused.service(), refused.caller());
        line.put("reason", refused.reason());
      }
      case AccessEvent.Certified certified -> {
        line.put("issued", certified.issued());
        login(line, certified.login());
      }
      case AccessEvent.Denied denied -> {
        line.put("reason", denied.reason());
        if (!denied.detail().isEmpty()) {
          line.put("detail", cut(denied.detail(), MAX_STORE_BYTES));
        }
      }
    }
    lines.append(JsonText.line(line));
  }

  private static String kind(AccessEvent event) {
    return switch (event.what()) {
      case AccessEvent.Opened _ -> "opened";
      case AccessEvent.Closed _ -> "closed";
      case AccessEvent.Refused _ -> "refused";
      case AccessEvent.Certified _ -> "certified";
      case AccessEvent.Denied _ -> "denied";
    };
  }

  private Map<String, Object> begin(String kind, long timeMs) {
    return JsonText.object(TIME, LinkLines.time(timeMs), EVENT, kind, BRIDGE, bridge);
  }

  private void connection(Map<String, Object> line, AccessEvent.Opened opened) {
    line.put("id", HexFormat.of().toHexDigits(opened.id()));
    request(line, opened.service(), opened.caller());
    line.put("port", opened.port() == 0 ? null : Integer.valueOf(opened.port()));
  }

  private void request(
      Map<String, Object> line, String service, @Nullable InetSocketAddress caller) {
    line.put("service", cut(service, MAX_TEXT_BYTES));
    line.put("claimed_caller", caller == null ? null : addresses.address(caller));
  }

  /// A field for each part of the metadata that fits, and the number of the others.
  private static void login(Map<String, Object> line, SortedMap<String, String> metadata) {
    int maxBytes = JsonText.line(line).length() + MAX_STORE_BYTES;
    int omitted = 0;
    for (Map.Entry<String, String> part : metadata.entrySet()) {
      String name = cut("login." + part.getKey(), MAX_TEXT_BYTES);
      if (line.putIfAbsent(name, cut(part.getValue(), MAX_TEXT_BYTES)) != null) {
        omitted++; // two names begin alike
      } else if (JsonText.line(line).length() > maxBytes) {
        line.remove(name);
        omitted++;
      }
    }
    if (omitted > 0) {
      line.put("omitted_fields", omitted);
    }
  }

  private static String broker(String name) {
    return cut(name, MAX_TEXT_BYTES).equals(name)
        ? name
        : cut(name, MAX_TEXT_BYTES - SubjectNames.DIGEST_CHARS) + SubjectNames.digest(name);
  }

  /// Shortens untrusted text to about `maxBytes` of JSON.
  private static String cut(String text, int maxBytes) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (bytes >= maxBytes && !Character.isSurrogatePair(text.charAt(i - 1), c)) {
        return text.substring(0, i) + "...";
      }
      bytes += c >= ' ' && c <= '~' && c != '"' && c != '\\' ? 1 : ESCAPE_BYTES;
    }
    return text;
  }

  // ---- summaries of missing lines

  @Override
  public boolean summarizes(AccessEvent event) {
    return false; // done before the queue, which one broker must not fill
  }

  @Override
  public List<Summary> takeDue(long nowMs) {
    addresses.rotateKeyDaily();
    long timeMs = clock.millis();
    List<Summary> summaries = new ArrayList<>();
    // Summaries stay queued until they are written: they are the only trace of these connections.
    if (untold.isEmpty()) {
      untold.addAll(shares.takeDue(nowMs));
    }
    untold.forEach(
        sums -> summaries.add(new Summary(timeMs, line(sums, timeMs), 0, untold::remove)));
    long total = dropped.getAsLong();
    if (total > toldDropped) {
      Map<String, Object> line = begin("lost", timeMs);
      line.put("lines", total - toldDropped);
      summaries.add(new Summary(timeMs, JsonText.line(line), 0, () -> toldDropped = total));
    }
    return summaries;
  }

  private String line(BrokerShares.Omitted sums, long timeMs) {
    Map<String, Object> line = begin("omitted", timeMs);
    line.put("broker", broker(sums.broker));
    line.put("lines", sums.lines);
    if (sums.service != null) {
      line.put("service", cut(sums.service, MAX_TEXT_BYTES));
      line.put("opened", sums.opened);
      line.put("bytes_to_service", sums.bytesToService);
      line.put("bytes_from_service", sums.bytesFromService);
    }
    return JsonText.line(line);
  }

  @Override
  public int held() {
    return shares.held() + untold.size();
  }
}
