package org.beaconrelay.server.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.junit.jupiter.api.Test;

/// How long the pairs of a denied source may stay.
final class AllowedSourcesTest {
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("192.0.2.1");
  private static final PackedAddress SOURCE = PackedAddress.of(ADDRESS, 1);
  private static final AccessSettings DENYING =
      new AccessSettings(List.of(), List.of(AddressRange.of(ADDRESS, 32)), null, List.of());
  private static final AccessSettings ALLOWING_OTHERS =
      new AccessSettings(
          List.of(AddressRange.of(InetAddress.ofLiteral("10.0.0.0"), 8)),
          List.of(),
          null,
          List.of());

  private final AllowedSources sources =
      new AllowedSources(AccessSettings.OPEN, Duration.ofNanos(100));

  private boolean mayStayAt(long nowNs) {
    sources.expire(nowNs);
    return sources.mayStay(SOURCE);
  }

  @Test
  void anotherChangeDoesNotPostponeTheEnd() {
    sources.use(DENYING, 0);
    assertThat(sources.refusalOf(SOURCE)).isEqualTo(LinkRefusal.DENY_FROM);
    sources.use(ALLOWING_OTHERS, 50);
    assertThat(sources.refusalOf(SOURCE)).isEqualTo(LinkRefusal.ALLOW_FROM);
    assertThat(mayStayAt(99)).isTrue();
    assertThat(mayStayAt(100)).isFalse();
  }

  @Test
  void theTimeBeginsAnewAfterTheSourceWasAllowedAgain() {
    sources.use(DENYING, 0);
    sources.use(AccessSettings.OPEN, 10);
    sources.use(DENYING, 90);
    assertThat(mayStayAt(189)).isTrue();
    assertThat(mayStayAt(190)).isFalse();
    assertThat(sources.expire(1000)).as("something was left").isFalse();
  }
}
