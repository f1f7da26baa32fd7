package org.beaconrelay.app.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddressHintsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.0.7:8200=vault                | vault=10.0.0.7:8200",
        "unix:/run/db=db                    | db=unix:/run/db",
        "vault=8200                         | vault=127.0.0.1:8200",
        ":8200                              | 127.0.0.1:8200",
        "https://vault.example.com/ui       | vault.example.com:443",
        "http://[fd00::7]                   | [fd00::7]:80",
        "db=postgres://app:pw@db:5432/app   | db=db:5432",
        "TCP:db:5432                        | db:5432",
        "root@host:22                       | host:22",
        "db 5432                            | db:5432",
        "db:5432/tcp                        | db:5432",
        "R:2222:localhost:22                | localhost:22",
        "0.0.0.0:2222:host:22               | host:22",
        "db=/run/db.sock                    | db=unix:/run/db.sock",
        "unix@/run/db.sock                  | unix:/run/db.sock"
      })
  void showsTheServiceThatWasMeant(String typed, String meant) {
    assertThatThrownBy(() -> ServiceAddresses.SERVICE.parse(typed))
        .hasMessageEndingWith(" " + meant);
    assertThat(ServiceAddresses.SERVICE.accepts(meant)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vault=127.0.0.1:8200               | 127.0.0.1:8200=vault",
        "db=unix:/run/db                    | unix:/run/db=db",
        "8200=vault                         | 127.0.0.1:8200=vault",
        ":8200                              | 127.0.0.1:8200",
        "2222:host:22                       | 127.0.0.1:2222",
        "127.0.0.1:8080:80                  | 127.0.0.1:8080",
        "tcp://127.0.0.1:80                 | 127.0.0.1:80",
        "/run/db.sock=db                    | unix:/run/db.sock=db"
      })
  void showsTheListenerThatWasMeant(String typed, String meant) {
    assertThatThrownBy(() -> ServiceAddresses.LISTENERS.parse(typed))
        .hasMessageEndingWith(" " + meant);
    assertThat(ServiceAddresses.LISTENERS.accepts(meant)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "dns:53/udp                         | no UDP",
        "udp://dns:53                       | no UDP",
        "ftp:3000-3010                      | not a range",
        "99999                              | write HOST:PORT",
        "fd00::7:443                        | put brackets"
      })
  void guessesNothingThatWouldNotWork(String typed, String advice) {
    assertThatThrownBy(() -> ServiceAddresses.SERVICE.parse(typed))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("probably");
  }
}
