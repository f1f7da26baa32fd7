package org.beaconrelay.machines.tunnel;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.beaconrelay.machines.session.ProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The default service on the wire.
final class ServiceOfferTest {
  private static final ServiceOffer OFFER =
      new ServiceOffer(new TreeSet<>(List.of("1", "8", "d")), "8");

  private static ServiceOffer read(byte[] bytes) throws ProtocolException {
    return ServiceOffer.read(Unpooled.wrappedBuffer(bytes));
  }

  @Test
  void anEmptyNameFollowsThatOfTheDefault() throws ProtocolException {
    assertThat(OFFER.toBytes()).containsExactly(1, '1', 1, '8', 0, 1, 'd');
    assertThat(read(OFFER.toBytes())).isEqualTo(OFFER).hasToString("1, 8 (default), d");
    assertThat(OFFER.resolve("")).isEqualTo("8");
  }

  @Test
  void anOnlyServiceHasItsMarkOnTheWireButNotInMessages() throws ProtocolException {
    ServiceOffer only = OFFER.limitedTo(Set.of("8"));

    assertThat(only.toBytes()).containsExactly(1, '8', 0);
    assertThat(read(only.toBytes())).isEqualTo(only).hasToString("8");
  }

  @Test
  void aListedDefaultIsOnlyTheDefaultServiceOnThatPort() {
    Set<String> list = Set.of(OFFER.listed("8"), OFFER.listed("d"));

    assertThat(list).containsExactlyInAnyOrder("default:8", "d");
    assertThat(OFFER.limitedTo(list)).hasToString("8 (default), d");
    assertThat(new ServiceOffer(OFFER.names(), "").limitedTo(list)).hasToString("d");
    assertThat(new ServiceOffer(OFFER.names(), "1").limitedTo(list)).hasToString("d");
  }

  @Test
  void aNoticeKeepsTheMarkOfTheDefault() {
    assertThat(OFFER.only(Set.of("8")).toBytes()).containsExactly(1, '8', 0);
    assertThat(OFFER.only(Set.of("d")).toBytes()).containsExactly(1, 'd');
  }

  @Test
  void anOnlyServiceThatIsNamedLikeAPortComesTwice() throws ProtocolException {
    ServiceOffer offer = OFFER.limitedTo(Set.of("1"));

    assertThat(offer.toBytes()).containsExactly(1, '1', 1, '1');
    assertThat(read(offer.toBytes())).isEqualTo(offer).hasToString("1");
    assertThat(offer.has("")).isFalse();
    assertThat(offer.has("1")).isTrue();
  }

  /// Bridges of 0.8.0 send each of these offers. They answer an empty name with an only service
  /// that comes once, and `0` with a service of that name.
  @ParameterizedTest
  @CsvSource({
    "8, true, ''",
    "0, true, ''",
    "d, false, 0",
    "dd, false, 0",
    "88, false, 0",
    "8d, false, 0",
    "00, false, ''",
    "0d, false, ''"
  })
  void aCallerWithoutANameAsksForNoNamedService(String names, boolean hasDefault, String sent)
      throws ProtocolException {
    ServiceOffer offer = read(names.replaceAll("\\w", "\1$0").getBytes(US_ASCII));
    OpenRequest named = new OpenRequest("d", null);

    assertThat(offer.has("")).isEqualTo(hasDefault);
    assertThat(offer.requestFor(new OpenRequest("", null)).service()).isEqualTo(sent);
    assertThat(offer.requestFor(named)).isEqualTo(named);
  }

  @Test
  void anEmptyNameAtTheStartMarksNoOther() throws ProtocolException {
    assertThat(read(new byte[] {0, 1, 'd'})).isEqualTo(new ServiceOffer(List.of("", "d")));
  }
}
