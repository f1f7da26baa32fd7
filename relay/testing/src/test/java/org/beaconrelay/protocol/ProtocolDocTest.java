package org.beaconrelay.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.testing.MarkdownPage;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Compares the code with docs/protocol.md, which other implementations are built from.
///
/// It is in this module because the module `protocol` cannot depend on [MarkdownPage].
class ProtocolDocTest {
  private static final InfoHash HASH =
      InfoHash.ofHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f");

  private final MarkdownPage page;

  ProtocolDocTest() throws IOException {
    page = MarkdownPage.of("docs/protocol.md");
  }

  @Test
  void announceFieldsHaveTheDocumentedOffsets() {
    assertThat(fields(announceTable()))
        .containsExactly(
            new Field("magic", 0, 4),
            new Field("type", Announce.TYPE_OFFSET, 1),
            new Field("role", Announce.ROLE_OFFSET, 1),
            new Field("flags", Announce.FLAGS_OFFSET, 2),
            new Field("info_hash", Announce.INFO_HASH_OFFSET, InfoHash.LENGTH),
            new Field("wait_ms", Announce.WAIT_MS_OFFSET, 4),
            new Field("tag", Announce.TAG_OFFSET, 4));
    assertThat(end(fields(announceTable()))).isEqualTo(Announce.LENGTH);
  }

  @Test
  void announceFieldsHaveTheValuesOfThePage() {
    Map<String, String> values = new HashMap<>();
    announceTable().forEach(row -> values.put(row.get("field"), row.get("value")));

    assertThat(values.get("magic")).isEqualTo("42 43 4E 31 (\"BCN1\")");
    assertThat(FrameLayout.MAGIC).isEqualTo(0x42434E31);
    assertThat(values.get("type")).isEqualTo("" + Announce.TYPE);

    Map<String, Integer> roles = new HashMap<>();
    Matcher role = Pattern.compile("(\\d+) (\\w+)").matcher(values.get("role"));
    while (role.find()) {
      roles.put(role.group(2).toUpperCase(Locale.ROOT), Integer.valueOf(role.group(1)));
    }
    assertThat(roles)
        .containsExactlyInAnyOrderEntriesOf(
            Map.of("BRIDGE", Role.BRIDGE.code(), "BROKER", Role.BROKER.code()));
  }

  /// Tests all 48 x 256 cases.
  @Test
  void everyByteIsJudgedAsThePageSays() {
    List<Map<String, String>> rules = page.table("byte", "right", "wrong", "answer");
    byte[] good = Announce.of(Role.BROKER, HASH).toBytes();
    for (int offset = 0; offset < Announce.LENGTH; offset++) {
      for (int value = 0; value < 256; value++) {
        byte[] bytes = good.clone();
        bytes[offset] = (byte) value;
        String answer =
            switch (AnnounceCheck.of(bytes, offset + 1)) {
              case AnnounceCheck.Refused(RejectReason reason) -> reason.name();
              case AnnounceCheck.Incomplete(), AnnounceCheck.Complete(_) -> "";
            };
        assertThat(answer)
            .as("byte %d = %02X", offset, value)
            .isEqualTo(answerOnThePage(rules, offset, value));
      }
    }
  }

  private static String answerOnThePage(List<Map<String, String>> rules, int offset, int value) {
    for (Map<String, String> rule : rules) {
      if (set(cell(rule, "byte"), 10).get(offset)) {
        if (set(cell(rule, "right"), 16).get(value)) {
          return "";
        }
        if (cell(rule, "wrong").equals("any other") || set(cell(rule, "wrong"), 16).get(value)) {
          return cell(rule, "answer");
        }
      }
    }
    throw new AssertionError("the page does not describe byte " + offset + " = " + value);
  }

  /// Parses "1", "1, 4", "2 to 7", "1, 4 to 7" or "none".
  private static BitSet set(String text, int radix) {
    BitSet set = new BitSet();
    if (!text.equals("none")) {
      for (String part : text.split(", ", -1)) {
        String[] range = part.split(" to ", -1);
        set.set(
            Integer.parseInt(range[0], radix),
            Integer.parseInt(range[range.length - 1], radix) + 1);
      }
    }
    return set;
  }

  @Test
  void frameFieldsHaveTheDocumentedOffsets() {
    assertThat(fields(frameTable()))
        .containsExactly(
            new Field("magic", 0, 4),
            new Field("type", FrameLayout.TYPE_OFFSET, 1),
            new Field("code", FrameLayout.CODE_OFFSET, 1),
            new Field("retry_after_s", FrameLayout.RETRY_AFTER_OFFSET, 2),
            new Field("pair_id", FrameLayout.PAIR_ID_OFFSET, 8));
    assertThat(end(fields(frameTable()))).isEqualTo(Frame.LENGTH);
  }

