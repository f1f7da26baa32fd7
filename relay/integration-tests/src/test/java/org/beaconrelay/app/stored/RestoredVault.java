package org.beaconrelay.app.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.fixtures.DevVault;
import org.beaconrelay.app.fixtures.Jwts;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;

/// A Vault that gets the entries of a fixture, each time in a new mount.
final class RestoredVault implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final int port = StablePorts.next();
  private final String address = "127.0.0.1:" + port;
  private final HttpClient http = HttpClient.newHttpClient();
  private final Path folder;
  private final DevVault server;
  private int mounts;

  RestoredVault(Path folder) throws IOException {
    this.folder = folder;
    server = new DevVault(folder, port);
    server.awaitReady();
    write("sys/auth/pods", Map.of("type", "jwt"));
  }

  /// Gives each entry its content and its version.
  ///
  /// @return the options that lead there
  List<String> restore(Path entries) throws IOException {
    String mount = "beacon-" + ++mounts;
    write("sys/mounts/" + mount, Map.of("type", "kv-v2"));
    Patience.until(
        PATIENCE, "the mount is ready", () -> post(mount + "/config", Map.of()).statusCode() < 300);
    for (Map.Entry<String, JsonNode> entry : JSON.readTree(entries.toFile()).properties()) {
      for (int version = 0; version < entry.getValue().get("version").asInt(); version++) {
        write(mount + "/data/" + entry.getKey(), Map.of("data", entry.getValue().get("data")));
      }
    }
    return List.of(
        "--identity-store=http://" + address,
        "--store-mount=" + mount,
        "--store-token-file=" + secret("token", "root"));
  }

  /// Sets up the login `pods/broker`.
  ///
  /// @return a file with a token that passes it at any date
  Path admitPods(String infoHash) throws IOException, GeneralSecurityException {
    Jwts keys = new Jwts();
    String audience = "beacon:" + infoHash;
    write("auth/pods/config", Map.of("jwt_validation_pubkeys", List.of(keys.publicPem())));
    write(
        "auth/pods/role/broker",
        Map.of("role_type", "jwt", "user_claim", "sub", "bound_audiences", audience));
    Map<String, ?> claims = Map.of("sub", "pod", "aud", audience, "iat", 1, "exp", 9_000_000_000L);
    return secret("jwt", keys.sign(JSON.writeValueAsString(claims)));
  }

  private Path secret(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(name), text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  private void write(String path, Map<String, ?> body) {
    HttpResponse<String> answer = post(path, body);
    assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isIn(200, 204);
  }

  private HttpResponse<String> post(String path, Map<String, ?> body) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
              .header("X-Vault-Token", "root")
              .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
              .build();
      return http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    http.close();
    server.close();
  }
}
