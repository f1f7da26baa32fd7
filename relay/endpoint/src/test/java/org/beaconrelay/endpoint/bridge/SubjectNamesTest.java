package org.beaconrelay.endpoint.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import org.beaconrelay.testing.TestCertificates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubjectNamesTest {
  private static String nameOf(String subject) throws GeneralSecurityException {
    return SubjectNames.of(TestCertificates.ca(wanted -> wanted.subject = subject).certificate());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "C=DE,O=Example,CN=shop | CN=shop,O=Example,C=DE",
        "CN=shop,E=ops@example.com | emailAddress=ops@example.com,CN=shop",
        "SERIALNUMBER=7,SURNAME=Roe,GIVENNAME=Zoë | GN=Zoë,SN=Roe,serialNumber=7"
      })
  void isReadable(String subject, String name) throws GeneralSecurityException {
    assertThat(nameOf(subject)).isEqualTo(name);
  }

  @Test
  void onlyALongNameIsShortened() {
    String name = "CN=" + "😀".repeat(197);
    assertThat(SubjectNames.shortened(name, 200)).isEqualTo(name);
    assertThat(SubjectNames.shortened(name + "a", 200))
        .matches("CN=(😀)+\\.\\.\\.[0-9a-f]{16}")
        .isNotEqualTo(SubjectNames.shortened(name + "b", 200));
  }
}
