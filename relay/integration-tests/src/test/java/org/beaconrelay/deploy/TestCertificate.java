package org.beaconrelay.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Certificates that openssl issues: the content of a secret with `tls.crt`, `tls.key` and
/// `ca.crt`.
///
/// @param commonName the only part of the subject
/// @param dnsNames empty for no subjectAltName
/// @param purpose `serverAuth`, `clientAuth`, or both with a comma
/// @param isCa whether it may issue certificates
/// @param isSelfSigned whether it is its own CA
record TestCertificate(
    String commonName, List<String> dnsNames, String purpose, boolean isCa, boolean isSelfSigned) {
  TestCertificate(String commonName, List<String> dnsNames, String purpose) {
    this(commonName, dnsNames, purpose, false, false);
  }

  /// The certificate that cert-manager makes for a resource.
  ///
  /// @param issuers the chart's issuers; others are of the type CA
  static TestCertificate of(JsonObject resource, List<JsonObject> issuers) {
    JsonObject spec = resource.getAsJsonObject("spec");
    List<String> usages = Manifests.texts(spec, "usages");
    if (usages.size() < 2 || !usages.getFirst().equals("digital signature")) {
      throw new AssertionError("expected digital signature, then purposes: " + usages);
    }
    return new TestCertificate(
        spec.has("commonName") ? spec.get("commonName").getAsString() : "",
        spec.has("dnsNames") ? Manifests.texts(spec, "dnsNames") : List.of(),
        usages.stream()
            .skip(1)
            .map(usage -> usage.replace(" auth", "Auth"))
            .collect(Collectors.joining(",")),
        spec.has("isCA") && spec.get("isCA").getAsBoolean(),
        issuers.stream()
            .filter(issuer -> Manifests.at(issuer, "spec").has("selfSigned"))
            .map(issuer -> Manifests.at(issuer, "metadata").get("name"))
            .anyMatch(Manifests.at(spec, "issuerRef").get("name")::equals));
  }

  /// Creates the certificate, and first a new CA for it unless it is self-signed.
  void write(Path folder) throws IOException, InterruptedException {
    openssl(folder, "ecparam -name prime256v1 -genkey -noout -out tls.key");
    renew(folder);
  }

  /// Replaces the certificate by one with the same key.
  void renew(Path folder) throws IOException, InterruptedException {
    String extensions =
        "basicConstraints=critical,CA:%s\nkeyUsage=critical,digitalSignature%s\nextendedKeyUsage=%s"
            .formatted(isCa ? "TRUE" : "FALSE", isCa ? ",keyCertSign" : "", purpose);
    if (!dnsNames.isEmpty()) {
      String critical = commonName.isEmpty() ? "critical," : ""; // RFC 5280, section 4.2.1.6
      extensions +=
          dnsNames.stream()
              .map(name -> "DNS:" + name)
              .collect(Collectors.joining(",", "\nsubjectAltName=" + critical, ""));
    }
    Files.writeString(folder.resolve("extensions"), extensions);
    // Without a common name, cert-manager leaves the subject empty, and so a self-signed issuer
    // too.
    String subject = commonName.isEmpty() ? "/" : "/CN=" + commonName;
    openssl(folder, "req -new -subj " + subject + " -key tls.key -out request");
    String sign = "x509 -req -days 90 -in request -extfile extensions -out tls.crt ";
    if (isSelfSigned) {
      openssl(folder, sign + "-signkey tls.key");
      Files.copy(folder.resolve("tls.crt"), folder.resolve("ca.crt"), REPLACE_EXISTING);
    } else {
      openssl(
          folder,
          "req -x509 -days 90 -subj /CN=bridge-ca -keyout ca.key -out ca.crt -newkey ec -pkeyopt"
              + " ec_paramgen_curve:P-256 -nodes");
      openssl(folder, sign + "-CA ca.crt -CAkey ca.key -CAcreateserial");
    }
  }

  private static void openssl(Path folder, String arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("openssl"));
    command.addAll(List.of(arguments.split(" ", -1)));
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command + ": " + output);
    }
  }
}
