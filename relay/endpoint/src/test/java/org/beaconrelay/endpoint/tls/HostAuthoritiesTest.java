package org.beaconrelay.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.beaconrelay.endpoint.pki.CertificateAuthority;
import org.beaconrelay.endpoint.pki.PkiException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostAuthoritiesTest {
  @TempDir private Path folder;
  private final X509Certificate own;

  HostAuthoritiesTest() throws PkiException {
    own = CertificateAuthority.create("own", InstantSource.system()).own().certificate();
  }

  /// As an editor on Windows saves it, with a comment and a certificate that cannot be read.
  private Path bundle() throws Exception {
    String block = "-----BEGIN CERTIFICATE-----\r\n%s\r\n-----END CERTIFICATE-----\r\n";
    return Files.writeString(
        folder.resolve("bundle"),
        "\uFEFF# Société\r\n"
            + block.formatted("AAAA")
            + block.formatted(Base64.getMimeEncoder().encodeToString(own.getEncoded())));
  }

  @Test
  void theVariableReplacesAllOthers() throws Exception {
    assertThat(HostAuthorities.load(bundle().toString(), List.of())).containsExactly(own);
  }

  @Test
  void theFirstBundleThatExistsCounts() throws Exception {
    Path empty = Files.createFile(folder.resolve("empty"));
    assertThat(HostAuthorities.load("", List.of(folder.resolve("missing"), bundle())))
        .contains(own);
    assertThat(HostAuthorities.load("", List.of(empty, bundle()))).doesNotContain(own);
  }

  @Test
  void aHugeBundleIsRefusedAndNotCut() throws Exception {
    Path huge = Files.write(bundle(), new byte[16 << 20], StandardOpenOption.APPEND);
    assertThatThrownBy(() -> HostAuthorities.load(huge.toString(), List.of()))
        .hasMessageContaining("larger than 16 MiB");
  }

  @Test
  void aWrongVariableIsNamed() throws Exception {
    assertThatThrownBy(() -> HostAuthorities.load(folder.toString(), List.of()))
        .hasMessageContainingAll("SSL_CERT_FILE", "cannot be read");
    Path text = Files.writeString(folder.resolve("text"), "hello");
    assertThatThrownBy(() -> HostAuthorities.load(text.toString(), List.of()))
        .hasMessageContaining("has no certificate");
  }
}
