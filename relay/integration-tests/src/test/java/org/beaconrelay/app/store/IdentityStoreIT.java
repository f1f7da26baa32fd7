package org.beaconrelay.app.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CheckResult;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.DevVault;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Secrets;
import org.beaconrelay.testing.MarkdownPage;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Bridges whose identity is in a real Vault, with the policy of the manual.
///
/// `-Dbeacon.seconds=120` seals it for two minutes.
@Needs("vault")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class IdentityStoreIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int SEALED_S = Integer.getInteger("beacon.seconds", 0);
  private static final int CHANGES = 20;

  @TempDir private Path folder;
  private Processes processes;
  private Processes.Command bridgeCommand;
  private CountingService service;

  private final List<String> said = new CopyOnWriteArrayList<>();
  private final int port = StablePorts.next();
  private DevVault vault;
  private RelayJar relay;
  private String token;
  private String unsealKey;

  @BeforeEach
  void startAll() throws Exception {
    service = new CountingService();
    processes = new Processes(folder);
    relay = processes.startRelay();
    bridgeCommand = withBridgeOptions(withStore("bridge"));
    vault = new DevVault(folder, port);
    unsealKey = find("Unseal Key: (\\S+)", vault.awaitReady());
    Files.writeString(folder.resolve("policy"), ProjectFiles.storePolicy());
    vault("secrets enable -path=beacon kv-v2");
    vault("policy write beacon policy");
    token = vault("token create -policy=beacon -field=token").strip();
    Files.writeString(folder.resolve("token"), token);
  }

  @AfterEach
  void stop() throws Exception {
    try {
      said.add(processes.killAndReadAll());
    } finally {
      processes.close();
      vault.close();
      service.close();
    }
    Secrets.assertHidden(String.join("", said), List.of(token, "PRIVATE KEY"));
  }

  private static String manual() throws IOException {
    return Files.readString(Path.of("../../docs/identity-store.md"));
  }

  private static String find(String pattern, String text) {
    Matcher match = Pattern.compile(pattern).matcher(text);
    assertThat(match.find()).as(pattern).isTrue();
    return match.group(1);
  }

  private String vault(String command) throws Exception {
    return Programs.run(
        folder,
        "sh",
        "-c",
        "VAULT_ADDR=http://127.0.0.1:%d VAULT_TOKEN=root %s %s"
            .formatted(port, Tools.find("vault"), command));
  }

  private List<String> withStore(String... arguments) {
    return Stream.concat(
            Stream.of(arguments),
            Stream.of(
                "--identity-store=http://127.0.0.1:" + port,
                "--store-token-file=" + folder.resolve("token")))
        .toList();
  }

  private Outcome run(String... arguments) {
    Outcome outcome = Outcome.of(withStore(arguments).toArray(String[]::new));
    said.add(outcome.out() + outcome.err());
    return outcome;
  }

  private String succeed(String... arguments) {
    Outcome outcome = run(arguments);
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    return outcome.out();
  }

  private Processes.Command withBridgeOptions(List<String> arguments) {
    return processes
        .command(arguments)
        .through(relay)
        .with("--service=" + service.address(), "--drain-timeout=1s");
  }

  private static void atOnce(List<Runnable> tasks) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<?> result : tasks.stream().map(threads::submit).toList()) {
        result.get();
      }
    }
  }

  private static int probe(int admin, String path) {
    try {
      return ((HttpURLConnection)
              URI.create("http://127.0.0.1:" + admin + path).toURL().openConnection())
          .getResponseCode();
    } catch (IOException e) {
      return 0;
    }
  }

  @Test
  void bridgesShareItAndOutliveASeal() throws Exception {
    int admin = StablePorts.next();
    List<BeaconProcess> bridges =
        List.of(
            bridgeCommand.start("--admin=127.0.0.1:" + admin),
            bridgeCommand.start(),
            bridgeCommand.start());
    bridges.getFirst().awaitErr("there is no bridge CA");
    assertThat(List.of(probe(admin, "/livez"), probe(admin, "/readyz"))).containsExactly(200, 503);
    Set<String> hashes = ConcurrentHashMap.newKeySet();
    atOnce(Collections.nCopies(8, () -> hashes.add(succeed("store", "create"))));
    String ca = vault("kv get -mount=beacon -field=ca identity/bridge");
    assertThat(hashes)
        .containsExactly(Outcome.of(Map.of(), ca.getBytes(UTF_8), "info-hash", "-").out());
    assertThat(succeed("ca").strip()).isEqualTo(ca.strip());
    for (BeaconProcess bridge : bridges) {
      bridge.awaitReady();
    }

    atOnce(
        IntStream.range(0, CHANGES)
            .<Runnable>mapToObj(i -> () -> succeed("invite", "a" + i))
            .toList());
    atOnce(
        IntStream.range(0, 2 * CHANGES)
            .<Runnable>mapToObj(
                i ->
                    () ->
                        succeed(
                            i < CHANGES
                                ? new String[] {"revoke", "a" + i, "--wait=1m"}
                                : new String[] {"invite", "a" + i}))
            .toList());
    List<String> list = succeed("brokers").lines().toList();
    assertThat(list).filteredOn(line -> line.contains(" revoked ")).hasSize(CHANGES);
    assertThat(list).filteredOn(line -> line.contains(" invited ")).hasSize(CHANGES);

    BeaconProcess broker = processes.startBroker(succeed("invite", "cluster"));
    try (Socket open = CountingService.connect(broker.awaitReady().address())) {
      assertThat(CountingService.answers(open, 1)).isTrue();
      vault("operator seal");
      bridges.forEach(bridge -> bridge.awaitErr("Vault is sealed"));
      assertThat(run("revoke", "cluster").err()).contains("sealed", "still has access");
      Thread.sleep(Duration.ofSeconds(SEALED_S));
      try (Socket later = CountingService.connect(broker.awaitReady().address())) {
        assertThat(CountingService.answers(open, 1) && CountingService.answers(later, 1)).isTrue();
      }
      assertThat(probe(admin, "/readyz")).isEqualTo(200);
      assertThat(contentOf(URI.create("http://127.0.0.1:%d/metrics".formatted(admin)).toURL()))
          .contains(
              "\nbeacon_bridge_broker_list_age_seconds ",
              "\nbeacon_bridge_broker_list_max_age_seconds 3600");

      vault("operator unseal " + unsealKey);
      Patience.until(PATIENCE, "Vault is active", () -> run("revoke", "cluster").exitCode() == 0);
      bridges.forEach(bridge -> bridge.awaitErr("denies access to broker cluster: it was revoked"));
      Patience.until(PATIENCE, "the connection ends", () -> !CountingService.answers(open, 1));
    }
  }

  private static String status(int admin) {
    return Outcome.of("status", "--admin=127.0.0.1:" + admin).out();
  }

  private CheckResult check(int admin) throws IOException {
    return CheckResult.of(
        run(
            "check",
            "--json",
            "--relay=127.0.0.1:" + relay.address().getPort(),
            "--relay-pin=" + relay.readyLine().certificateSha256(),
            "--service=" + service.address(),
            "--admin=127.0.0.1:" + admin));
  }

  /// In a process of its own, because the first HTTP client of a JVM fixes settings for all others.
  @Test
  void theCheckReadsTheStoreBesideAHealthCheck() throws Exception {
    succeed("store", "create");
    String health = "--health-check=http://127.0.0.1:%d/v1/sys/health".formatted(port);

    Outcome outcome = withBridgeOptions(withStore("check", "--json")).start(health).awaitEnd();
    assertReadsTheStore(CheckResult.of(outcome), "health");
  }

  /// On a busy host, the first read can time out, which is a warning.
  private static void assertReadsTheStore(CheckResult result, String otherHop) {
    assertThat(result.assertPasses().hops("ok")).contains(otherHop);
    assertThat(Stream.concat(result.hops("ok").stream(), result.hops("warn").stream()))
        .contains("store");
  }

  @Test
  void anOldListIsAProblemAndBeyondItsLimitEndsAccess() throws Exception {
    succeed("store", "create");
    int admin = StablePorts.next();
    BeaconProcess bridge =
        bridgeCommand.startReady("--admin=127.0.0.1:" + admin, "--store-max-age=15s");
    BeaconProcess broker = processes.startBroker(succeed("invite", "cluster"));
    InetSocketAddress address = broker.awaitReady().address();
    try (Socket open = CountingService.connect(address)) {
      assertThat(CountingService.answers(open, 1)).isTrue();
      assertReadsTheStore(check(admin), "list-age");
      vault("token revoke " + token);
      Patience.until(PATIENCE, "status tells it", () -> status(admin).contains(" s old, so "));
      assertThat(status(admin)).containsPattern("\nproblem +the list of brokers .* 403");
      assertThat(check(admin).hops("fail")).containsExactly("store", "list-age");
      Patience.until(PATIENCE, "the connection ends", () -> !CountingService.answers(open, 1));
    }
    broker.awaitErr("--store-max-age");
    Patience.until(
        PATIENCE, "it leaves the relay", () -> status(admin).contains("waiting links  0"));
    assertThat(List.of(probe(admin, "/livez"), probe(admin, "/readyz"))).containsExactly(200, 503);

    Files.writeString(folder.resolve("token"), vault("token create -policy=beacon -field=token"));
    bridge.awaitErr("it works now");
    try (Socket later = CountingService.connect(address)) {
      assertThat(CountingService.answers(later, 1)).isTrue();
    }
    assertThat(status(admin)).contains("waiting links").doesNotContain("\nproblem");
  }

  @Test
  void aBridgeRenewsItsTokenAlsoWhileItWaits() throws Exception {
    BeaconProcess bridge = bridgeCommand.start();
    bridge.awaitErr("is renewed only up to its maximum age");
    token = vault("token create -policy=beacon -period=15s -field=token").strip();
    Files.writeString(folder.resolve("token"), token);
    Patience.until(
        PATIENCE,
        "it is renewed",
        () -> {
          try {
            Thread.sleep(Duration.ofSeconds(1)); // each lookup is a process
            return vault("token lookup " + token).contains("last_renewal");
          } catch (Exception e) {
            throw new AssertionError("the token has ended", e);
          }
        });
  }

  /// A relay pairs the newest link, which is that of the bridge that has started last.
  @Test
  @Tag("system")
  void aBrokerEnrolsAtAnotherBridgeIfOneIsCutOffFromTheStore() throws Exception {
    succeed("store", "create");
    bridgeCommand.startReady();
    String invitation = succeed("invite", "pods", "--reusable");
    Files.writeString(folder.resolve("other"), token);
    BeaconProcess cutOff = startAsService("other");
    cutOff.awaitReady();
    Files.writeString(folder.resolve("other"), "withdrawn");
    try (Socket caller =
        CountingService.connect(processes.startBroker(invitation).awaitReady().address())) {
      assertThat(CountingService.answers(caller, 1)).isTrue();
    }
    cutOff.awaitErr("cannot issue a certificate");
  }

  @Test
  @Tag("system")
  void aRevocationPassesAnExhaustedRateLimitAndOutlivesARollback() throws Exception {
    succeed("store", "create");
    BeaconProcess bridge = bridgeCommand.startReady();
    processes.startBroker(succeed("invite", "cluster")).awaitReady();
    Map<String, String> versions = new LinkedHashMap<>();
    for (String entry : List.of("pages/20", "brokers")) { // that of `cluster`
      versions.put(entry, versionOf(entry));
    }
    succeed("revoke", "cluster", "--wait=60s");
    bridge.awaitErr("denies access to broker cluster: it was revoked");

    for (Map.Entry<String, String> entry : versions.entrySet()) {
      vault(
          "kv rollback -version=%s beacon/identity/%s".formatted(entry.getValue(), entry.getKey()));
    }
    vault(find("\nbao (write sys/quotas/.*)", manual()));
    vault("write sys/quotas/rate-limit/all rate=1 interval=1h");
    Patience.until(PATIENCE, "the limit is used up", () -> probe(port, "/v1/secret/x") == 429);
    bridge.awaitErr("has lost the revocation of broker cluster");
    assertThat(succeed("brokers")).containsPattern("cluster +revoked");
  }

  private String versionOf(String entry) throws Exception {
    return find("current_version +(\\d+)", vault("kv metadata get beacon/identity/" + entry));
  }

  private void createInFormat1() throws Exception {
    String infoHash = succeed("store", "create", "--store-path=identity/other").strip();
    vault("kv get -format=json -field=data beacon/identity/other/key >key.json");
    vault("kv put beacon/identity/key @key.json");
    vault("kv put beacon/identity/brokers relay= info_hash=" + infoHash);
  }

  private String checkWithPolicy(String policy, String tokenOptions) throws Exception {
    Files.writeString(folder.resolve("policy"), policy);
    vault("policy write bridge policy");
    Files.writeString(
        folder.resolve("token"), vault("token create -policy=bridge -field=token " + tokenOptions));
    Outcome outcome = withBridgeOptions(withStore("check", "--json")).start().awaitEnd();
    return outcome.exitCode() + " " + outcome.out();
  }

  @Test
  @Tag("system")
  void theCheckSaysWhetherTheNextStartCanUpgradeFormat1() throws Exception {
    createInFormat1();
    String least = MarkdownPage.of("docs/identity-store.md").code("hcl").getFirst();

    assertThat(checkWithPolicy(least, ""))
        .startsWith("69 ")
        .contains("format 1", "`create` on `bridges`", "beacon store upgrade");
    assertThat(checkWithPolicy(least, "-no-default-policy"))
        .startsWith("0 ")
        .contains("format 1", "sys/capabilities-self");
    assertThat(checkWithPolicy(ProjectFiles.storePolicy(), ""))
        .startsWith("0 ")
        .contains("the next start upgrades");
    assertThat(vault("kv list beacon/identity")).doesNotContain("bridges", "pages");
    assertThat(versionOf("brokers")).isEqualTo("1");

    succeed("store", "upgrade");
    vault("kv rollback -mount=beacon -version=1 identity/brokers");
    assertThat(checkWithPolicy(least, ""))
        .as("no entry is missing")
        .contains("the next start upgrades");
  }

  @Test
  void aConfirmationDoesNotUpgradeFormat1() throws Exception {
    createInFormat1();

    Outcome outcome = run("store", "confirm");

    assertThat(outcome.exitCode()).isOne();
    assertThat(outcome.err()).contains("nothing is confirmed", "beacon store upgrade");
    assertThat(vault("kv list beacon/identity")).doesNotContain("bridges", "pages");
  }

  @Test
  @Tag("system")
  void afterAnUpgradeARevocationNamesABridgeThatHasNotConfirmed() throws Exception {
    createInFormat1();
    String rights = MarkdownPage.of("docs/identity-store.md").code("hcl").getFirst();
    Files.writeString(folder.resolve("policy"), rights);
    vault("policy write bridge policy");
    String least = vault("token create -policy=bridge -field=token");
    Files.writeString(folder.resolve("least"), least);
    BeaconProcess bridge = startAsService("least");
    bridge.awaitErr("needs the right `create`");
    assertThat(run("brokers").err()).contains("no broker was invited yet");
    assertThat(vault("kv list beacon/identity")).doesNotContain("bridges", "pages");

    assertThat(run("store", "upgrade").err())
        .contains("from format 1 to 2")
        .contains(rights.lines().map(String::strip).toList());
    bridge.awaitReady();
    assertThat(succeed("invite", "a", "b").lines().map(line -> line.split(" ", 2)[0]))
        .containsExactlyInAnyOrder("a", "b");

    String invited = versionOf("pages/03"); // that of `a`

    succeed("store", "upgrade"); // a repetition confirms nothing
    Outcome withEarlierBridges = run("revoke", "a", "--wait=0s");
    assertThat(withEarlierBridges.exitCode()).isOne();
    assertThat(withEarlierBridges.err()).contains("beacon store confirm");
    assertThat(run("store", "confirm").err()).containsPattern("report to the store: \\S+/\\d+");
    succeed("revoke", "a", "--wait=60s");

    Files.writeString(folder.resolve("least"), "withdrawn");
    Outcome unconfirmed = run("revoke", "b", "--wait=100ms");
    assertThat(unconfirmed.exitCode()).isEqualTo(1);
    assertThat(unconfirmed.err())
        .containsPattern("have not confirmed .*: \\S+/\\d+ \\(last report");
    assertThat(succeed("brokers")).containsPattern("b +revoked");

    Files.writeString(folder.resolve("least"), least);
    bridge.terminate();
    assertThat(bridge.awaitExitCode()).isZero();
    assertThat(run("revoke", "b").err()).contains("no bridge has reported");

    vault("kv rollback -mount=beacon -version=%s identity/pages/03".formatted(invited));
    assertThat(succeed("brokers")).containsPattern("a +revoked");
  }

  private BeaconProcess startAsService(String tokenFile) throws IOException {
    Path runtime = Files.createDirectories(folder.resolve("run"));
    return withBridgeOptions(List.of("bridge", "--identity-store=http://127.0.0.1:" + port))
        .launchedBy(List.of("env", "RUNTIME_DIRECTORY=" + runtime))
        .start("--store-token-file=" + folder.resolve(tokenFile));
  }

  @Test
  @Tag("system")
  void aReplacedProcessEndsWhenTheStoreRefusesIt() throws Exception {
    succeed("store", "create");
    Files.writeString(folder.resolve("old"), token);
    BeaconProcess earlier = startAsService("old");
    earlier.awaitReady();
    try (Socket open =
        CountingService.connect(
            processes.startBroker(succeed("invite", "cluster")).awaitReady().address())) {
      assertThat(CountingService.answers(open, 1)).isTrue();
      assertThat(startAsService("missing").awaitEnd().err())
          .contains("the earlier process goes on");
      startAsService("token").awaitReady();
      assertThat(CountingService.answers(open, 1)).isTrue();
      Files.writeString(folder.resolve("old"), "withdrawn");
      earlier.awaitErr("would miss revocations: the store refuses it");
      assertThat(earlier.awaitExitCode()).isZero();
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  @Test
  @Tag("system")
  void aDirectoryMovesThereAndNoOtherMountGetsItsKey() throws Exception {
    String directory = folder.resolve("bridge").toString();
    Processes.Command fromDirectory =
        withBridgeOptions(List.of("bridge", "--identity=" + directory));
    BeaconProcess before = fromDirectory.startReady();
    InetSocketAddress broker =
        processes
            .startBroker(Outcome.of("invite", "cluster", "--identity=" + directory).out())
            .awaitReady()
            .address();
    succeed("store", "import", directory);
    assertThat(succeed("ca")).isEqualTo(Outcome.of("ca", "--identity=" + directory).out());
    assertThat(Outcome.of("revoke", "cluster", "--identity=" + directory).err())
        .contains("imported", "still has access");
    Outcome refused = fromDirectory.start().awaitEnd();
    assertThat(refused.exitCode()).isEqualTo(78);
    assertThat(refused.err()).contains("--identity-store", "delete the file `imported`");
    before.awaitErr("revocations there do not arrive here");
    bridgeCommand.startReady();
    before.terminate();
    before.awaitExitCode();
    try (Socket caller = CountingService.connect(broker)) {
      assertThat(CountingService.answers(caller, 1)).isTrue();
    }

    vault("kv delete -mount=beacon identity/key");
    assertThat(run("store", "create").err()).contains("Restore it");
    Files.writeString(folder.resolve("token"), "root");
    vault("secrets enable -path=old -version=1 kv");
    assertThat(run("store", "import", directory, "--store-mount=old").err()).contains("version 2");
    assertThat(run("store", "create", "--store-mount=typo").err()).contains("no such mount");
    vault("write secret/config delete_version_after=1h");
    assertThat(run("store", "create", "--store-mount=secret").err())
        .contains("-versions=1 identity/key");
    vault("write secret/config delete_version_after=0s");
    vault("kv undelete -mount=secret -versions=1 identity/key");
    succeed("store", "create", "--store-mount=secret");
  }
}
