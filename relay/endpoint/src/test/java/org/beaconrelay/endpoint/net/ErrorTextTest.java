package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ErrorTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"", "io.netty.handler.ssl.ReferenceCountedOpenSslEngine$OpenSslException: "})
  void givesOnlyTheReasonOfBoringSsl(String prefix) {
    String message = prefix + "error:1e000065:Cipher functions:OPENSSL_internal:BAD_DECRYPT";
    assertThat(ErrorText.of(new SSLException(message))).isEqualTo("TLS failed: bad decrypt");
  }
}
