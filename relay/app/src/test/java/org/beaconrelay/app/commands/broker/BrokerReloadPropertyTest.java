package org.beaconrelay.app.commands.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.beaconrelay.app.endpoint.EndpointReloadProperty;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

final class BrokerReloadPropertyTest extends EndpointReloadProperty<BrokerConfig> {
  @TempDir private Path sockets;

  BrokerReloadPropertyTest() {
    super(new BrokerCommand(), BrokerOptions.ALL);
  }

  @BeforeEach
  void drawOptions() throws IOException, InterruptedException {
    drawEndpointOptions("clientAuth");
    String one = "unix:" + sockets.resolve("one");
    String other = "unix:" + sockets.resolve("other");
    draw(
        BrokerOptions.LISTEN,
        one,
        one + "=web",
        "%s=db,%s=web".formatted(one, other),
        other + "=web,127.0.0.1:0=db",
        "127.0.0.1:0");
    draw(BrokerOptions.SOCKET_MODE, ABSENT, "600", "660", "0660", "666");
    String ownGroup = Files.readAttributes(sockets, PosixFileAttributes.class).group().getName();
    draw(BrokerOptions.SOCKET_GROUP, ABSENT, ownGroup);
    draw(BrokerOptions.MAX_CONNECTIONS, ABSENT, "10", "20");
  }

  @Override
  protected Started<BrokerConfig> start(BrokerConfig config, OptionReader in, Terminal terminal)
      throws IOException {
    CheckedBroker checked = Objects.requireNonNull(CheckedBroker.check(config, Purpose.START, in));
    assertThat(in.problems().lines()).isEmpty();
    return start(checked.endpoint(), new BrokerStarter(checked, List.of(), terminal), terminal);
  }

  @Override
  protected Map<String, ?> stateOf(Endpoint endpoint) throws IOException {
    Broker broker = (Broker) endpoint;
    Map<Path, Object> files = new HashMap<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(sockets)) {
      for (Path path : all) {
        PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class);
        files.put(path, List.of(file.permissions(), file.group()));
      }
    }
    return Map.of(
        "listeners", Set.copyOf(broker.listeners().stream().map(this::withoutPort).toList()),
        "socket files", files,
        // A user with one group cannot show `socket-group` in a file.
        "socket access", field(broker, "listeners.table.access", SocketAccess.class));
  }

  /// Each start gets another port.
  private Listener withoutPort(Listener listener) {
    return listener.address() instanceof InetSocketAddress ip
        ? new Listener(new InetSocketAddress(ip.getAddress(), 0), listener.service())
        : listener;
  }
}
