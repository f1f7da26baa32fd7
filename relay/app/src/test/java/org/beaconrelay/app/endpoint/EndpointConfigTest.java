package org.beaconrelay.app.endpoint;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.beaconrelay.app.commands.bridge.BridgeConfig;
import org.beaconrelay.app.commands.bridge.CheckedBridge;
import org.beaconrelay.app.commands.bridge.MaxTunnels;
import org.beaconrelay.app.commands.broker.BrokerConfig;
import org.beaconrelay.app.commands.broker.CheckedBroker;
import org.beaconrelay.app.fixtures.OpenSsl;
import org.beaconrelay.app.fixtures.TestPki;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CheckOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.testing.Needs;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The configurations of bridge and broker.
final class EndpointConfigTest {
  private static final String PIN = "0123456789abcdef".repeat(4);

  @TempDir private Path folder;

  private CertificateAuthority ca;

  @BeforeEach
  void makeCertificates() throws Exception {
    ca = CertificateAuthority.create("bridge CA", InstantSource.system());
    Files.writeString(folder.resolve("ca.pem"), ca.own().certificatePem());
    write("bridge", ca.issueBridge(Validity.LEAF));
    write("broker", ca.issueBroker(Validity.LEAF));
  }

  private void write(String name, KeyedCertificate certificate) throws IOException {
    Files.writeString(folder.resolve(name + ".pem"), certificate.certificatePem());
    Path key = Files.writeString(folder.resolve(name + ".key"), certificate.keyPem());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  /// A whole configuration of a bridge; `--option value` pairs replace or add to it.
  private OptionReader bridge(String... flags) {
    return values(BridgeOptions.ALL, "bridge", "--service", "127.0.0.1:8200", flags);
  }

  private OptionReader broker(String... flags) {
    return values(BrokerOptions.ALL, "broker", "--listen", "127.0.0.1:0", flags);
  }

  private OptionReader values(
      OptionSet options, String name, String key, String value, String... flags) {
    List<String> all =
        new ArrayList<>(
            List.of("--relay", "relay.example.com:443", "--ca", file("ca.pem"), key, value));
    all.addAll(List.of("--cert", file(name + ".pem"), "--key", file(name + ".key")));
    all.addAll(List.of(flags));
    return Flags.values(options, all.toArray(String[]::new));
  }

  private static @Nullable CheckedBridge checkBridge(OptionReader in) {
    return CheckedBridge.check(BridgeConfig.parse(in), Purpose.READ, in);
  }

  private static @Nullable CheckedBroker checkBroker(OptionReader in) {
    return CheckedBroker.check(BrokerConfig.parse(in), Purpose.READ, in);
  }

  private static long bufferBytes(OptionReader in, long memoryBytes) {
    return BufferMemory.check(EndpointConfig.parse(in), memoryBytes, in);
  }

  private static CheckedBridge parse(OptionReader values) {
    CheckedBridge config = checkBridge(values);
    assertThat(values.problems().lines()).isEmpty();
    return Objects.requireNonNull(config);
  }

  private CheckedBridge parseBridge(String... flags) {
    return parse(bridge(flags));
  }

  private List<String> warningsOf(String... flags) {
    OptionReader values = bridge(flags);
    parse(values);
    return values.warnings();
  }

  private CheckedBroker parseBroker(String... flags) {
    OptionReader values = broker(flags);
    CheckedBroker config = checkBroker(values);
    assertThat(values.problems().lines()).isEmpty();
    return Objects.requireNonNull(config);
  }

  private static List<String> problemsOf(OptionReader values) {
    checkBridge(values);
    assertThat(values.problems().exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    return values.problems().lines();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "h:1         | HTTPS://h:2/a?b=c | 1 | https://h:2/a?b=c",
        "a=h:1       | http://h          | a | http://h",
        "a=h:1,h:2   | http://[::1]/     | 2 | http://[::1]/",
        "a=h:1,b=h:2 | b=http://h/?c=d   | b | http://h/?c=d",
        "a=h:1,h:2   | 2=http://h        | 2 | http://h",
      })
  void aHealthCheckBelongsToOneService(String services, String check, String name, URI url) {
    OptionReader values =
        values(BridgeOptions.ALL, "bridge", "--service", services, "--health-check", check);
    assertThat(parse(values).settings().services())
        .filteredOn(service -> service.health() != null)
        .extracting(
            NamedService::offeredName,
            service ->
                BridgeConfig.parse(values)
                    .access()
                    .services()
                    .healthChecks()
                    .get(service.offeredName()))
        .containsExactly(tuple(name, url));
    assertThat(values.line()).doesNotContain("?");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://h/?hidden                      | is for none of the services",
        "c=http://h                            | is for none of the services",
        "a=http://h/1,a=http://h/2             | the service a has two checks",
        "a=http://h/?hidden,a=http://h/?hidden | is there twice",
        "a=https://user:hidden@h               | write a URL without a password",
        "/v1/sys/health                        | such as https://",
        "a=ftp://h                             | such as https://",
        "a=http://h:65536                      | a port from 1 to 65535",
        "a=http://h:0                          | a port from 1 to 65535",
        "a=http:///x                           | such as https://",
        "a=http://h/a b                        | such as https://",
        "a b=http://h                          | is not a name for a service",
      })
  void tellsWhatIsWrongWithAHealthCheck(String check, String advice) {
    OptionReader values =
        values(BridgeOptions.ALL, "bridge", "--service", "a=h:1,b=h:2", "--health-check", check);
    assertThat(problemsOf(values))
        .singleElement()
        .asString()
        .contains(advice)
        .doesNotContain("hidden");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "v2             | 222",
        "V1             | 111",
        "web=v2         | 200",
        "db = off, v2   | 202",
        "3=v1,web=v2    | 201"
      })
  void eachServiceHasItsOwnProxyHeader(String given, String versions) {
    CheckedBridge bridge =
        parseBridge(
            "--service",
            "web=h:1,db=h:2,h:3",
            "--send-proxy",
            given,
            "--caller-addresses",
            "10.0.0.0/8");
    assertThat(
            bridge.settings().services().stream()
                .map(NamedService::proxyHeader)
                .map(header -> header == null ? "0" : String.valueOf(header.version()))
                .collect(Collectors.joining()))
        .isEqualTo(versions);
  }

  @Test
  void aMistypedProxyHeaderIsOneProblem() {
    assertThat(problemsOf(bridge("--send-proxy", "v3", "--caller-addresses", "10.0.0.0/8")))
        .hasSize(1);
  }

  @Test
  void theTestOfOneServiceCanBeOff() {
    CheckedBridge bridge = parseBridge("--service", "web=h:1,db=h:2", "--service-test", "db=off");
    assertThat(bridge.settings().services())
        .extracting(NamedService::isTested)
        .containsExactly(true, false);
  }

  @Test
  void aServiceCanHaveItsOwnLimit() {
    CheckedBridge alone = parseBridge("--service", "web=h:1,db=h:2", "--max-connections", "db=20");
    assertThat(alone.settings().limits().common()).isEqualTo(10_000);
    assertThat(alone.settings().limits().ofServices()).isEqualTo(Map.of("db", 20));

    OptionReader above = bridge("--max-connections", "8200=20, 10");
    assertThat(requireNonNull(checkBridge(above)).settings().limits().common()).isEqualTo(10);
    assertThat(above.warnings()).singleElement().asString().contains("8200=20 has no effect");
  }

  @Test
  void hasDefaults() {
    CheckedBridge bridge = parseBridge();
    assertThat(bridge.settings().route().relays())
        .containsExactly(new HostPort("relay.example.com", 443));
    assertThat(bridge.settings().route().trust()).isEqualTo(new RelayTrust.SystemAuthorities());
    assertThat(bridge.settings().services().getFirst().address()).hasToString("127.0.0.1:8200");
    assertThat(bridge.settings().pool()).isEqualTo(4);
    assertThat(bridge.settings().limits().common()).isEqualTo(10_000);
    assertThat(bridge.endpoint().config().drainTimeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(warningsOf()).isEmpty();

    CheckedBroker broker = parseBroker();
    assertThat(broker.settings().waitTimeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(broker.settings().maxConnections()).isEqualTo(10_000);
  }

  @Test
  void takesEveryOption() throws GeneralSecurityException {
    CheckedBridge bridge =
        parseBridge(
            "--relay", "a:1,[::1]:2",
            "--relay-pin", PIN.toUpperCase(Locale.ROOT) + "," + "fe:".repeat(31) + "fe",
            "--service", "store.internal:8200",
            "--pool", "7",
            "--max-connections", "9",
            "--drain-timeout", "off");
    assertThat(bridge.settings().route().relays())
        .containsExactly(new HostPort("a", 1), new HostPort("::1", 2));
    assertThat(bridge.settings().route().trust())
        .isEqualTo(new RelayTrust.Pins(Set.of(PIN, "fe".repeat(32))));
    assertThat(bridge.settings().pool()).isEqualTo(7);
    assertThat(bridge.settings().limits().common()).isEqualTo(9);
    assertThat(bridge.endpoint().config().drainTimeout()).isZero();

    CheckedBroker broker =
        parseBroker("--relay-ca", file("ca.pem"), "--wait-timeout", "5s", "--listen", "[::1]:9");
    assertThat(broker.settings().route().trust())
        .isEqualTo(new RelayTrust.Authorities(List.of(ca.own().certificate())));
    assertThat(broker.settings().waitTimeout()).isEqualTo(Duration.ofSeconds(5));
    assertThat(broker.settings().listen().getFirst().address().toString()).endsWith(":9");
    assertThat(parseBroker("--relay-tls", "off").settings().route().trust())
        .isEqualTo(new RelayTrust.Plain());
  }

  @ParameterizedTest
  @CsvSource({"100, 64", "257, 128", "384, 192", "65536, 192"})
  void theBuffersFitTheContainer(long containerMib, long bufferMib) {
    assertThat(bufferBytes(bridge(), containerMib << 20)).isEqualTo(bufferMib << 20);
  }

  @Test
  void warnsOfBuffersThatAreLargerThanTheContainer() {
    OptionReader bridge = bridge("--buffer-memory", "1GiB");
    assertThat(bufferBytes(bridge, 384 << 20)).isEqualTo(1 << 30);
    assertThat(bridge.warnings()).singleElement().asString().contains("has only 384 MiB");
  }

  @Test
  void derivesTheTunnelsOfABridgeFromWhatIsScarcest() {
    long plenty = 1L << 40;
    assertThat(MaxTunnels.derive(288 << 20, 384 << 20, 1 << 20)).as("the chart").isEqualTo(5_734);
    assertThat(MaxTunnels.derive(96 << 20, 128 << 20, 1 << 20)).isEqualTo(1_024);
    assertThat(MaxTunnels.derive(64 << 20, plenty, 1 << 20)).isEqualTo(2_457);
    assertThat(MaxTunnels.derive(plenty, plenty, 1_024)).isEqualTo(896);
    assertThat(MaxTunnels.derive(plenty, plenty, Integer.MAX_VALUE)).isEqualTo(200_000);
  }

  @Test
  void describesWhatIsInEffect() {
    OptionReader bridge = bridge("--relay-pin", PIN, "--max-tunnels", "5000");
    bufferBytes(bridge, 1L << 40);
    parse(bridge);
    assertThat(bridge.line())
        .isEqualTo(
            ("config relay=relay.example.com:443(flag) relay-pin=%s(flag) relay-ca=none"
                 + " relay-tls=on proxy=off identity=none ca=%s(flag) cert=%s(flag) key=%s(flag)"
                 + " show-names=off require-post-quantum=off buffer-memory=192MiB(derived)"
                 + " drain-timeout=30s drain-idle-timeout=off finish-timeout=1d admin=off"
                 + " identity-store=none store-mount=beacon store-path=identity"
                 + " store-token-file=none store-role=none store-jwt-file=none"
                 + " store-login=kubernetes store-ca=host store-server-name=none"
                 + " store-client-cert=none store-client-key=none store-namespace=none"
                 + " store-max-age=1h service=127.0.0.1:8200(flag) health-check=off service-test=on"
                 + " pool=4 send-proxy=off caller-addresses=off certificate-lifetime=7d"
                 + " max-connections=10000 max-tunnels=5000(flag)"
                 + " max-tunnels-per-broker=2500(derived) access-log=off log-address=full"
                 + " retention=7d max-log-lines-per-broker=off log-level=info")
                .formatted(PIN, file("ca.pem"), file("bridge.pem"), file("bridge.key")));
    OptionReader broker = broker();
    checkBroker(broker);
    assertThat(broker.line())
        .contains(" relay-pin=none relay-ca=java relay-tls=on ")
        .endsWith(
            " listen=127.0.0.1:0(flag) socket-mode=umask socket-group=none invite=none"
                + " token-file=none max-connections=10000 wait-timeout=30s log-level=info");
  }

  @Test
  void comparesTheDescriptorLimitWithTheConnections() {
    OptionReader tooFew = bridge();
    CheckedEndpoint.checkDescriptors(tooFew, 512, 64);
    assertThat(tooFew.problems().lines())
        .containsExactly(
            "descriptor limit: 64 open files are too few: raise the limit (ulimit -n, LimitNOFILE)"
                + " to 640");
    OptionReader some = bridge();
    CheckedEndpoint.checkDescriptors(some, 1000, 1024);
    assertThat(some.problems().isEmpty()).isTrue();
    assertThat(some.warnings())
        .containsExactly(
            "max-connections 1000: 1024 open files are enough for 896 connections. Lower it, or"
                + " raise the limit (ulimit -n, LimitNOFILE) to 1128");
    OptionReader enough = bridge();
    CheckedEndpoint.checkDescriptors(enough, 100_000, Integer.MAX_VALUE);
    assertThat(enough.warnings()).isEmpty();
  }

  /// `beacon check` takes the options of both roles, also from the variables of an operator's
  /// shell.
  @Test
  void aStoreDoesNotChangeTheIdentityOfABroker() {
    OptionReader in =
        values(
            CheckOptions.ALL,
            "broker",
            "--listen",
            "127.0.0.1:0",
            "--identity-store",
            "https://store");
    assertThat(requireNonNull(checkBroker(in)).endpoint().identities()).hasSize(1);
    assertThat(in.problems().lines()).isEmpty();
  }

  @Test
  void tellsEverythingThatIsMissing() {
    assertThat(problemsOf(Flags.values(BridgeOptions.ALL)))
        .containsExactly(
            "--relay is missing: add --relay HOST:PORT",
            "the identity is missing: add --identity DIR, which creates one, or --ca, --cert and"
                + " --key",
            "--service is missing: add --service [NAME=]ADDRESS");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--relay           | relay     | write HOST:PORT",
        "--relay-pin       | 12        | write the 64 hex digits of sha256=",
        "--relay-ca        | missing   | no such file",
        "--relay-tls       | tunnel    | write on or off",
        "--ca              | missing   | no such file",
        "--cert            | missing   | no such file",
        "--service         | 1:0       | write a port from 1 to 65535",
        "--pool            | 0         | out of range: 1 to 1000",
        "--service         | a=1:2,a=1:3 | several services need different names",
        "--service         | 1:2,1:3   | Only one can have no name",
        "--service         | 1:2,2=1:3 | brokers call the service without a name 2",
        "--service         | unix=1:2,unix:/a | brokers call the service without a name unix",
        "--service         | -!=1:2    | is not a name for a service",
        "--service         | unix:db   | write an absolute path",
        "--send-proxy      | v2=web    | write web=v2",
        "--service-test    | db=off    | db is none of the services: write 8200",
        "--service-test    | on,off    | has two values for all services",
        "--send-proxy      | v3        | write v1 or v2",
        "--send-proxy      | v2        | needs the networks of the callers: add --caller-addresses",
        "--caller-addresses | 10.0.0.0/8 | has no effect without --send-proxy",
        "--max-connections | db=5      | db is none of the services: write 8200",
        "--max-connections | 5,6       | has two values for all services",
        "--max-connections | 8200=0    | out of range",
        "--max-connections | off       | write a whole number",
        "--drain-timeout   | 5         | needs a unit",
      })
  void tellsWhatIsWrong(String flag, String value, String advice) {
    assertThat(problemsOf(bridge(flag, value)))
        .singleElement()
        .asString()
        .startsWith("flag %s \"%s\": ".formatted(flag, value))
        .contains(advice);
  }

  @Test
  void oneServiceNeedsNoNameBesideOthers() {
    assertThat(parseBridge("--service", "127.0.0.1:8200,db=unix:/run/db").settings().services())
        .extracting(NamedService::name)
        .containsExactly("", "db");
  }

  @Test
  void readsServicesAndListenersWithNames() {
    CheckedBridge bridge = parseBridge("--service", "vault=127.0.0.1:8200,db=unix:/run/db");
    assertThat(bridge.settings().services())
        .containsExactly(
            new NamedService("vault", new ServiceAddress.Tcp(new HostPort("127.0.0.1", 8200))),
            new NamedService("db", new ServiceAddress.Unix("/run/db")));
    CheckedBroker broker = parseBroker("--listen", "127.0.0.1:1=vault,unix:/run/db=db");
    assertThat(broker.settings().listen())
        .containsExactly(
            new Listener(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), "vault"),
            new Listener(UnixDomainSocketAddress.of("/run/db"), "db"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "off          | write 500ms, 10s, 5m, 1h or 7d",
        "0            | a duration needs a unit",
        "0s           | too short: at least 1ms",
        "0ms          | too short: at least 1ms",
        "4294967296ms | too long: at most 4294967295ms",
        "50d          | too long: at most 4294967295ms",
        "3651d        | too long: at most 4294967295ms",
      })
  void refusesAWaitTimeoutThatCannotBeAnnounced(String value, String advice) {
    OptionReader broker = broker("--wait-timeout", value);
    checkBroker(broker);
    assertThat(broker.problems().lines())
        .singleElement()
        .asString()
        .startsWith("flag --wait-timeout \"%s\": ".formatted(value))
        .contains(advice);
  }

  @ParameterizedTest
  @CsvSource({"1ms, 1", "49d, 4233600000", "4294967295ms, 4294967295"})
  void takesAWaitTimeoutThatCanBeAnnounced(String value, long ms) {
    assertThat(parseBroker("--wait-timeout", value).settings().waitTimeout())
        .isEqualTo(Duration.ofMillis(ms));
  }

  /// The CA was renewed with its old key, so one certificate belongs to both.
  @Test
  @Needs("openssl")
  void servesTwoCasWithOneCertificate() throws Exception {
    Path caKey = Files.writeString(folder.resolve("ca.key"), ca.own().keyPem());
    OpenSsl.run(folder, "x509 -in ca.pem -signkey " + caKey + " -days 99 -out renewed.pem");
    CheckedBridge bridge =
        parseBridge(
            "--ca", file("ca.pem") + "," + file("renewed.pem"),
            "--cert", file("bridge.pem") + "," + file("bridge.pem"),
            "--key", file("bridge.key") + "," + file("bridge.key"));
    assertThat(bridge.settings().identities())
        .extracting(EndpointIdentity::infoHash)
        .doesNotHaveDuplicates()
        .hasSize(2);
    assertThat(problemsOf(bridge("--ca", file("ca.pem") + "," + file("ca.pem"))))
        .contains(
            "flag --ca \"%s,%1$s\": %1$s is there twice: remove one".formatted(file("ca.pem")));
  }

  @Test
  void refusesTwoWaysToTrustTheRelay() {
    assertThat(problemsOf(bridge("--relay-pin", PIN, "--relay-ca", file("ca.pem"))))
        .containsExactly(
            "flag --relay-ca \"%s\": cannot be combined with --relay-pin: remove one of them"
                .formatted(file("ca.pem")));
  }

  @Test
  void refusesTrustWithoutTls() {
    assertThat(
            problemsOf(
                bridge("--relay-tls", "off", "--relay-pin", PIN, "--relay-ca", file("ca.pem"))))
        .hasSize(2)
        .allMatch(
            line -> line.endsWith(": cannot be combined with --relay-tls off: remove one of them"));
  }

  private void assertRefused(String name, String problem) {
    assertThat(problemsOf(bridge("--cert", file(name + ".pem"), "--key", file(name + ".key"))))
        .singleElement()
        .asString()
        .startsWith("flag --cert \"%s\": ".formatted(file(name + ".pem")))
        .contains(problem);
  }

  @Test
  void refusesACertificateOfAnotherCa() throws Exception {
    write(
        "other",
        CertificateAuthority.create("bridge CA", InstantSource.system())
            .issueBridge(Validity.LEAF));
    assertRefused("other", "is not issued by this bridge CA itself");
  }

  @Test
  void refusesTheCertificateOfTheOtherRole() {
    assertRefused(
        "broker",
        "is a broker's (clientAuth), not a bridge's (serverAuth); give one that the CA of --ca has"
            + " issued for a bridge");
    OptionReader broker = values(BrokerOptions.ALL, "bridge", "--listen", "127.0.0.1:0");
    assertThat(checkBroker(broker)).isNull();
    assertThat(broker.problems().lines())
        .last()
        .asString()
        .contains("is a bridge's (serverAuth), not a broker's (clientAuth)");
  }

  @Test
  @Needs("openssl")
  void refusesACertificateWithoutUsage() throws Exception {
    TestPki.create(folder).issue("plain");
    assertRefused(
        "plain", "is not for exactly one role: its extended key usage must have either serverAuth");
  }

  @Test
  @Needs("openssl")
  void refusesACertificateForBothRoles() throws Exception {
    TestPki.create(folder).issue("both", "extendedKeyUsage=serverAuth,clientAuth");
    assertRefused("both", "is not for exactly one role: its extended key usage must have either");
  }

  @Test
  void refusesAnExpiredCa() throws Exception {
    write("bridge", issuedDaysAgo(3651, 3650));
    assertThat(problemsOf(bridge()))
        .singleElement()
        .asString()
        .startsWith("flag --ca \"%s\": expired at 20".formatted(file("ca.pem")))
        .endsWith("; give a CA that is valid now, and a certificate that it has issued");
  }

  @Test
  void warnsOfWhatExpiresSoon() throws Exception {
    write("bridge", issuedDaysAgo(365 - 31, 365));
    assertThat(warningsOf()).isEmpty();

    KeyedCertificate late = issuedDaysAgo(365 - 29, 365);
    write("bridge", late);
    assertThat(warningsOf())
        .containsExactly(
            "the certificate of --cert expires at %s. Replace it"
                .formatted(late.certificate().getNotAfter().toInstant()));

    write("bridge", issuedDaysAgo(3650 - 29, 3650));
    assertThat(warningsOf())
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .startsWith("the bridge CA of --ca expires at 20")
                    .contains(". Create a new CA, "),
            second -> assertThat(second).startsWith("the certificate of --cert expires at 20"));
  }

  @Test
  void saysNothingOfANewCertificateForADay() throws Exception {
    write("bridge", ca.issueBridge(Duration.ofDays(1)));
    assertThat(warningsOf()).isEmpty();
  }

  @Test
  @Needs("openssl")
  void warnsOfNamesThatTheRelayMustNotSee() throws Exception {
    TestPki.create(folder)
        .issue("store", "extendedKeyUsage=serverAuth", "subjectAltName=DNS:store.prod.svc");
    String[] files = {"--cert", file("store.pem"), "--key", file("store.key")};
    assertThat(warningsOf(files))
        .contains(
            "the certificate of --cert contains names, so it is not shown to the relay. Use a"
                + " certificate without names, as beacon pki creates them, or allow the names with"
                + " --show-names on. The relay would see: subject CN=store, DNS store.prod.svc");

    OptionReader values = bridge("--cert", files[1], "--key", files[3], "--show-names", "on");
    assertThat(parse(values).settings().identities().getFirst().showNames()).isTrue();
    assertThat(values.warnings()).noneMatch(warning -> warning.contains("names"));
    assertThat(values.line()).contains(" show-names=on(flag) ");
  }

  @Test
  void refusesAnExpiredCertificate() throws IOException, PkiException {
    write("late", issuedDaysAgo(10, 5));
    assertRefused("late", "expired at ");
  }

  @Test
  void refusesACaOfTheFuture() throws Exception {
    write("bridge", issuedDaysAgo(-10, 5));
    assertThat(problemsOf(bridge()))
        .singleElement()
        .asString()
        .startsWith("flag --ca \"%s\": is not valid before ".formatted(file("ca.pem")));
  }

  /// Replaces the CA by one made at another time, and issues a bridge's certificate then.
  private KeyedCertificate issuedDaysAgo(int days, int lifetimeDays)
      throws PkiException, IOException {
    InstantSource then = InstantSource.offset(InstantSource.system(), Duration.ofDays(-days));
    CertificateAuthority past = CertificateAuthority.create("bridge CA", then);
    Files.writeString(folder.resolve("ca.pem"), past.own().certificatePem());
    return past.issueBridge(Duration.ofDays(lifetimeDays));
  }

  @Test
  void refusesAKeyOfAnotherCertificate() {
    assertThat(problemsOf(bridge("--key", file("broker.key"))))
        .singleElement()
        .asString()
        .startsWith("flag --key \"%s\": is not the private key".formatted(file("broker.key")));
  }

  @Test
  void warnsOfAKeyThatEverybodyCanRead() throws IOException {
    Files.setPosixFilePermissions(
        folder.resolve("bridge.key"), PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(warningsOf())
        .singleElement()
        .asString()
        .startsWith("every user of this host can read the private key ");
  }
}
