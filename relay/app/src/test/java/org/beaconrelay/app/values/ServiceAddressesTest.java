package org.beaconrelay.app.values;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceAddressesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.0.7:8200=vault                  | write vault=10.0.0.7:8200",
        "unix:/run/db=db                      | write db=unix:/run/db",
        "db=/run/db.sock                      | write unix: in front of the path",
        "vault=8200                           | write HOST:PORT, as in host.example.com:443",
        "https://vault.example.com/ui         | write HOST:PORT",
        "db=postgres://app:hunter2@db:5432/a  | write HOST:PORT",
        "app:hunter2@db:5432                  | write HOST:PORT",
        "[app:hunter2@db]:5432                | write HOST:PORT",
        "hunter2@host:22                      | is not a host name or IP address",
        "R:2222:localhost:22                  | write HOST:PORT",
        "dns:53/udp                           | write HOST:PORT",
        "ftp:3000-3010                        | write a port from 1 to 65535",
        "fd00::7:443                          | put brackets"
      })
  void refusesAServiceInAnotherFormWithoutItsPassword(String typed, String advice) {
    assertThatThrownBy(() -> ServiceAddresses.SERVICE.parse(typed))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vault=127.0.0.1:8200                 | write 127.0.0.1:8200=vault",
        "db=unix:/run/db                      | write unix:/run/db=db",
        "/run/db.sock=db                      | write unix: in front of the path",
        "8200=vault                           | write HOST:PORT, as in 127.0.0.1:8200",
        ":8200                                | write HOST:PORT",
        "127.0.0.1:8080:80                    | write HOST:PORT",
        "tcp://app:hunter2@127.0.0.1:80       | write HOST:PORT",
        "hunter2@host:22                      | is not a host name or IP address"
      })
  void refusesAListenerInAnotherFormWithoutItsPassword(String typed, String advice) {
    assertThatThrownBy(() -> ServiceAddresses.LISTENERS.parse(typed))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("hunter2");
  }
}
