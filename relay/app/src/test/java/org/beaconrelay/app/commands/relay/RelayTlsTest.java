package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.fixtures.OpenSsl;
import org.beaconrelay.app.fixtures.TestPki;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The outer TLS that options and files configure. The files are made by the openssl program.
@Needs("openssl")
final class RelayTlsTest {
  private static final String SELF_SIGNED =
      "req -x509 -key %1$s.key -subj /CN=%1$s -days 99 -out %1$s.pem";

  @TempDir private Path folder;

  private List<String> warnings = List.of();
  private List<String> problems = List.of();

  private void openssl(String arguments) throws IOException, InterruptedException {
    OpenSsl.run(folder, arguments);
  }

  /// Makes `NAME.key` and a self-signed `NAME.pem`.
  private void make(String name) throws IOException, InterruptedException {
    openssl("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out %s.key".formatted(name));
    openssl(SELF_SIGNED.formatted(name));
  }

  private String read(String name) throws IOException {
    return Files.readString(folder.resolve(name));
  }

  private void write(String name, String content) throws IOException {
    Files.writeString(folder.resolve(name), content);
  }

  private RelayTls parse(String... flags) {
    OptionReader values = Flags.values(RelayOptions.ALL, flags);
    RelayTls tls = RelayTls.load(TlsConfig.parse(values), values);
    problems = values.problems().lines();
    warnings = values.warnings();
    return tls;
  }

  private RelayTls parseFiles(String chain, String key) {
    return parse(
        "--tls-cert",
        folder.resolve(chain).toString(),
        "--tls-key",
        folder.resolve(key).toString());
  }

  private String fingerprint(String name) throws IOException, InterruptedException {
    return OpenSsl.fingerprint(folder, name);
  }

  private void assertTaken(RelayTls tls, String name) throws IOException, InterruptedException {
    assertThat(problems).isEmpty();
    assertThat(tls).isInstanceOf(RelayTls.FromFiles.class);
    assertThat(Objects.requireNonNull(tls.identity()).sha256()).isEqualTo(fingerprint(name));
  }

  private void assertRefused(String chain, String key, String atFault, String... problem) {
    parseFiles(chain, key);
    String option = atFault.equals(key) ? "--tls-key" : "--tls-cert";
    assertThat(problems)
        .singleElement()
        .asString()
        .startsWith("flag %s \"%s\": ".formatted(option, folder.resolve(atFault)))
        .contains(problem);
  }

  @Test
  void makesACertificateOfItsOwnEachTime() {
    RelayTls first = parse();
    RelayTls second = parse("--tls", "self-signed");
    assertThat(first.label()).isEqualTo("self-signed");
    assertThat(second.label()).isEqualTo("self-signed");
    assertThat(Objects.requireNonNull(first.identity()).sha256())
        .matches("[0-9a-f]{64}")
        .isNotEqualTo(Objects.requireNonNull(second.identity()).sha256());
  }

  @Test
  void warnsThatAKeptCertificateExpires() throws Exception {
    InstantSource then = InstantSource.offset(InstantSource.system(), Duration.ofDays(10 - 3650));
    KeyedCertificate old = SelfSigned.make("relay", List.of(), then);
    Files.writeString(folder.resolve("new.pem"), old.certificatePem());
    Path kept = Files.createDirectory(folder.resolve("identity"));
    Files.writeString(kept.resolve("relay.pem"), old.certificatePem() + old.keyPem());
    RelayTls tls = parse("--identity", kept.toString());
    assertThat(Objects.requireNonNull(tls.identity()).sha256()).isEqualTo(fingerprint("new.pem"));
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("the self-signed certificate expires at 20")
        .contains("Delete it from the directory of --identity");
  }

  /// Root runs the relay with the directory of a user who has put a link there.
  @Test
  @Needs(root = true)
  void readsAKeptCertificateWithTheRightsOfItsOwner() throws Exception {
    make("new");
    Path secret = Files.writeString(folder.resolve("secret"), read("new.pem") + read("new.key"));
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    Path kept = Files.createDirectory(folder.resolve("identity"));
    Files.setAttribute(kept, "unix:uid", 47_110);
    Files.createSymbolicLink(kept.resolve("relay.pem"), secret);
    parse("--identity", kept.toString());
    assertThat(problems)
        .singleElement()
        .asString()
        .contains("relay.pem: permission denied", "chown -R");
  }

