package org.beaconrelay.app.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An old process ends when a restart withdraws access that it gives, and only then.
/// `EndpointGrantsTest` has the single options.
@Tag("slow")
final class WithdrawnAccessIT extends TakeOverFixture {
  private static final String STOPPING = "stopping the earlier process";

  private CountingService service;

  @BeforeEach
  void startRelayAndService() throws IOException {
    service = new CountingService();
    startReady("relay");
  }

  @AfterEach
  void stopService() throws IOException {
    service.close();
  }

  @Test
  void onlyTheProcessesWithARemovedServiceEnd() throws Exception {
    BeaconProcess withA = replace("bridge", "--service", services("a"));
    replace("broker", "--listen", "127.0.0.1:%d=a".formatted(brokerPort));
    try (Socket atA = call()) {
      BeaconProcess withB = replace("bridge", "--service", services("a", "b"));
      withA.awaitErr("another process takes");
      try (Socket atB = call()) {
        BeaconProcess same = replace("bridge", "--service", services("b", "a"), "--pool", "2");
        assertThat(withB.err() + same.err()).doesNotContain(STOPPING);
        assertThat(CountingService.answers(atB, 1)).isTrue();

        BeaconProcess last = replace("bridge", "--service", services("a"));
        last.awaitErr("the change of --service withdraws access");
        assertEnds(withB);
        assertThat(CountingService.answers(atB, 1)).isFalse();
        assertThat(last.err()).doesNotContain(STOPPING + " " + pidOf(withA));
        assertThat(CountingService.answers(atA, 1)).isTrue();
      }
    }
  }

