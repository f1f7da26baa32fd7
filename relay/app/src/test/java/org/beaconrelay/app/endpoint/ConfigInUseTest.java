package org.beaconrelay.app.endpoint;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigInUseTest {
  private static OptionReader values(String relay, String option, String value) {
    return Flags.values(BrokerOptions.ALL, "--identity", "folder", "--relay", relay, option, value);
  }

  private static CheckedEndpoint config(String relay) {
    return Endpoints.check(values(relay, "--proxy", "off"), Role.BROKER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRenewalDuringAReloadBeginsWithItsResult(boolean commits) throws Exception {
    ConfigInUse config = new ConfigInUse(config("old:1"));
    FutureTask<String> renewal =
        new FutureTask<>(
            () -> {
              config.update(inUse -> inUse);
              return config.get().relays().text();
            });
    try (Change change = new Change()) {
      config.prepare(change, _ -> config("new:1"));
      Thread thread = Thread.ofVirtual().start(renewal);
      Patience.until(
          Duration.ofMinutes(1),
          "the renewal waits",
          () -> thread.getState() == Thread.State.WAITING);
      assertThat(config.get().relays().text()).isEqualTo("old:1");
      if (commits) {
        change.commit();
      }
    }
    assertThat(renewal.get(1, TimeUnit.MINUTES)).isEqualTo(commits ? "new:1" : "old:1");
  }

  @Test
  void otherRelaysKeepTheAuthoritiesThatAreInUse(@TempDir Path folder) throws Exception {
    String pem = CertificateAuthority.create("CA", InstantSource.system()).own().certificatePem();
    Path ca = Files.writeString(folder.resolve("ca.pem"), pem);
    CheckedEndpoint inUse =
        Endpoints.check(values("old:1", "--relay-ca", ca.toString()), Role.BROKER);
    Files.writeString(ca, "");
    OptionReader next = values("new:1", "--relay-ca", ca.toString());
    assertThat(
            requireNonNull(inUse.with(RelayNames.parse(next, inUse.config(), true), Map.of(), next))
                .trust())
        .isEqualTo(inUse.trust());
    assertThat(next.problems().lines()).isEmpty();
  }
}
