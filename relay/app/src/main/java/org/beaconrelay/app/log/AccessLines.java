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
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.beaconrelay.endpoint.pki.Sha256;
import org.jspecify.annotations.Nullable;

/// Formats the events of an [AccessLog] as JSON, and the lines that say what is missing.
final class AccessLines implements LineFormat<AccessEvent> {
  static final String TIME = "time";
  static final String EVENT = "event";
  static final String BRIDGE = "bridge";

  /// Keeps a line within [LinkLines#MAX_BYTES]. Only the subject of a certificate can be longer.
  private static final int MAX_TEXT_BYTES = 100;

  /// What such a line has left for all that the secret store says.
  private static final int MAX_STORE_BYTES = 250;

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
  public void append(StringBuilder line, AccessEvent event) {
    shares.release(event);
    switch (event.what()) {
      case AccessEvent.Opened opened -> connection(begin(line, "opened", event), opened);
      case AccessEvent.Closed closed -> {
        connection(begin(line, "closed", event), closed.opened());
        number(line, "duration_ms", closed.durationMs());
        number(line, "bytes_to_service", closed.bytesToService());
        number(line, "bytes_from_service", closed.bytesFromService());
        text(line, "ending", closed.ending());
      }
      case AccessEvent.Refused refused -> {
        request(begin(line, "refused", event), refused.service(), refused.caller());
        text(line, "reason", refused.reason());
      }
      case AccessEvent.Certified certified -> {
        text(begin(line, "certified", event), "issued", certified.issued());
        login(line, certified.login());
      }
      case AccessEvent.Denied denied -> {
        text(begin(line, "denied", event), "reason", denied.reason());
        if (!denied.detail().isEmpty()) {
          quote(field(line, "detail"), denied.detail(), MAX_STORE_BYTES);
        }
      }
    }
    line.append("}\n");
  }

  private StringBuilder begin(StringBuilder line, String kind, AccessEvent event) {
    begin(line, kind, event.timeMs());
    text(line, "broker", event.broker());
    text(line, "certificate", Sha256.of(event.certificate()));
    return line;
  }

  private StringBuilder begin(StringBuilder line, String kind, long timeMs) {
    line.append("{\"").append(TIME).append("\":\"").append(LinkLines.time(timeMs)).append('"');
    text(line, EVENT, kind);
    text(line, BRIDGE, bridge);
    return line;
  }

  private void connection(StringBuilder line, AccessEvent.Opened opened) {
    text(line, "id", HexFormat.of().toHexDigits(opened.id()));
    request(line, opened.service(), opened.caller());
    field(line, "port").append(opened.port() == 0 ? null : Integer.valueOf(opened.port()));
  }

  private void request(StringBuilder line, String service, @Nullable InetSocketAddress caller) {
    text(line, "service", service);
    text(line, "claimed_caller", caller == null ? null : addresses.address(caller));
  }

  /// A field for each part of the metadata that fits, and the number of the others.
  private static void login(StringBuilder line, SortedMap<String, String> metadata) {
    int end = line.length() + MAX_STORE_BYTES;
    int omitted = 0;
    for (Map.Entry<String, String> part : metadata.entrySet()) {
      int start = line.length();
      quote(line.append(','), "login." + part.getKey(), MAX_TEXT_BYTES);
      quote(line.append(':'), part.getValue(), MAX_TEXT_BYTES);
      if (line.length() > end) {
        line.setLength(start);
        omitted++;
      }
    }
    if (omitted > 0) {
      number(line, "omitted_fields", omitted);
    }
  }

  // ---- what is missing

  @Override
  public boolean summarizes(AccessEvent event) {
    return false; // done before the queue, which one broker must not fill
  }

  @Override
  public List<Summary> takeDue(long nowMs) {
    addresses.rotateKeyDaily();
    long timeMs = clock.millis();
    List<Summary> summaries = new ArrayList<>();
    // They stay until they are written: they are the only trace of these connections.
    if (untold.isEmpty()) {
      untold.addAll(shares.takeDue(nowMs));
    }
    untold.forEach(
        sums -> summaries.add(new Summary(timeMs, line(sums, timeMs), 0, untold::remove)));
    long total = dropped.getAsLong();
    if (total > toldDropped) {
      StringBuilder line = begin(new StringBuilder(), "lost", timeMs);
      number(line, "lines", total - toldDropped);
      summaries.add(new Summary(timeMs, line + "}\n", 0, () -> toldDropped = total));
    }
    return summaries;
  }

  private String line(BrokerShares.Omitted sums, long timeMs) {
    StringBuilder line = begin(new StringBuilder(), "omitted", timeMs);
    text(line, "broker", sums.broker);
    number(line, "lines", sums.lines);
    if (sums.service != null) {
      text(line, "service", sums.service);
      number(line, "opened", sums.opened);
      number(line, "bytes_to_service", sums.bytesToService);
      number(line, "bytes_from_service", sums.bytesFromService);
    }
    return line + "}\n";
  }

  @Override
  public int held() {
    return shares.held() + untold.size();
  }

  // ---- JSON

  private static StringBuilder field(StringBuilder line, String name) {
    return line.append(",\"").append(name).append("\":");
  }

  private static void number(StringBuilder line, String name, long value) {
    field(line, name).append(value);
  }

  private static void text(StringBuilder line, String name, @Nullable String value) {
    if (value == null) {
      field(line, name).append("null");
    } else {
      quote(field(line, name), value, MAX_TEXT_BYTES);
    }
  }

  /// Escapes all but printable ASCII, so that no name controls a terminal.
  private static void quote(StringBuilder line, String value, int maxBytes) {
    int end = line.append('"').length() + maxBytes;
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (line.length() >= end && !Character.isLowSurrogate(c)) {
        line.append("...");
        break;
      }
      if (c >= ' ' && c <= '~' && c != '"' && c != '\\') {
        line.append(c);
      } else {
        line.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    line.append('"');
  }
}
