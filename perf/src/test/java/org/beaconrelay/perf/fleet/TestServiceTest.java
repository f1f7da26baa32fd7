package org.beaconrelay.perf.fleet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.stream.Stream;
import org.beaconrelay.perf.fleet.TestService.Limits;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class TestServiceTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration NEVER = Duration.ofDays(1);

  private static TestService start(int connections, Duration firstHeader, Duration idle)
      throws IOException {
    return TestService.start(
        new InetSocketAddress(LOOPBACK, 0), new Limits(connections, firstHeader, idle));
  }

  private static SocketChannel call(TestService service) throws IOException {
    return Brokers.call(new InetSocketAddress(LOOPBACK, service.port()));
  }

  private static boolean answers(TestService service) {
    try (SocketChannel caller = call(service)) {
      Transfer.request(100).run(caller);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void answersOneExchangeAfterAnotherOnAConnection() throws IOException {
    try (TestService service = start(1, NEVER, NEVER);
        SocketChannel caller = call(service)) {
      for (int size : new int[] {1, 40, 41, 65_521, 65_562, 3_000_000}) {
        int[] received = {0};
        Transfer.request(size)
            .run(
                caller,
                bytes -> {
                  received[0] += bytes;
                  return true;
                });
        assertThat(received[0]).isEqualTo(size);
      }
      Transfer.end(caller);
    }
  }

  static Stream<ByteBuffer> badHeaders() {
    return Stream.of(
        ByteBuffer.wrap("GET / HTTP/1.1\r\n".getBytes(US_ASCII)),
        new Transfer(-1, 0, 1, 0).header(),
        new Transfer(65_521, 0, 1, 0).header(),
        new Transfer(0, -1, 1, 0).header(),
        new Transfer(0, 0, 0, 0).header(),
        new Transfer(0, 0, 1, -1).header());
  }

  @ParameterizedTest
  @MethodSource("badHeaders")
  void closesWithoutAnAnswerAfterABadHeader(ByteBuffer header) throws IOException {
    try (TestService service = start(2, NEVER, NEVER);
        SocketChannel caller = call(service)) {
      caller.write(header);
      assertThat(caller.read(ByteBuffer.allocate(1))).isNegative();
      assertThat(answers(service)).isTrue();
    }
  }

  @Test
  void closesConnectionsBeyondItsLimit() throws IOException {
    try (TestService service = start(1, NEVER, NEVER)) {
      try (SocketChannel first = call(service)) {
        Transfer.request(100).run(first);
        assertThat(answers(service)).isFalse();
        Transfer.request(100).run(first);
      }
      Patience.until(Duration.ofMinutes(1), "there is room again", () -> answers(service));
    }
  }

  @Test
  void closesAConnectionWithoutAWholeHeader() throws IOException {
    try (TestService service = start(1, Duration.ZERO, NEVER);
        SocketChannel silent = call(service)) {
      assertThat(silent.read(ByteBuffer.allocate(1))).isNegative();
    }
  }

  @Test
  void dropsACallerThatStopsReading() throws IOException {
    try (TestService service = start(1, NEVER, Duration.ofMillis(100));
        SocketChannel stalled = call(service)) {
      stalled.write(Transfer.stream(0).header());
      Patience.until(Duration.ofMinutes(1), "there is room again", () -> answers(service));
    }
  }

  @Test
  void noticesAnAnswerThatIsTooLong() throws IOException {
    try (TestService service = start(1, NEVER, NEVER);
        SocketChannel caller = call(service)) {
      caller.write(Transfer.request(1).header());
      assertThatThrownBy(() -> Transfer.end(caller)).hasMessageContaining("too many bytes");
    }
  }
}
