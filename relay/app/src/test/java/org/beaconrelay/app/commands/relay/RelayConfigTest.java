package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.log.Destination;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.log.Privacy;
import org.beaconrelay.app.log.Retention;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Problems;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.DescriptorPlan;
import org.beaconrelay.server.HeapNeeds;
import org.beaconrelay.server.HostLimits;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.DelaySettings;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.Keepalive;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.ListenSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.transport.Transport;
import org.beaconrelay.testing.InfoHashes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RelayConfigTest {
  private static final HostLimits LIMITS = new HostLimits(20_000, 1 << 20, 16_384, false, 8L << 30);
  private static final long HEAP_BYTES = 192L << 20;

  private Host host = new Host(LIMITS, HEAP_BYTES, 4, true, () -> null);
  private Problems problems = new Problems();

  /// Reads `--option value` pairs, behind `--tls off`. Of the last check.
  private Findings findings = Flags.values(RelayOptions.ALL);

  private CheckedRelay read(String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    if (!all.contains("--tls")) {
      all.addAll(0, List.of("--tls", "off"));
    }
    OptionReader values = Flags.values(RelayOptions.ALL, all.toArray(String[]::new));
    problems = values.problems();
    return check(values);
  }

  private CheckedRelay check(OptionReader in) {
    findings = in;
    return RelayHostCheck.check(RelayConfig.parse(in), host, Purpose.READ, in);
  }

  private Findings findingsOf(String... flags) {
    parse(flags);
    return findings;
  }

  private CheckedRelay parse(String... flags) {
    CheckedRelay config = read(flags);
    assertThat(problems.lines()).isEmpty();
    return config;
  }

  private List<String> problemsOf(String... flags) {
    read(flags);
    return problems.lines();
  }

  @Test
  void hasItsAdminPortAtLoopback() {
    assertThat(parse().admin())
        .contains(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 9443));
    assertThat(findingsOf("--admin", "[::1]:0").warnings()).isEmpty();
    assertThat(parse("--admin", "off").admin()).isEmpty();
    assertThat(findingsOf("--admin", "off").line()).contains(" admin=off(flag) ");
  }

  @Test
  void refusesAnInvalidAdminAddress() {
    assertThat(problemsOf("--admin", "9443"))
        .containsExactly(
            "flag --admin \"9443\": write HOST:PORT, as in 127.0.0.1:8200 (0.0.0.0 lets other hosts"
                + " in); off disables it");
  }

  @ParameterizedTest
  @ValueSource(strings = {"“keys”", "„keys“", "‘keys’", "«keys»"})
  void makesNoFileWithTypographicQuotesInItsName(String name) {
    assertThat(problemsOf("--connection-log", name))
        .singleElement()
        .asString()
        .contains("has typographic quotes: write \" or leave them out");
  }

  @Test
  void hasTheDefaultsOfTheSpecification() {
    DescriptorPlan plan = DescriptorPlan.of(20_000, 4);
    assertThat(parse().settings())
        .isEqualTo(
            new RelaySettings(
                new ListenSettings(
                    List.of(
                        new InetSocketAddress(InetAddress.ofLiteral("0.0.0.0"), 443),
                        new InetSocketAddress(InetAddress.ofLiteral("::"), 443)),
                    null,
                    true),
                AccessSettings.OPEN,
                new EngineSettings(
                    Transport.IO_URING, 4, DataPath.SPLICE, 1 << 20, 48L << 20, plan.maxPipes()),
                new LimitSettings(
                    plan.maxLinks(),
                    4096,
                    1024,
                    128,
                    new DelaySettings(Math.min(4096, plan.maxLinks() / 4), true, true),
                    256,
                    LimitSettings.OFF,
                    200,
                    0,
                    0),
                new TimeoutSettings(
                    Duration.ofSeconds(10),
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ofMinutes(5),
                    new Keepalive(Duration.ofSeconds(30), Duration.ofSeconds(10), 3),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(30)),
                null));
    assertThat(parse().log())
        .isEqualTo(
            new LogSettings(
                new Destination.Off(),
                Privacy.FULL,
                Privacy.FULL,
                new Retention(Duration.ofDays(7))));
    assertThat(findingsOf().warnings()).isEmpty();
  }

  @Test
  void takesEveryOption() {
    CheckedRelay config =
        parse(
            "--listen", "127.0.0.1:0,[::1]:8443",
            "--require-proof", "off",
            "--transport", "epoll",
            "--data-path", "copy",
            "--event-loops", "2",
            "--pipe-size", "64KiB",
            "--pipe-budget", "8MiB",
            "--handshake-timeout", "5s",
            "--max-wait", "1h",
            "--idle-timeout", "7d",
            "--half-close-timeout", "off",
            "--keepalive", "20s,5s,2",
            "--user-timeout", "30s",
            "--max-links", "1000",
            "--max-links-per-address", "400",
            "--max-pending", "30",
            "--max-pending-per-address", "20",
            "--max-waiting-per-hash", "16",
            "--announce-rate-per-address", "5/s",
            "--byte-rate-per-pair", "64KiB",
            "--byte-rate", "1MiB",
            "--allow-from", "10.0.0.0/8,2001:db8::/32",
            "--deny-from", "10.1.2.3",
            "--proxy-protocol-from", "192.0.2.0/24",
            "--drain-timeout", "500ms");

    assertThat(config.settings())
        .isEqualTo(
            new RelaySettings(
                new ListenSettings(
                    List.of(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        new InetSocketAddress(InetAddress.ofLiteral("::1"), 8443)),
                    null,
                    false),
                new AccessSettings(
                    List.of(
                        AddressRange.of(InetAddress.ofLiteral("10.0.0.0"), 8),
                        AddressRange.of(InetAddress.ofLiteral("2001:db8::"), 32)),
                    List.of(AddressRange.of(InetAddress.ofLiteral("10.1.2.3"), 32)),
                    null,
                    List.of(AddressRange.of(InetAddress.ofLiteral("192.0.2.0"), 24))),
                new EngineSettings(
                    Transport.EPOLL,
                    2,
                    DataPath.COPY,
                    64 << 10,
                    8L << 20,
                    DescriptorPlan.of(20_000, 2).maxPipes()),
                new LimitSettings(
                    1000, 400, 30, 20, DelaySettings.NONE, 16, 16, 5, 64 << 10, 1 << 20),
                new TimeoutSettings(
                    Duration.ofSeconds(5),
                    Duration.ofHours(1),
                    Duration.ofDays(7),
                    Duration.ZERO,
                    new Keepalive(Duration.ofSeconds(20), Duration.ofSeconds(5), 2),
                    Duration.ofSeconds(30),
                    Duration.ofMillis(500)),
                null));
  }

  @Test
  void describesWhatIsInEffectAndWhereItIsFrom() {
    assertThat(findingsOf("--listen", "127.0.0.1:0", "--max-wait", "90s").line())
        .isEqualTo(
            "config listen=127.0.0.1:0(flag) tls=off(flag) tls-cert=none tls-key=none identity=none"
                + " require-proof=on transport=io_uring(derived) data-path=splice"
                + " event-loops=4(derived) pipe-size=1MiB pipe-budget=48MiB(derived)"
                + " handshake-timeout=10s max-wait=90s(flag) idle-timeout=off half-close-timeout=5m"
                + " keepalive=30s,10s,3 user-timeout=60s max-links=%d(derived)"
                    .formatted(DescriptorPlan.of(20_000, 4).maxLinks())
                + " max-links-per-address=4096 max-pending=1024 max-pending-per-address=128"
                + " max-waiting-per-hash=256 announce-rate-per-address=200/s delay-bursts=off"
                + " byte-rate-per-pair=off"
                + " byte-rate=off allow-hash-file=off allow-from=off deny-from=off"
                + " proxy-protocol-from=off drain-timeout=30s cluster-listen=off cluster-peers=none"
                + " cluster-dns=none cluster-cert=none cluster-key=none cluster-ca=none"
                + " admin=127.0.0.1:9443"
                + " connection-log=off log-address=full log-hash=full retention=7d log-level=info");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "--listen               | 443     | write HOST:PORT",
        "--tls                  | on      | write self-signed or off",
        "--tls                  | ''      | is empty: give it a value, or leave it out",
        "--require-proof        | true    | write on or off",
        "--transport            | kqueue  | write auto or epoll or io_uring",
        "--data-path            | zerocopy| write splice or copy",
        "--event-loops          | 0       | out of range: 1 to 1024",
        "--event-loops          | 1025    | out of range: 1 to 1024",
        "--event-loops          | two     | write a whole number",
        "--pipe-size            | 1KiB    | out of range: 4KiB to 1GiB",
        "--pipe-size            | 2GiB    | out of range: 4KiB to 1GiB",
        "--pipe-size            | 16MiB   | larger than the pipe budget of one event loop, 12MiB",
        "--pipe-budget          | 255KiB  | too small: at least 256KiB for 4 event loops",
        "--pipe-budget          | off     | write a size",
        "--handshake-timeout    | 10      | needs a unit",
        "--max-wait             | soon    | 0 or off disables it",
        "--idle-timeout         | -1s     | 0 or off disables it",
        "--half-close-timeout   | 11y     | 0 or off disables it",
        "--keepalive            | 30s     | write IDLE,INTERVAL,COUNT",
        "--user-timeout         | 25d     | too long: at most 24d",
        "--max-links            | 1       | out of range: 2 or more",
        "--max-links            | off     | write a whole number",
        "--max-links            | 20000   | raise the limit (ulimit -n, LimitNOFILE) to 22528",
        "--max-links            | 3000000000 | out of range: 2 or more",
        "--max-links-per-address | few    | write a whole number",
        "--max-pending          | -1      | write a whole number",
        "--max-pending-per-address | 1.5  | write a whole number",
        "--max-waiting-per-hash | -1      | write a whole number",
        "--announce-rate-per-address | 200/m | as in 200/s; 0 or off disables it",
        "--announce-rate-per-address | 1000001/s | out of range: 1 to 1000000 per second",
        "--byte-rate-per-pair   | 20M     | write 20MB for bytes, or 20Mbit for bits",
        "--byte-rate            | 1000    | out of range: 1KiB to 1024GiB",
        "--allow-hash-file      | /none   | cannot be read: no such file",
        "--allow-hash-file      | ''      | is empty: give it a value, or leave it out",
        "--allow-from           | nobody  | write networks as in 10.0.0.0/8,2001:db8::/32",
        "--deny-from            | 10.0.0.1/8 | has bits after the 8 bits of its prefix",
        "--proxy-protocol-from  | lb.example.com | is not an IP address",
        "--drain-timeout        | 1x      | 0 or off disables it",
        "--log-address          | short   | write full or truncated or pseudonym or none",
        "--log-hash             | off     | write full or truncated or pseudonym or none",
        "--retention            | 7       | needs a unit",
        "--retention            | 1s      | too short: at least 2s",
        "--retention            | 11y     | 0 or off disables it",
        "--connection-log       | ''      | is empty: give it a value, or leave it out",
        "--max-wait             | ''      | is empty: give it a value, or leave it out"
      })
  void tellsWhatIsWrong(String flag, String value, String advice) {
    assertThat(problemsOf(flag, value))
        .singleElement()
        .asString()
        .startsWith("flag %s \"%s\": ".formatted(flag, value))
        .contains(advice);
    assertThat(problems.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
  }

  @Test
  void tellsAllProblemsTogether() {
    assertThat(
            problemsOf(
                "--drain-timeout", "1x",
                "--transport", "kqueue",
                "--tls", "on",
                "--listen", "443",
                "--max-links", "many"))
        .extracting(line -> line.substring(0, line.indexOf(':')))
        .containsExactly(
            "flag --listen \"443\"",
            "flag --tls \"on\"",
            "flag --transport \"kqueue\"",
            "flag --max-links \"many\"",
            "flag --drain-timeout \"1x\"");
    assertThat(problems.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
  }

  @Test
  void saysWhatReplicasNeed() {
    assertThat(problemsOf("--cluster-dns", "replicas"))
        .containsExactly("flag --cluster-dns \"replicas\": needs --cluster-listen HOST:PORT too");
    assertThat(problemsOf("--cluster-listen", "127.0.0.1:65535", "--cluster-key", "no-such-file"))
        .extracting(line -> line.substring(line.indexOf(": ") + 2))
        .containsExactlyInAnyOrder(
            "must leave the next port for hops: use a lower one",
            "needs --cluster-peers HOST[:PORT] or --cluster-dns NAME too",
            "needs --cluster-cert FILE too",
            "needs --cluster-ca FILE too",
            "no such file");
  }

  @Test
  void refusesTheLastPortForReplicasIfAllElseIsRight(@TempDir Path keys) throws Exception {
    KeyedCertificate own =
        SelfSigned.make("replica", List.of("replica.test"), InstantSource.system());
    Path chain = Files.writeString(keys.resolve("replica.pem"), own.certificatePem());
    Path key = Files.writeString(keys.resolve("replica.key"), own.keyPem());
    String flags =
        ("--cluster-listen 127.0.0.1:65535 --cluster-dns replica.test --cluster-cert %s"
                + " --cluster-ca %1$s --cluster-key %s")
            .formatted(chain, key);
    assertThat(problemsOf(flags.split(" ", -1)))
        .containsExactly(
            "flag --cluster-listen \"127.0.0.1:65535\": must leave the next port for hops: use a"
                + " lower one");
  }

  /// `--check-config` has to refuse each value that a start refuses.
  @ParameterizedTest
  @ValueSource(strings = {"--log-level", "--delay-bursts"})
  void refusesABadValueThatNothingNeedsYet(String flag) {
    assertThat(problemsOf(flag, "loud")).singleElement().asString().startsWith("flag " + flag);
  }

  @Test
  void hasOuterTlsByDefault() {
    CheckedRelay config = check(Flags.values(RelayOptions.ALL));
    assertThat(config.settings().listen().outerTls()).isNotNull().isSameAs(config.tls().identity());
    assertThat(findings.line())
        .contains(" tls=self-signed tls-cert=none tls-key=none identity=none ");
  }

  @Test
  void takesIoUringWhereItCanBeUsed() {
    assertThat(parse().settings().engine().transport()).isEqualTo(Transport.IO_URING);
    assertThat(parse("--transport", "auto").settings().engine().transport())
        .isEqualTo(Transport.IO_URING);
    assertThat(parse("--transport", "epoll").settings().engine().transport())
        .isEqualTo(Transport.EPOLL);
  }

  @Test
  void explainsTheChoiceOfTransport() {
    assertThat(parse().transportReason()).isEqualTo("io_uring is available");
    host = new Host(LIMITS, HEAP_BYTES, 4, true, () -> "forbidden");
    assertThat(parse().settings().engine().transport()).isEqualTo(Transport.EPOLL);
    assertThat(parse().transportReason()).isEqualTo("io_uring is not available: forbidden");
    assertThat(parse("--transport", "auto").transportReason())
        .isEqualTo("io_uring is not available: forbidden");
    assertThat(parse("--transport", "epoll").transportReason()).isEqualTo("configured");
  }

  @Test
  void doesNotProbeIoUringIfEpollIsConfigured() {
    host =
        new Host(
            LIMITS,
            HEAP_BYTES,
            4,
            true,
            () -> {
              throw new AssertionError("io_uring was probed");
            });
    assertThat(parse("--transport", "epoll").transportReason()).isEqualTo("configured");
  }

  @Test
  void refusesIoUringWhereItCannotBeUsed() {
    host = new Host(LIMITS, HEAP_BYTES, 4, true, () -> "forbidden");
    assertThat(problemsOf("--transport", "io_uring"))
        .containsExactly(
            "flag --transport \"io_uring\": io_uring cannot be used here (forbidden); write auto or"
                + " epoll");
    assertThat(problems.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
  }

  @Test
  void switchesLimitsOff() {
    RelaySettings settings =
        parse(
                "--handshake-timeout", "0",
                "--max-wait", "off",
                "--user-timeout", "0",
                "--drain-timeout", "off",
                "--max-links-per-address", "0",
                "--max-pending", "off",
                "--max-pending-per-address", "off",
                "--max-waiting-per-hash", "off",
                "--announce-rate-per-address", "0",
                "--byte-rate-per-pair", "off",
                "--byte-rate", "0")
            .settings();

    assertThat(settings.timeouts().handshake()).isZero();
    assertThat(settings.timeouts().maxWait()).isZero();
    assertThat(settings.timeouts().user()).isZero();
    assertThat(settings.timeouts().drain()).isZero();
    int off = LimitSettings.OFF;
    assertThat(settings.limits())
        .isEqualTo(
            new LimitSettings(
                settings.limits().maxLinks(),
                off,
                off,
                off,
                DelaySettings.NONE,
                off,
                off,
                off,
                0,
                0));
  }

  @ParameterizedTest
  @CsvSource({
    "--announce-rate-per-address=334/s, true, false",
    "--max-pending-per-address=200, false, true",
    "--max-pending-per-address=200 --announce-rate-per-address=334/s, false, false",
    "--max-pending-per-address=200 --announce-rate-per-address=334/s --delay-bursts=on, true, true",
    "--delay-bursts=off, true, true"
  })
  void aLimitThatIsSetChangesOnlyItself(String flags, boolean overPending, boolean overRate) {
    DelaySettings delays = parse(flags.split("[ =]")).settings().limits().delays();
    assertThat(delays.overPending()).isEqualTo(overPending);
    assertThat(delays.overRate()).isEqualTo(overRate);
  }

  @Test
  void warnsIfEveryAddressIsATrustedProxy() {
    assertThat(findingsOf("--proxy-protocol-from", "10.0.0.0/8,::/0").warnings())
        .containsExactly(
            "proxy-protocol-from contains all addresses: every client can claim any source address."
                + " Name only your proxies");
  }

  @Test
  void takesAListOfInfoHashes(@TempDir Path folder) throws IOException {
    InfoHash listed = InfoHashes.random();
    Path list = Files.writeString(folder.resolve("hashes"), listed.toHex() + "\n");
    CheckedRelay config = parse("--allow-hash-file", list.toString());
    assertThat(config.settings().access().allowedHashes())
        .isSameAs(config.hashes())
        .satisfies(hashes -> assertThat(hashes.contains(listed)).isTrue());
    assertThat(findings.warnings()).isEmpty();
    assertThat(findings.line()).contains(" allow-hash-file=" + list + "(flag) ");
    assertThat(parse("--allow-hash-file", "off").hashes()).isNull();

    Files.writeString(list, "# nobody yet");
    assertThat(findingsOf("--allow-hash-file", list.toString()).warnings())
        .containsExactly("allow-hash-file " + list + " is empty: every announce is rejected");
  }

  @Test
  void tellsThatThereAreTooFewDescriptors() {
    host =
        new Host(
            new HostLimits(256, 1 << 20, 16_384, false, 8L << 30),
            HEAP_BYTES,
            4,
            false,
            () -> null);
    assertThat(problemsOf())
        .singleElement()
        .asString()
        .startsWith("descriptor limit: 256 file descriptors are too few: raise the limit");
  }

  @ParameterizedTest
  @ValueSource(ints = {1 << 30, Integer.MAX_VALUE}) // as in many containers, and unlimited
  void limitsLinksByTheHeapIfThereAreManyDescriptors(int openFiles) {
    host =
        new Host(
            new HostLimits(openFiles, 1 << 20, 16_384, false, 8L << 30),
            HEAP_BYTES,
            4,
            false,
            () -> null);
    assertThat(parse().settings().limits().maxLinks()).isEqualTo(HeapNeeds.maxLinks(HEAP_BYTES));
  }

  @ParameterizedTest
  @CsvSource({"512, 384, 181888", "4096, 3072, 838860", "65536, 4096, 4186112"})
  void followsTheMemory(long memoryMib, long heapMib, int maxLinks) {
    HostLimits limits = new HostLimits(1 << 30, 1 << 20, 16_384, false, memoryMib << 20);
    host = new Host(limits, heapMib << 20, 4, false, () -> null);
    assertThat(parse().settings().limits().maxLinks()).isEqualTo(maxLinks);
  }

  @Test
  void derivesABudgetThatIsEnoughForAllEventLoops() {
    host =
        new Host(
            new HostLimits(20_000, 1 << 20, 16, false, 64L << 20),
            HEAP_BYTES,
            8,
            false,
            () -> null);
    assertThat(parse().settings().engine().pipeBudgetBytes()).isEqualTo(8 * 65_536);
  }

  @Test
  void warnsOfPipesThatTheKernelRefuses() {
    host =
        new Host(
            new HostLimits(20_000, 1 << 18, 0, false, 8L << 30), HEAP_BYTES, 4, false, () -> null);
    assertThat(findingsOf().warnings())
        .containsExactly(
            "the kernel allows no pipes of 1MiB, so they get 64KiB. Set the sysctl"
                + " fs.pipe-max-size=1048576, or use --pipe-size 256KiB");
    assertThat(findingsOf("--pipe-size", "256KiB").warnings()).isEmpty();

    host =
        new Host(
            new HostLimits(20_000, 1 << 18, 0, true, 8L << 30), HEAP_BYTES, 4, false, () -> null);
    assertThat(findingsOf().warnings()).isEmpty();
  }

  @Test
  void takesNoMoreLinksThanTheHeapHasRoomFor() {
    host = new Host(LIMITS, 16L << 20, 4, true, () -> null);
    int mostLinks = HeapNeeds.maxLinks(16L << 20);
    assertThat(mostLinks).isBetween(4_000, 10_000);
    assertThat(parse().settings().limits().maxLinks()).isEqualTo(mostLinks);
    assertThat(findingsOf().warnings()).isEmpty();
  }

  @Test
  void warnsOfMoreLinksThanTheHeapHasRoomFor() {
    host = new Host(LIMITS, 16L << 20, 4, true, () -> null);
    CheckedRelay config = parse("--max-links", "10000");
    assertThat(config.settings().limits().maxLinks()).isEqualTo(10_000);
    assertThat(findings.warnings())
        .containsExactly(
            "max-links 10000: the heap of 16MiB has room for about 8192 links, and a relay that"
                + " runs out of heap ends. Start the JVM with -Xmx18m");
    assertThat(findingsOf("--max-links", "8192").warnings()).isEmpty();
  }

  @Test
  void advisesALargeEnoughHeap() {
    assertThat(HeapNeeds.maxLinks(HeapNeeds.heapBytesFor(50_000))).isEqualTo(50_000);
    assertThat(HeapNeeds.maxLinks(1)).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "18000, 2", "100000, 4", "1000000, 64", "20000, 1024"})
  void advisesALargeEnoughDescriptorLimit(int maxLinks, int eventLoops) {
    int openFiles = (int) DescriptorPlan.openFilesFor(maxLinks, eventLoops);
    assertThat(DescriptorPlan.of(openFiles, eventLoops).maxLinks())
        .isBetween(maxLinks, maxLinks + 1024 + (maxLinks == 2 ? 1024 : 0));
  }

  @Test
  void advisesNoDescriptorLimitIfNoneIsEnough() {
    assertThat(DescriptorPlan.openFilesFor(Integer.MAX_VALUE, 1)).isEqualTo(Long.MAX_VALUE);
    assertThat(problemsOf("--max-links", "2147483647"))
        .singleElement()
        .asString()
        .endsWith("links");
  }
}
