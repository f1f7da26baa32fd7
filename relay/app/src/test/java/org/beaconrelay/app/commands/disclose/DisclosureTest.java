package org.beaconrelay.app.commands.disclose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.log.LinkField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads and shows what a relay discloses.
final class DisclosureTest {
  private static final String AT = "2026-11-26T10:00:00.000Z";
  private static final String HASH = "5a17c0de".repeat(8);

  private static final String NO_LINKS = "{\"at\":\"x\",\"links\":[],\"unwritten_records\":0";

  private static Disclosure read(String json) throws IOException {
    try (JsonParser parser = new JsonFactory().createParser(json)) {
      return Disclosure.read(parser);
    }
  }

  private static List<String> print(String json) throws IOException {
    List<String> lines = new ArrayList<>();
    Disclosure.print(new ByteArrayInputStream(json.getBytes(UTF_8)), lines::add);
    return lines;
  }

  private static Map<LinkField, String> link(
      String opened, String role, String pairId, String bytes) {
    Map<LinkField, String> link =
        new EnumMap<>(
            Map.of(
                LinkField.SOURCE,
                "192.0.2.1:5",
                LinkField.OPENED,
                opened,
                LinkField.BYTES_TO,
                bytes));
    if (!role.isEmpty()) {
      link.put(LinkField.INFO_HASH, HASH);
      link.put(LinkField.ROLE, role);
    }
    if (!pairId.isEmpty()) {
      link.put(LinkField.PAIR_ID, pairId);
    }
    return link;
  }

  @Test
  void readsWhatARelayAnswers() throws IOException {
    Disclosure disclosure =
        read(
            """
            {"at":"2026-11-26T10:00:00.000Z","links":[
            {"pair_id":null,"role":"bridge","bytes_to":7}
            ,{"source":"192.0.2.1:5"}
            ],"unwritten_records":3}
            """);
    assertThat(disclosure.at()).isEqualTo(AT);
    assertThat(disclosure.links())
        .containsExactly(
            Map.of(LinkField.ROLE, "bridge", LinkField.BYTES_TO, "7"),
            Map.of(LinkField.SOURCE, "192.0.2.1:5"));
    assertThat(disclosure.unwrittenRecords()).isEqualTo(3);
    assertThat(read("{\"at\":\"x\",\"links\":[\n],\"unwritten_records\":0}"))
        .isEqualTo(new Disclosure("x", List.of(), 0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "404",
        "<html>",
        "[]",
        "{\"links\":[]}",
        "{\"at\":\"x\",\"links\":[{\"role\":\"bridge\"}",
        "{\"at\":\"x\",\"links\":[{\"role\":\"bri",
        "{\"at\":\"x\",\"links\":[{\"role\":\"bridge\"}]",
        "{\"at\":\"x\",\"links\":[{\"name\":\"bridge\"}]}",
        "{\"at\":\"x\",\"links\":[7]}",
        "{\"at\":\"x\",\"links\":[]}",
        "{\"at\":\"x\",\"links\":[],\"unwritten_records\":null}",
        "{\"at\":\"x\",\"links\":[],\"unwritten_records\":0",
        NO_LINKS + ",\"teams\":[{\"name\":\"a\"}",
        NO_LINKS + ",\"teams\":[{\"name\":[]}]}",
        NO_LINKS + ",\"teams\":[7]}",
        NO_LINKS + ",\"teams\":7}",
        "{\"at\":null,\"links\":[],\"unwritten_records\":0}"
      })
  void refusesInvalidDisclosures(String json) {
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> print(json));
  }