  @Test
  void switchesItOff() {
    assertThat(parse("--tls", "off")).isEqualTo(new RelayTls.Off());
    assertThat(problems).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out relay.key",
        "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out relay.key",
        "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out relay.key",
        "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:3072 -out relay.key",
        "genpkey -algorithm ED25519 -out relay.key",
        "ecparam -name prime256v1 -genkey -out relay.key",
        "ecparam -name secp384r1 -genkey -noout -out relay.key",
        "genrsa -traditional -out relay.key 2048"
      })
  void takesKeysOfEveryKind(String makeKey) throws Exception {
    openssl(makeKey);
    openssl(SELF_SIGNED.formatted("relay"));
    assertTaken(parseFiles("relay.pem", "relay.key"), "relay.pem");
    assertThat(warnings).isEmpty();
  }

  @Test
  void takesAChainAndOneFileForBoth() throws Exception {
    TestPki.create(folder).issue("relay");
    write("chain.pem", read("relay.pem") + read("ca.pem"));
    assertTaken(parseFiles("chain.pem", "relay.key"), "relay.pem");

    write("both.pem", read("relay.key") + read("relay.pem"));
    assertTaken(parseFiles("both.pem", "both.pem"), "relay.pem");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pkey -in relay.key -aes256 -passout pass:secret -out encrypted.key",
        "ec -in relay.key -aes256 -passout pass:secret -out encrypted.key"
      })
  void saysHowToDecryptAKey(String encrypt) throws Exception {
    make("relay");
    openssl(encrypt);
    assertRefused("relay.pem", "encrypted.key", "encrypted.key", "encrypted", "openssl pkey -in");
  }

  @Test
  void saysThatDerIsNoPem() throws Exception {
    make("relay");
    openssl("x509 -in relay.pem -outform DER -out relay.der");
    openssl("pkey -in relay.key -outform DER -out key.der");
    parseFiles("relay.der", "key.der");
    assertThat(problems)
        .hasSize(2)
        .allMatch(line -> line.contains("PEM") && line.contains("-inform DER"));
  }

  @Test
  void asksForPemInPlaceOfOtherBinaryFormats() throws Exception {
    make("relay");
    openssl("crl2pkcs7 -nocrl -certfile relay.pem -outform DER -out relay.p7b");
    parseFiles("relay.p7b", "relay.p7b");
    assertThat(problems).hasSize(2).allMatch(line -> line.endsWith("Export it as PEM"));
  }

  @Test
  void refusesAKeyOfAnotherCertificate() throws Exception {
    make("relay");
    make("other");
    assertRefused("relay.pem", "other.key", "other.key", "not the private key of the certificate");
  }

  @Test
  void refusesAChainInTheWrongOrder() throws Exception {
    TestPki.create(folder).issue("relay");
    write("chain.pem", read("ca.pem") + read("relay.pem"));
    assertRefused("chain.pem", "relay.key", "chain.pem", "out of order");
  }

  @Test
  void refusesAChainThatHasACertificateTwice() throws Exception {
    make("relay");
    write("twice.pem", read("relay.pem").repeat(2));
    assertRefused("twice.pem", "relay.key", "twice.pem", "number 2 equals number 1");
  }

  @Test
  void refusesATruncatedCertificate() throws Exception {
    make("relay");
    write("cut.pem", read("relay.pem").substring(0, 300));
    assertRefused("cut.pem", "relay.key", "cut.pem", "truncated");
  }

  @Test
  void refusesATruncatedKey() throws Exception {
    make("relay");
    write("cut.key", read("relay.key").substring(0, 100));
    assertRefused("relay.pem", "cut.key", "cut.key", "truncated");
  }

  @Test
  void tellsOfBothFilesTogether() throws Exception {
    write("empty.pem", "");
    parseFiles("empty.pem", "missing.key");
    assertThat(problems)
        .containsExactly(
            "flag --tls-cert \"%s\": is empty".formatted(folder.resolve("empty.pem")),
            "flag --tls-key (not shown, as it may be a secret in place of a file name): no such"
                + " file");
  }

  @Test
  void refusesOneFileWithoutTheOther() throws Exception {
    make("relay");
    parse("--tls-cert", folder.resolve("relay.pem").toString());
    assertThat(problems)
        .containsExactly(
            "flag --tls-cert \"%s\": needs --tls-key FILE too"
                .formatted(folder.resolve("relay.pem")));
    parse("--tls-key", folder.resolve("relay.key").toString());
    assertThat(problems)
        .containsExactly(
            "flag --tls-key \"%s\": needs --tls-cert FILE too"
                .formatted(folder.resolve("relay.key")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"self-signed", "off"})
  void refusesTheTlsOptionTogetherWithFiles(String kind) throws Exception {
    make("relay");
    parse(
        "--tls", kind,
        "--tls-cert", folder.resolve("relay.pem").toString(),
        "--tls-key", folder.resolve("relay.key").toString());
    assertThat(problems)
        .containsExactly(
            "flag --tls \"%s\": cannot be combined with --tls-cert and --tls-key: remove one of them"
                .formatted(kind));
  }

  @Test
  void warnsOfAnExpiredCertificateAndTakesIt() throws Exception {
    make("relay");
    openssl("req -new -key relay.key -subj /CN=old -out old.csr");
    openssl("x509 -req -in old.csr -key relay.key -days -1 -out old.pem");
    assertTaken(parseFiles("old.pem", "relay.key"), "old.pem");
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("the certificate " + folder.resolve("old.pem") + " expired at 20")
        .endsWith("; only endpoints that pin it accept it");
  }

  @Test
  void warnsOfAKeyThatEverybodyCanRead() throws Exception {
    make("relay");
    Path key = folder.resolve("relay.key");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertTaken(parseFiles("relay.pem", "relay.key"), "relay.pem");
    assertThat(warnings)
        .containsExactly(
            "every user of this host can read the private key %s: run chmod o-rwx %1$s"
                .formatted(key));
  }
}
