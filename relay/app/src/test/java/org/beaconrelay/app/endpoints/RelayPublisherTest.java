package org.beaconrelay.app.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.endpoint.enrol.BridgeFolder;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which relays a bridge passes on to its brokers.
final class RelayPublisherTest {
  @TempDir private Path directory;

  private BridgeFolder folder() throws Exception {
    return BridgeFolder.openOrCreate(directory, InstantSource.system());
  }

  private RelayPublisher start(String relays) throws Exception {
    OptionValues values = Flags.values(BridgeOptions.ALL, "--relay", relays, "--identity", "x");
    EndpointConfig config = Objects.requireNonNull(EndpointConfig.read(values, Role.BRIDGE));
    RelayPublisher publisher = new RelayPublisher(folder(), config, Assertions::fail);
    publisher.propose();
    return publisher;
  }

  private void assertPublished(String relays) throws Exception {
    assertThat(folder().relay()).containsOnlyKeys("relay").containsEntry("relay", relays);
  }

  @Test
  void theLatestStartCountsUntilABridgeHasConnected() throws Exception {
    start("wrong:1");
    assertPublished("wrong:1");
    RelayPublisher corrected = start("a:1");
    assertPublished("a:1");
    corrected.publish(List.of("a:1"));
    start("wrong:1").publish(List.of());
    assertPublished("a:1");
  }

  @Test
  void addsEachNewRelayWhenItHasConnected() throws Exception {
    start("a:1").publish(List.of("a:1"));
    RelayPublisher bridge = start("[::1]:1,wrong:1,c:1");
    bridge.publish(List.of("c:1"));
    assertPublished("c:1");
    bridge.publish(List.of("[::1]:1"));
    assertPublished("[::1]:1,c:1");
  }

  @Test
  void keepsAKnownRelayThatIsDown() throws Exception {
    start("a:1,b:1").publish(List.of("a:1", "b:1"));
    start("a:1,b:1").publish(List.of("b:1"));
    assertPublished("a:1,b:1");
  }

  @Test
  void bridgesWithOneDirectoryDoNotTakeTurns() throws Exception {
    RelayPublisher first = start("a:1,down:1");
    first.publish(List.of("a:1"));
    start("b:1").publish(List.of("b:1"));
    first.publish(List.of("a:1"));
    assertPublished("b:1");
  }
}
