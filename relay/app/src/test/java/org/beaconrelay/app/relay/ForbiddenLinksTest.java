package org.beaconrelay.app.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.testing.InfoHashes;
import org.junit.jupiter.api.Test;

final class ForbiddenLinksTest {
  private final InfoHash allowed = InfoHashes.random();
  private final List<String> warnings = new ArrayList<>();

  private void report(InfoHash... links) {
    ForbiddenLinks.report(
        (_, filter) -> (int) Stream.of(links).filter(filter).count(),
        allowed::equals,
        warnings::add);
  }

  @Test
  void countsOnlyTheLinksThatTheListForbids() {
    report(InfoHashes.random(), allowed, InfoHashes.random());
    assertThat(warnings).singleElement().asString().contains("stay open: links=2. ", "SIGKILL");
  }

  @Test
  void saysNothingWithoutSuchLinks() {
    report(allowed);
    assertThat(warnings).isEmpty();
  }

  @Test
  void warnsIfItCannotCount() {
    ForbiddenLinks.report(
        (_, _) -> {
          throw new TimeoutException();
        },
        allowed::equals,
        warnings::add);
    assertThat(warnings).singleElement().asString().contains("links=unknown");
  }
}