  @Test
  void framesHaveTheValuesOfThePage() {
    Map<String, Frame> frames =
        Map.of(
            "WAITING", new Frame.Waiting(),
            "PAIRED", new Frame.Paired(0x1122334455667788L),
            "REJECTED", new Frame.Rejected(RejectReason.RELAY_FULL, 0x99AA),
            "CHALLENGE", new Frame.Challenge());
    Map<String, String> variable =
        Map.of("random", "1122334455667788", "queued", "00", "reason", "08", "seconds", "99AA");
    frames.forEach(
        (name, frame) -> {
          StringBuilder expected = new StringBuilder();
          for (Map<String, String> row : frameTable()) {
            String value = cell(row, name);
            String hex = variable.getOrDefault(value, value.replace(" ", ""));
            expected.append("0".repeat(2 * number(row, "size") - hex.length())).append(hex);
          }
          assertThat(HexFormat.of().withUpperCase().formatHex(frame.toBytes()))
              .as(name)
              .isEqualTo(expected.toString());
        });
  }

  @Test
  void rejectCodesAreThoseOfThePage() {
    List<String> onThePage = new ArrayList<>();
    for (Map<String, String> row : page.table("code", "name", "why", "retry", "retry_after_s")) {
      onThePage.add(
          String.join(
              " ",
              cell(row, "code"),
              cell(row, "name"),
              cell(row, "retry"),
              cell(row, "retry_after_s")));
    }

    assertThat(onThePage)
        .containsExactlyElementsOf(
            Arrays.stream(RejectReason.values())
                .map(
                    reason ->
                        String.join(
                            " ",
                            "" + reason.code(),
                            reason.name(),
                            reason.retryAfterS() > 0 ? "yes" : "no",
                            "" + reason.retryAfterS()))
                .toList());
  }

  @Test
  void proofFieldsHaveTheDocumentedOffsets() {
    List<Map<String, String>> table = page.table("offset", "size", "field of PROOF", "value");

    assertThat(table.stream().map(row -> row.get("field of PROOF") + " " + row.get("offset")))
        .containsExactly(
            "magic 0",
            "type " + Proof.TYPE_OFFSET,
            "zero " + Proof.ZERO_OFFSET,
            "ca_len " + Proof.CA_LENGTH_OFFSET,
            "leaf_len " + Proof.LEAF_LENGTH_OFFSET,
            "sig_len " + Proof.SIGNATURE_LENGTH_OFFSET,
            "reserved " + Proof.RESERVED_OFFSET);
    int end = 0;
    for (Map<String, String> row : table) {
      assertThat(number(row, "offset")).isEqualTo(end);
      end += number(row, "size");
    }
    assertThat(end).isEqualTo(Proof.HEADER_LENGTH);
    assertThat(cell(table.get(1), "value")).isEqualTo("" + Proof.TYPE);
    assertThat(Proof.MAX_LENGTH).isEqualTo(16384);
  }

  /// Checks the example from announce to signature.
  @Test
  void aProofIsTheExampleOfThePage() throws Exception {
    byte[] challenge = example("challenge");
    byte[] nonce = Arrays.copyOfRange(challenge, Frame.LENGTH, challenge.length);
    assertThat(nonce).hasSize(Proof.NONCE_LENGTH);
    assertThat(Frame.parse(challenge)).isEqualTo(new Frame.Challenge());
    byte[] bytes = example("proof");
    if (!(ProofCheck.of(bytes, bytes.length) instanceof ProofCheck.Complete(Proof proof))) {
      throw new AssertionError("no whole proof");
    }
    InfoHash infoHash = InfoHash.ofDer(proof.ca());
    byte[] announce = example("proof-announce");
    assertThat(new Announce(Role.BROKER, true, infoHash, 0).toBytes()).isEqualTo(announce);
    byte[] signed = Proof.signedBytes(Role.BROKER, infoHash, nonce, new byte[0]);
    assertThat(signed).isEqualTo(example("proof-signed"));
    assertThat(sign(signed)).isEqualTo(proof.signature());
    assertThat(new Proof(proof.ca(), proof.leaf(), sign(signed)).toBytes()).isEqualTo(bytes);
    assertThat(verifies(proof.leaf(), signed, proof.signature())).isTrue();
    assertThat(Role.of(certificate(proof.leaf()))).isEqualTo(Role.BROKER);

    byte[] binding = example("proof-binding");
    assertThat(binding).hasSize(Proof.BINDING_LENGTH);
    byte[] signedInTls = Proof.signedBytes(Role.BROKER, infoHash, nonce, binding);
    assertThat(sign(signedInTls)).isEqualTo(example("proof-signature-in-tls"));
    assertThat(verifies(proof.leaf(), signedInTls, sign(signedInTls))).isTrue();
    assertThat(verifies(proof.leaf(), signedInTls, proof.signature())).isFalse();
  }

  private static X509Certificate certificate(byte[] der) throws Exception {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }

