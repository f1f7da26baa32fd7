package org.beaconrelay.app.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.admin.api.EndpointStatusJson;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.base.pki.CertificateFile;
import org.beaconrelay.base.text.JsonRecords;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.base.text.JsonValue;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The admin port still has each field that 0.8.0 has, with its type and in its order.
///
/// `answers-0.8.0.json` has answers of that release, with one element of each list.
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class AdminJsonIT {
  private static final int PATIENCE_MS = (int) Duration.ofMinutes(1).toMillis();
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final ObjectMapper JSON = new ObjectMapper();

  /// Their fields depend on what has happened.
  private static final Set<String> VARYING =
      Set.of("/brokers", "/relay_tunnels", "/key_exchanges", "/last_problem");

  @TempDir private Path folder;

  private static JsonNode released() throws IOException {
    try (InputStream in = AdminJsonIT.class.getResourceAsStream("answers-0.8.0.json")) {
      return JSON.readTree(in);
    }
  }

  private static void assertKeeps(JsonNode old, JsonNode now, String path, Set<String> skipped) {
    if (old.isNull() || now.isNull() || skipped.contains(path)) {
      return;
    }
    assertThat(now.getNodeType()).as(path).isEqualTo(old.getNodeType());
    if (old.isArray() && !old.isEmpty() && !now.isEmpty()) {
      assertKeeps(old.get(0), now.get(0), path, skipped);
    } else if (old.isObject() && !old.isEmpty()) {
      assertThat(names(now)).as(path).containsSubsequence(names(old));
      names(old)
          .forEach(name -> assertKeeps(old.get(name), now.get(name), path + "/" + name, skipped));
    }
  }

  private static List<String> names(JsonNode object) {
    return object.properties().stream().map(Map.Entry::getKey).toList();
  }

  /// This also covers the lists that are empty in the other test.
  @ParameterizedTest
  @ValueSource(strings = {"bridge /status", "broker /status"})
  void theRecordOfAnEndpointLosesNoField(String page) throws IOException {
    JsonNode old = released().get(page);
    EndpointStatusJson read =
        JsonRecords.read(
            JsonValue.orNull(old.toString().getBytes(UTF_8)), EndpointStatusJson.class);
    assertKeeps(old, JSON.readTree(JsonText.of(read)), "", Set.of());
  }

  private BeaconProcess start(RelayJar relay, EndpointFiles files, String role, String option)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role, option, "--admin=127.0.0.1:0"));
    arguments.add("--relay=127.0.0.1:" + relay.address().getPort());
    arguments.add("--relay-pin=" + relay.readyLine().value("sha256"));
    arguments.addAll(files.options(role));
    BeaconProcess endpoint = BeaconProcess.start(List.of(), folder, arguments);
    endpoint.awaitReady();
    return endpoint;
  }

  private static JsonNode get(BeaconProcess process, String path) throws IOException {
    URI page = URI.create("http://" + process.readyLine().value("admin") + path);
    try (InputStream in = page.toURL().openStream()) {
      return JSON.readTree(in);
    }
  }

  @Test
  @Tag("slow")
  void runningProcessesHaveEachField() throws Exception {
    EndpointFiles files = EndpointFiles.make(folder);
    InfoHash team = InfoHash.of(CertificateFile.readChain(folder.resolve("ca.pem")).getFirst());
    Path teams = Files.writeString(folder.resolve("teams"), team.toHex() + " name=shop\n");
    try (RelayJar relay =
            RelayJar.readyWithTls(folder, "--admin", "127.0.0.1:0", "--allow-hash-file=" + teams);
        ServerSocket service = new ServerSocket(0, 50, LOOPBACK);
        BeaconProcess bridge =
            start(relay, files, "bridge", "--service=127.0.0.1:" + service.getLocalPort());
        BeaconProcess broker = start(relay, files, "broker", "--listen=127.0.0.1:0");
        Socket caller =
            new Socket(
                LOOPBACK,
                Integer.parseInt(broker.readyLine().value("listen").replaceAll(".*:", "")));
        Socket stranger = new Socket(LOOPBACK, relay.address().getPort())) {
      stranger.getOutputStream().write("no handshake\r\n".getBytes(UTF_8)); // for `failures`
      caller.getOutputStream().write(1);
      service.setSoTimeout(PATIENCE_MS);
      try (Socket served = service.accept()) {
        served.setSoTimeout(PATIENCE_MS);
        assertThat(served.getInputStream().read()).isOne();
        Patience.until(
            Duration.ofMillis(PATIENCE_MS),
            "the relay has measured its strain",
            () -> isMeasured(relay));
        Map<String, BeaconProcess> processes =
            Map.of("relay", relay, "bridge", bridge, "broker", broker);
        for (Map.Entry<String, JsonNode> page : released().properties()) {
          String[] roleAndPath = page.getKey().split(" ", -1);
          JsonNode now = get(requireNonNull(processes.get(roleAndPath[0])), roleAndPath[1]);
          if (now.get("links") instanceof ArrayNode links) {
            // Only a waiting bridge link has each field, and links are in no order.
            links.removeIf(link -> !link.has("tag"));
            assertThat(links).isNotEmpty();
          }
          assertKeeps(
              page.getValue(), now, "", roleAndPath[1].equals("/status") ? VARYING : Set.of());
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void replicasHaveEachField() throws Exception {
    try (Replicas twoOfThree = Replicas.start(folder, 2)) {
      JsonNode now = get(twoOfThree.get(0), "/status");
      for (String list : List.of("/replicas", "/absent_replicas")) {
        assertThat(now.at(list)).as(list).isNotEmpty();
        assertKeeps(released().get("relay /status").at(list), now.at(list), list, Set.of());
      }
    }
  }

  private static boolean isMeasured(RelayJar relay) {
    try {
      return get(relay, "/status").hasNonNull("strain");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