  @Test
  void aBrokerEndsWhenItsListenerIsNarrowed() throws Exception {
    replace("bridge", "--service", service.address());
    BeaconProcess first = replace("broker", "--listen", "127.0.0.1:" + brokerPort);
    try (Socket open = call()) {
      String other = ",127.0.0.1:" + StablePorts.next();
      assertThat(replace("broker", "--listen", "127.0.0.1:" + brokerPort + other).err())
          .doesNotContain(STOPPING);
      assertThat(CountingService.answers(open, 1)).isTrue();

      replace("broker", "--listen", other.substring(1)).awaitErr("the change of --listen");
      assertEnds(first);
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  @Test
  @Needs("prlimit")
  @Tag("system")
  void aProcessWithoutAFreeDescriptorEndsToo() throws Exception {
    replace("bridge", "--service", service.address());
    BeaconProcess first = replace("broker");
    try (Socket open = call()) {
      replace("broker");
      limitDescriptors(first, 3);
      first.awaitErr("Too many open files");

      BeaconProcess last = replace("broker", "--listen", "127.0.0.1:" + StablePorts.next());
      assertThat(last.err()).contains(STOPPING + " " + pidOf(first));
      first.awaitExitCode();
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  @Test
  void aBridgeEndsWhenItsIdentityMoves() throws Exception {
    Path identity = folder.resolve("identity");
    BeaconProcess first = startWithInvitedBroker(identity);
    try (Socket open = call()) {
      Path copy = folder.resolve("copy");
      assertThat(new ProcessBuilder("cp", "-a", identity + "", copy + "").start().waitFor())
          .isZero();
      replace("bridge", "--service", service.address(), "--identity", copy.toString())
          .awaitErr("the change of --identity");
      assertEnds(first);
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  @Test
  @Tag("system")
  void aReplacedBridgeEndsWhenItsDirectoryIsImported() throws Exception {
    Path identity = folder.resolve("identity");
    BeaconProcess first = startWithInvitedBroker(identity);
    try (Socket open = call()) {
      assertThat(
              replace("bridge", "--service", service.address(), "--identity", identity.toString())
                  .err())
          .doesNotContain(STOPPING);
      assertThat(CountingService.answers(open, 1)).isTrue();

      BridgeFolder.openOrCreate(identity, InstantSource.system()).markImported();
      assertEnds(first);
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  @Test
  @Tag("system")
  void aBrokerThatLacksTheNameOfItsServiceReplacesNone() throws Exception {
    String identity = folder.resolve("identity").toString();
    replace("bridge", "--service", services("a"), "--identity", identity);
    List<String> invite = List.of("invite", "app", "--reusable", "--identity", identity);
    Path invitation = folder.resolve("invitation");
    Files.writeString(invitation, BeaconProcess.start(List.of(), folder, invite).awaitEnd().out());
    String named = "127.0.0.1:%d=a".formatted(brokerPort);
    BeaconProcess first = replace("broker", "--invite", "@" + invitation, "--listen", named);
    try (Socket open = call()) {
      try (BeaconProcess unnamed = start("broker", "--invite", "@" + invitation)) {
        unnamed.awaitErr("Write --listen ADDRESS=a");
        call().close();
        assertThat(first.err()).doesNotContain("another process takes");
      }

      replace("broker", "--invite", "@" + invitation, "--listen", named);
      first.awaitErr("another process takes");
      assertThat(CountingService.answers(open, 1)).isTrue();
    }
  }

  @Test
  @Tag("system")
  void onlyARestartThatSucceedsRecordsItsServices() throws Exception {
    Path identity = folder.resolve("identity");
    replace("bridge", "--service", services("a"), "--identity", identity.toString());
    BridgeFolder saved = BridgeFolder.open(identity, InstantSource.system());

    String dead = "typo=127.0.0.1:" + StablePorts.next();
    BeaconProcess failing = start("bridge", "--service", dead, "--identity", identity.toString());
    failing.awaitErr("connection refused");
    failing.close();
    replace("bridge", "--service", services("a", "b"), "--identity", identity.toString());

    assertThat(saved.offered()).containsExactly("a", "b");
    assertThat(saved.readText("services")).doesNotContain("typo");
  }

  @Test
  void aProcessThatCannotRecordItsGrantsEnds() throws Exception {
    BeaconProcess first = replace("bridge", "--service", services("a", "b"));
    replace("broker", "--listen", "127.0.0.1:%d=b".formatted(brokerPort));
    Files.createDirectory(folder.resolve("run-bridge/.grants." + pidOf(first)));
    try (Socket open = call()) {
      assertThat(replace("bridge", "--service", services("a")).err())
          .contains(STOPPING + " " + pidOf(first), "the access that it gives is unknown");
      assertEnds(first);
      assertThat(first.err()).contains("cannot record the access");
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  private BeaconProcess startWithInvitedBroker(Path identity) throws Exception {
    BeaconProcess bridge =
        replace("bridge", "--service", service.address(), "--identity", identity.toString());
    List<String> invite = List.of("invite", "app", "--identity", identity.toString());
    Path invitation = folder.resolve("invitation");
    Files.writeString(invitation, BeaconProcess.start(List.of(), folder, invite).awaitEnd().out());
    replace("broker", "--invite", "@" + invitation);
    return bridge;
  }

  private String services(String... names) {
    return String.join(",", Stream.of(names).map(name -> name + "=" + service.address()).toList());
  }

  /// Returns when the process has decided about the earlier ones: it then removes `starting.PID`.
  private BeaconProcess replace(String role, String... options) throws IOException {
    BeaconProcess process =
        startReady(
            role,
            Stream.concat(Stream.of(options), Stream.of("--drain-timeout", "100ms"))
                .toArray(String[]::new));
    Path starting = folder.resolve("run-" + role + "/starting." + pidOf(process));
    Patience.until(PATIENCE, "the end of the start", () -> Files.notExists(starting));
    return process;
  }

  private static long pidOf(BeaconProcess process) {
    return process.figures().pid();
  }

  private Socket call() throws IOException {
    Socket caller = CountingService.connect(new InetSocketAddress(LOOPBACK, brokerPort));
    assertThat(CountingService.answers(caller, 1)).isTrue();
    return caller;
  }
}
