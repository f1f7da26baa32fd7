package org.beaconrelay.app.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.LinkRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class LinkLinesTest {
  private static final Instant NOON = Instant.parse("2026-11-26T12:00:00Z");

  private final Pseudonyms pseudonyms = new Pseudonyms(new ManualClock("2026-11-26T12:00:00Z"));

  private String line(Privacy address, Privacy hash, LinkRecord link) {
    StringBuilder line = new StringBuilder();
    new LinkLines(address, hash, pseudonyms).append(line, link);
    return line.toString();
  }

  @Test
  void writesAPairedLink() {
    assertThat(line(Privacy.FULL, Privacy.FULL, Links.closed(NOON)))
        .isEqualTo(
            "{\"pair_id\":\"00ab0000000000ff\",\"role\":\"broker\",\"info_hash\":\""
                + "5a17c0de".repeat(8)
                + "\",\"source\":\"192.0.2.77:51234\",\"destination\":\"198.51.100.3:443\","
                + "\"opened\":\"2026-11-26T11:59:55.000Z\",\"paired\":\"2026-11-26T11:59:55.123Z\","
                + "\"closed\":\"2026-11-26T12:00:00.000Z\",\"bytes_from\":1048576,\"bytes_to\":3,"
                + "\"close_reason\":\"completed\"}\n");
  }

  @Test
  void writesNullForMissingValues() {
    assertThat(line(Privacy.FULL, Privacy.FULL, Links.silent(NOON)))
        .isEqualTo(
            "{\"pair_id\":null,\"role\":null,\"info_hash\":null,"
                + "\"source\":\"[2001:db8:1:2::3]:40000\","
                + "\"destination\":\"[2001:db8:9::1]:8443\","
                + "\"opened\":\"2026-11-26T11:59:59.999Z\",\"paired\":null,"
                + "\"closed\":\"2026-11-26T12:00:00.000Z\",\"bytes_from\":0,\"bytes_to\":0,"
                + "\"close_reason\":\"handshake_timeout\"}\n");
  }

  @Test
  void hasEveryFieldWithEveryPrivacySetting() {
    List<String> keys = LinkField.ALWAYS.stream().map(LinkField::key).toList();
    for (Privacy privacy : Privacy.values()) {
      for (LinkRecord link : List.of(Links.closed(NOON), Links.silent(NOON))) {
        assertThat(JsonLine.parse(line(privacy, privacy, link)).keySet())
            .containsExactlyElementsOf(keys);
      }
    }
  }

  @Test
  void hasRoomForTheLongestLine() {
    for (CloseReason reason : CloseReason.values()) {
      LinkRecord longest =
          new LinkRecord(
              Role.BROKER,
              Links.INFO_HASH,
              Links.address("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", 65_535),
              Links.address("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", 65_535),
              NOON.toEpochMilli(),
              NOON.toEpochMilli(),
              NOON.toEpochMilli(),
              -1,
              Long.MAX_VALUE,
              Long.MAX_VALUE,
              reason,
              -1);
      assertThat(line(Privacy.FULL, Privacy.FULL, longest).length())
          .isLessThanOrEqualTo(LinkLines.MAX_BYTES);
    }
  }

  @Test
  void recognizesItsOwnRecords() {
    for (Privacy privacy : Privacy.values()) {
      for (LinkRecord link : List.of(Links.closed(NOON), Links.silent(NOON))) {
        String line = line(privacy, privacy, link);
        assertThat(WrittenRecord.closed(line.strip())).isEqualTo(NOON);
        assertThat(WrittenRecord.closed(line.substring(0, line.length() - 2))).isNull();
      }
    }
  }

  // ---- values

  private LinkLines lines(Privacy privacy) {
    return new LinkLines(privacy, privacy, pseudonyms);
  }

  private @Nullable String address(Privacy privacy, String host, int port) {
    return lines(privacy).address(Links.address(host, port));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.77,                  192.0.2.77:443,                192.0.2.0/24",
    "255.255.255.255,             255.255.255.255:443,           255.255.255.0/24",
    "::ffff:192.0.2.77,           192.0.2.77:443,                192.0.2.0/24",
    "2001:db8:1:2:3:4:5:6,        [2001:db8:1:2:3:4:5:6]:443,    2001:db8:1::/48",
    "2001:db8:ffff:ffff::,        [2001:db8:ffff:ffff::]:443,    2001:db8:ffff::/48",
    "::1,                         [::1]:443,                     ::/48"
  })
  void writesFullOrTruncatedAddresses(String host, String full, String network) {
    assertThat(address(Privacy.FULL, host, 443)).isEqualTo(full);
    assertThat(address(Privacy.TRUNCATED, host, 443)).isEqualTo(network);
  }

  @Test
  void writesFullOrTruncatedInfoHashes() {
    assertThat(lines(Privacy.FULL).hash(Links.INFO_HASH)).isEqualTo("5a17c0de".repeat(8));
    assertThat(lines(Privacy.TRUNCATED).hash(Links.INFO_HASH)).isEqualTo("5a17c0de");
  }

  @Test
  void omitsValuesWithPrivacyNone() {
    assertThat(address(Privacy.NONE, "192.0.2.77", 443)).isNull();
    assertThat(lines(Privacy.NONE).hash(Links.INFO_HASH)).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void returnsNullWithoutAnInfoHash(Privacy privacy) {
    assertThat(lines(privacy).hash(null)).isNull();
  }

  @Test
  void ignoresThePortInPseudonyms() {
    assertThat(address(Privacy.PSEUDONYM, "192.0.2.77", 443))
        .matches("[0-9a-f]{16}")
        .isEqualTo(address(Privacy.PSEUDONYM, "192.0.2.77", 51_234))
        .isEqualTo(address(Privacy.PSEUDONYM, "::ffff:192.0.2.77", 1))
        .isNotEqualTo(address(Privacy.PSEUDONYM, "192.0.2.78", 443));
    assertThat(lines(Privacy.PSEUDONYM).hash(Links.INFO_HASH))
        .matches("[0-9a-f]{16}")
        .isEqualTo(lines(Privacy.PSEUDONYM).hash(Links.INFO_HASH));
  }
}
