package org.beaconrelay.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.beaconrelay.testing.TestCertificates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ShownNamesTest {
  private static String namesOf(String subject, String... dnsNames) throws Exception {
    return ShownNames.of(
        TestCertificates.ca(
                wanted -> {
                  wanted.subject = subject;
                  wanted.issuer = "CN=CA";
                  wanted.dnsNames.addAll(List.of(dnsNames));
                })
            .certificate());
  }

  @ParameterizedTest
  @ValueSource(strings = {"CN=5eed", "CN=0123456789abcdefABCDEF", "CN=bridge", "CN=broker"})
  void findsNoNameIfTheSubjectIsANumberOrTheRole(String subject) throws Exception {
    assertThat(namesOf(subject)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CN=store.prod   | subject CN=store.prod",
        "CN=bridge 1     | subject CN=bridge 1",
        "O=Acme,CN=5eed  | subject CN=5eed,O=Acme",
        "CN=5eed,CN=cafe | subject CN=cafe,CN=5eed",
        "CN=5eed+CN=cafe | subject CN=5eed+CN=cafe",
        "O=5eed          | subject O=5eed",
        "CN=5eed\\ 5eed  | subject CN=5eed 5eed",
      })
  void findsAnyOtherSubject(String subject, String expected) throws Exception {
    assertThat(namesOf(subject)).isEqualTo(expected);
  }

  @Test
  void findsAllSubjectAlternativeNames() throws Exception {
    assertThat(namesOf("CN=5eed", "store.prod.svc", "beef"))
        .isEqualTo("DNS store.prod.svc, DNS beef");
    assertThat(namesOf("", "store.prod.svc")).isEqualTo("DNS store.prod.svc");
    assertThat(namesOf("CN=store", "store.prod.svc"))
        .isEqualTo("subject CN=store, DNS store.prod.svc");
  }
}