  private static boolean verifies(byte[] leaf, byte[] message, byte[] signature) throws Exception {
    PublicKey key = certificate(leaf).getPublicKey();
    ProofAlgorithm algorithm = Objects.requireNonNull(ProofAlgorithm.of(key));
    Signature verifier = algorithm.newSignature();
    verifier.initVerify(key);
    verifier.update(message);
    return verifier.verify(signature);
  }

  /// Uses the private key of the page.
  private static byte[] sign(byte[] message) throws Exception {
    byte[] key = new byte[32];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (0x40 + i);
    }
    Signature signature = ProofAlgorithm.ED25519.newSignature();
    signature.initSign(
        KeyFactory.getInstance("Ed25519")
            .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, key)));
    signature.update(message);
    return signature.sign();
  }

  @Test
  void tagsAreTheExamplesOfThePage() {
    Announce broker = Announce.of(Role.BROKER, HASH);
    assertThat(broker.toBytes(BridgeTag.LIST)).isEqualTo(example("list-announce"));
    assertThat(broker.toBytes(BridgeTag.of(0x5EED0001))).isEqualTo(example("tag-announce"));

    BridgeList list = new BridgeList(List.of(0x5EED0001, 0xC0FFEE02));
    byte[] bytes = Arrays.copyOf(example("bridge-list"), Frame.LENGTH + BridgeList.TAGS_LENGTH);
    assertThat(list.toBytes()).isEqualTo(bytes);
    assertThat(
            BridgeList.read(
                BridgeList.count(bytes), Arrays.copyOfRange(bytes, Frame.LENGTH, bytes.length)))
        .isEqualTo(list);

    bytes[FrameLayout.CODE_OFFSET] = BridgeList.MAX_TAGS + 1;
    assertThat(BridgeList.count(bytes)).isNegative();
    assertThat(BridgeList.count(example("waiting"))).isNegative();
  }

  @Test
  void noExampleOfThePageGoesUnchecked() {
    List<String> checked = new ArrayList<>();
    checked.addAll(announces().keySet());
    checked.addAll(frames().keySet());
    checked.addAll(
        List.of(
            "list-announce",
            "bridge-list",
            "tag-announce",
            "proof-announce",
            "challenge",
            "proof-signed",
            "proof",
            "proof-binding",
            "proof-signature-in-tls"));

    assertThat(page.hexNames())
        .filteredOn(name -> !name.matches("(tunnel|enrolment)-.*")) // the endpoint tests them
        .containsExactlyInAnyOrderElementsOf(checked);
  }

  @TestFactory
  Stream<DynamicTest> announcesAreTheExamplesOfThePage() {
    return announces().entrySet().stream()
        .map(
            example ->
                DynamicTest.dynamicTest(
                    example.getKey(),
                    () -> {
                      byte[] bytes = example(example.getKey());
                      Announce announce = example.getValue();
                      assertThat(announce.toBytes()).isEqualTo(bytes);
                      assertThat(AnnounceCheck.of(bytes, bytes.length))
                          .isEqualTo(new AnnounceCheck.Complete(announce));
                    }));
  }

  @TestFactory
  Stream<DynamicTest> framesAreTheExamplesOfThePage() {
    return frames().entrySet().stream()
        .map(
            example ->
                DynamicTest.dynamicTest(
                    example.getKey(),
                    () -> {
                      byte[] bytes = example(example.getKey());
                      assertThat(example.getValue().toBytes()).isEqualTo(bytes);
                      assertThat(Frame.parse(bytes)).isEqualTo(example.getValue());
                    }));
  }

  private static Map<String, Announce> announces() {
    return Map.of("bridge-announce", new Announce(Role.BRIDGE, false, HASH, 30_000));
  }

  private static Map<String, Frame> frames() {
    return Map.of(
        "waiting", new Frame.Waiting(),
        "paired", new Frame.Paired(0xC0FFEE0123456789L),
        "rejected-relay-full", new Frame.Rejected(RejectReason.RELAY_FULL));
  }

  private byte[] example(String name) {
    return page.hex(name);
  }

  private List<Map<String, String>> announceTable() {
    return page.table("offset", "size", "field", "value");
  }

  private List<Map<String, String>> frameTable() {
    return page.table("offset", "size", "field", "WAITING", "PAIRED", "REJECTED", "CHALLENGE");
  }

  private record Field(String name, int offset, int size) {}

  private static List<Field> fields(List<Map<String, String>> table) {
    return table.stream()
        .map(row -> new Field(cell(row, "field"), number(row, "offset"), number(row, "size")))
        .toList();
  }

  private static int end(List<Field> fields) {
    int end = 0;
    for (Field field : fields) {
      assertThat(field.offset()).as(field.name()).isEqualTo(end);
      end += field.size();
    }
    return end;
  }

  private static int number(Map<String, String> row, String column) {
    return Integer.parseInt(cell(row, column));
  }

  private static String cell(Map<String, String> row, String column) {
    return Objects.requireNonNull(row.get(column), () -> "the page has no " + column);
  }
}