  @Test
  void showsTheLinksOfAPairNextToEachOther() {
    List<String> lines =
        new Disclosure(
                AT,
                List.of(
                    link("t1", "", "", "0"),
                    link("t2", "bridge", "", "0"),
                    link("t3", "broker", "aa", "12345"),
                    link("t4", "bridge", "bb", "0"),
                    link("t5", "bridge", "aa", "0"),
                    link("t6", "broker", "bb", "0")),
                0)
            .lines();
    assertThat(lines)
        .startsWith(
            AT + ": 6 links open: 4 of pairs, 1 waiting, 1 others",
            "",
            "info_hash=" + HASH,
            "  pair_id=aa role=bridge source=192.0.2.1:5 opened=t5 bytes_to=0",
            "  pair_id=aa role=broker source=192.0.2.1:5 opened=t3 bytes_to=12345",
            "  pair_id=bb role=bridge source=192.0.2.1:5 opened=t4 bytes_to=0",
            "  pair_id=bb role=broker source=192.0.2.1:5 opened=t6 bytes_to=0",
            "  role=bridge source=192.0.2.1:5 opened=t2 bytes_to=0",
            "",
            "info_hash=-",
            "  source=192.0.2.1:5 opened=t1 bytes_to=0",
            "");
  }

  @Test
  void fitsATerminal() {
    Map<LinkField, String> link = new EnumMap<>(LinkField.class);
    String longest = "[" + "ffff:".repeat(7) + "ffff]:65535";
    for (LinkField field : LinkField.values()) {
      link.put(
          field,
          switch (field) {
            case PAIR_ID -> "f".repeat(16);
            case TAG -> "f".repeat(8);
            case INFO_HASH -> HASH;
            case SOURCE, DESTINATION -> longest;
            case OPENED, PAIRED, CLOSED -> AT;
            case BYTES_FROM, BYTES_TO -> String.valueOf(Long.MAX_VALUE);
            case ROLE, CLOSE_REASON -> "counterpart_lost";
          });
    }
    List<String> lines = new Disclosure(AT, List.of(link), Long.MAX_VALUE).lines();
    assertThat(lines.subList(0, lines.size() - 1)).allMatch(line -> line.length() <= 80);
    assertThat(lines)
        .anyMatch(line -> line.contains("source=" + longest))
        .anyMatch(line -> line.contains("destination=" + longest));
  }

  @Test
  void reportsThatNoLinkIsOpen() {
    assertThat(new Disclosure(AT, List.of(), 0).lines())
        .containsExactly(
            AT + ": 0 links open: 0 of pairs, 0 waiting, 0 others",
            "",
            "This is everything that the relay knows about open links.",
            "Closed ones stay for 5 s in the byte rates of their bridge CA.");
  }

  @Test
  void printsEachListBehindTheLinksAlsoOneOfALaterVersion() throws IOException {
    assertThat(
            print(
                NO_LINKS
                    + """
                    ,"teams":[{"name":"a b","byte_rate":null,"max_links":7}],"replicas":[]
                    ,"later":[{"new":true}],"not_printed":[{"data":"its keys","kept":"for ever"}]}
                    """))
        .endsWith(
            "",
            "teams:",
            "  name=\"a b\" max_links=7",
            "",
            "replicas: none",
            "",
            "later:",
            "  new=true",
            "",
            "The relay can also hold this, and does not print it:",
            "  its keys, kept for ever");
  }

  @Test
  void claimsNothingAboutListsThatTheRelayHasNotSent() throws IOException {
    assertThat(print(NO_LINKS + "}"))
        .endsWith(
            "This is everything that the relay knows about open links.",
            "Closed ones stay for 5 s in the byte rates of their bridge CA.");
  }

  @Test
  void printsARowBeforeItsListHasEnded() {
    List<String> lines = new ArrayList<>();
    byte[] begun = (NO_LINKS + ",\"teams\":[{\"name\":\"a\"},").getBytes(UTF_8);
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> Disclosure.print(new ByteArrayInputStream(begun), lines::add));
    assertThat(lines).endsWith("teams:", "  name=a");
  }

  @Test
  void reportsUnwrittenRecords() {
    assertThat(new Disclosure(AT, List.of(), 2).lines())
        .last()
        .isEqualTo("It also has 2 records of closed links, not yet written to its connection log.");
    assertThat(new Disclosure(AT, List.of(), 1).lines())
        .last()
        .asString()
        .contains(" has 1 record of closed links,");
  }
}
