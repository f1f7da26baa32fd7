package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EchoThroughEndpoints;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Squid is the only way to the relay. It requires a login, and only it resolves the relay's name.
@Timeout(120)
@Needs({"squid", "openssl"})
@Tag("system")
final class SquidIT {
  private static final String RELAY = "relay.corp.invalid";

  @TempDir private Path folder;

  private Process startSquid(int port, int relayPort) throws Exception {
    String squid = Tools.find("squid");
    Path login = Path.of("/usr/lib/squid/basic_ncsa_auth");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(
        folder.resolve("users"),
        "jane:" + Programs.run(folder, Tools.find("openssl"), "passwd", "-apr1", "s:cr@t"));
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 %s\n".formatted(RELAY));
    Path config =
        Files.writeString(
            folder.resolve("squid.conf"),
            """
            http_port 127.0.0.1:%d
            hosts_file %s
            auth_param basic program %s %s
            acl known proxy_auth REQUIRED
            acl relay port %d
            http_access allow CONNECT known relay
            http_access deny all
            pid_filename none
            cache_log /dev/null
            access_log none
            cache deny all
            """
                .formatted(
                    port, folder.resolve("hosts"), login, folder.resolve("users"), relayPort));
    return Programs.startServer(folder, port, squid, "-N", "-f", config.toString());
  }

  private EchoThroughEndpoints start(RelayJar relay, String proxy, String... options)
      throws Exception {
    String[] all = new String[options.length + 4];
    all[0] = "--relay";
    all[1] = RELAY + ":" + relay.address().getPort();
    all[2] = "--relay-pin";
    all[3] = relay.readyLine().certificateSha256();
    System.arraycopy(options, 0, all, 4, options.length);
    return new EchoThroughEndpoints(folder, List.of("env", "HTTPS_PROXY=" + proxy), all);
  }

  @Test
  void reachesTheRelayThroughTheProxy() throws Exception {
    int port = StablePorts.next();
    try (RelayJar relay = RelayJar.readyWithTls(folder)) {
      Process squid = startSquid(port, relay.address().getPort());
      String right = "http://jane:s%%3Acr%%40t@127.0.0.1:%d".formatted(port);
      String none = "http://127.0.0.1:%d".formatted(port);
      try {
        try (EchoThroughEndpoints ends = start(relay, right)) {
          ends.assertCarries();
          assertNoPassword(ends);
        }
        Path config = Files.writeString(folder.resolve("proxy.conf"), "proxy=" + right);
        try (EchoThroughEndpoints ends = start(relay, none, "--config", config.toString())) {
          ends.assertCarries();
          assertNoPassword(ends);
        }
        try (EchoThroughEndpoints ends = start(relay, none)) {
          ends.bridge()
              .awaitErr(
                  ("no connection to relay %s:%d (proxy 127.0.0.1:%d): the proxy %s wants a login"
                          + " (407). Set BEACON_PROXY=http://USER:PASSWORD@HOST:PORT")
                      .formatted(RELAY, relay.address().getPort(), port, none));
        }
        try (EchoThroughEndpoints ends = start(relay, right.replace("s%3A", "x"))) {
          ends.bridge().awaitErr("rejects this user and password (407)");
          assertNoPassword(ends);
        }
      } finally {
        squid.destroyForcibly();
        squid.waitFor();
      }
    }
  }

  private static void assertNoPassword(EchoThroughEndpoints ends)
      throws IOException, InterruptedException {
    for (BeaconProcess end : List.of(ends.bridge(), ends.broker())) {
      end.terminate();
      Outcome outcome = end.awaitEnd();
      assertThat(outcome.out() + outcome.err())
          .contains(" proxy=http://***@127.0.0.1:")
          .doesNotContain("jane", "cr%40t", "cr@t");
    }
  }
}
