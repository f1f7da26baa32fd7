package org.beaconrelay.app.log;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.LinkRecord;

/// Records of closed links.
final class Links {
  static final InfoHash INFO_HASH = InfoHash.ofHex("5a17c0de".repeat(8));

  private Links() {}

  static InetSocketAddress address(String host, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(host), port);
  }

  /// A paired link that was closed at this time.
  static LinkRecord closed(Instant closed) {
    return of("192.0.2.77", closed);
  }

  static LinkRecord of(String source, Instant closed) {
    long closedMs = closed.toEpochMilli();
    return new LinkRecord(
        Role.BROKER,
        INFO_HASH,
        address(source, 51_234),
        address("198.51.100.3", 443),
        closedMs - 5_000,
        closedMs - 4_877,
        closedMs,
        0x00ab_0000_0000_00ffL,
        1_048_576,
        3,
        CloseReason.COMPLETED,
        0);
  }

  /// A link that never announced.
  static LinkRecord silent(Instant closed) {
    long closedMs = closed.toEpochMilli();
    return new LinkRecord(
        null,
        null,
        address("2001:db8:1:2::3", 40_000),
        address("2001:db8:9::1", 8443),
        closedMs - 1,
        0,
        closedMs,
        0,
        0,
        0,
        CloseReason.HANDSHAKE_TIMEOUT,
        0);
  }

  /// A port check.
  static LinkRecord unannounced(String source, Instant closed) {
    long closedMs = closed.toEpochMilli();
    return new LinkRecord(
        null,
        null,
        address(source, 40_000),
        address("198.51.100.3", 443),
        closedMs - 1,
        0,
        closedMs,
        0,
        0,
        0,
        CloseReason.UNANNOUNCED,
        0);
  }

  /// Formats links with all values in full.
  static LinkLines fullLines(ManualClock clock) {
    return new LinkLines(Privacy.FULL, Privacy.FULL, new Pseudonyms(clock));
  }
}
