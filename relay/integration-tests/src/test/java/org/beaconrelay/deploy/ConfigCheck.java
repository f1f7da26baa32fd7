package org.beaconrelay.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.identity.directory.BridgeFolder;

/// Lets Beacon check the configuration that a chart gives to its container: `--check-config`.
///
/// @param exitCode 0 if it accepts the configuration
/// @param lines the configuration, warnings and errors that it prints
record ConfigCheck(int exitCode, List<String> lines) {
  private static final Path APP = Release.PROJECT.resolve("relay/app/target");
  private static final String MOUNTED = "/etc/beacon";
  private static final String CLAIMED = "/var/lib/beacon";
  private static final String PROXY = "http://user:password@proxy.example.com:3128";

  /// @param folder stands for `/etc/beacon` and `/var/lib/beacon` of the container
  static ConfigCheck run(Manifests manifests, Path folder)
      throws IOException, InterruptedException {
    writeFiles(manifests, folder);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + Release.PROJECT.resolve("native-config/jvm.options"));
    command.add("-XX:TieredStopAtLevel=1");
    command.add("-XX:SharedArchiveFile=" + APP.resolve("beacon.jsa"));
    command.add("-Djava.library.path=" + APP.resolve("native"));
    command.addAll(List.of("-jar", APP.resolve("beacon.jar").toString()));
    command.addAll(Manifests.texts(manifests.container(), "args"));
    command.add("--check-config");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    manifests
        .environment()
        .forEach(
            (name, value) ->
                builder
                    .environment()
                    .put(
                        name,
                        value
                            .replace(MOUNTED, folder.toString())
                            .replace(CLAIMED, folder.toString())));
    // The only one that a chart takes from a secret is the proxy.
    manifests.secretEnvironment().forEach((name, _) -> builder.environment().put(name, PROXY));
    Process process = builder.start();
    List<String> lines =
        new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    return new ConfigCheck(process.waitFor(), lines);
  }

  private static void writeFiles(Manifests manifests, Path folder)
      throws IOException, InterruptedException {
    if (!manifests.container().has("volumeMounts")) {
      return;
    }
    for (JsonElement element : manifests.container().getAsJsonArray("volumeMounts")) {
      JsonObject mount = element.getAsJsonObject();
      JsonObject volume = volume(manifests, mount.get("name").getAsString());
      if (volume.has("persistentVolumeClaim")) {
        continue; // empty at first
      }
      String path = mount.get("mountPath").getAsString();
      Path target = Files.createDirectories(folder.resolve(path.substring(MOUNTED.length() + 1)));
      if (volume.has("configMap")) {
        String name = Manifests.at(volume, "configMap").get("name").getAsString();
        for (Map.Entry<String, JsonElement> file :
            Manifests.at(find(manifests, "ConfigMap", name).orElseThrow(), "data").entrySet()) {
          Files.writeString(target.resolve(file.getKey()), file.getValue().getAsString());
        }
      } else if (target.endsWith("store-login")) {
        Files.setPosixFilePermissions(
            Files.writeString(target.resolve("token"), "token"),
            PosixFilePermissions.fromString("r--r-----"));
      } else {
        writeSecret(manifests, Manifests.at(volume, "secret"), target);
      }
    }
  }

  /// A secret of the chart, or one that cert-manager or the user creates.
  static void writeSecret(Manifests manifests, JsonObject source, Path target)
      throws IOException, InterruptedException {
    String name = source.get("secretName").getAsString();
    Optional<JsonObject> secret = find(manifests, "Secret", name);
    Optional<JsonObject> certificate =
        manifests.of("Certificate").stream()
            .filter(one -> Manifests.at(one, "spec").get("secretName").getAsString().equals(name))
            .findFirst();
    if (secret.isPresent()) {
      for (Map.Entry<String, JsonElement> file : Manifests.at(secret.get(), "data").entrySet()) {
        Files.write(
            target.resolve(file.getKey()),
            Base64.getDecoder().decode(file.getValue().getAsString()));
      }
    } else if (target.endsWith("invitation")) {
      Files.writeString(target.resolve("invitation"), invitation());
    } else if (certificate.isPresent()) {
      TestCertificate.of(certificate.get(), manifests.of("Issuer")).write(target);
    } else {
      ofUser(Manifests.texts(manifests.container(), "args").getFirst()).write(target);
    }
    try (Stream<Path> files = Files.list(target)) {
      for (Path file : files.toList()) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
      }
    }
  }

  /// The output of `beacon invite`.
  private static String invitation() throws IOException, InterruptedException {
    Path bridge = Files.createTempDirectory("bridge");
    try {
      BridgeFolder folder = BridgeFolder.openOrCreate(bridge, InstantSource.system());
      folder.setRelay(Map.of("relay", "relay.example.com:443"));
      return folder.invite("pods", new TreeSet<>(), true, Duration.ofDays(30)).toText();
    } catch (PkiException e) {
      throw new AssertionError(e);
    } finally {
      Run.of(bridge, "rm", "-r", bridge.toString());
    }
  }

  /// Replicas of a relay need a name, and bridges and brokers must not have one.
  private static TestCertificate ofUser(String command) {
    return switch (command) {
      case "relay" -> new TestCertificate("relay", List.of("relay"), "serverAuth,clientAuth");
      case "broker" -> new TestCertificate("0a", List.of(), "clientAuth");
      default -> new TestCertificate("0a", List.of(), "serverAuth");
    };
  }

  private static JsonObject volume(Manifests manifests, String name) {
    return named(Manifests.at(manifests.pod(), "spec").getAsJsonArray("volumes").asList(), name);
  }

  private static Optional<JsonObject> find(Manifests manifests, String kind, String name) {
    return manifests.of(kind).stream()
        .filter(one -> Manifests.at(one, "metadata").get("name").getAsString().equals(name))
        .findFirst();
  }

  private static JsonObject named(List<JsonElement> list, String name) {
    return list.stream()
        .map(JsonElement::getAsJsonObject)
        .filter(one -> one.get("name").getAsString().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + name));
  }
}
