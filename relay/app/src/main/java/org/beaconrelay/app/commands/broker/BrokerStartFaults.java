package org.beaconrelay.app.commands.broker;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointStartFaults;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.NeededDirectories;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.broker.SocketGroupException;

/// The [EndpointStartFaults] of a broker.
final class BrokerStartFaults {
  private BrokerStartFaults() {}

  static void find(CheckedEndpoint config, List<Listener> listeners, SocketAccess access) {
    if (!EndpointStartFaults.find(config, listeners)) {
      return;
    }
    OptionValues values = config.values();
    Path directory = values.find(EndpointOptions.KEPT_IDENTITY);
    if (directory != null) {
      NeededDirectories.requireCreatable(values, EndpointOptions.KEPT_IDENTITY, directory);
    }
    for (Listener listener : listeners) {
      if (listener.address() instanceof UnixDomainSocketAddress unix) {
        trySocket(values, unix.getPath(), access);
      }
    }
  }

  private static void trySocket(OptionValues values, Path file, SocketAccess access) {
    NeededDirectories.requireWritable(
        values, BrokerOptions.LISTEN, Objects.requireNonNullElse(file.getParent(), file));
    try {
      access.requirePossibleAt(file);
    } catch (SocketGroupException e) {
      values.refuseUnavailable(
          BrokerOptions.SOCKET_GROUP, e.getMessage() + ". Choose one of the broker's groups");
    } catch (IOException e) {
      values.refuseUnavailable(
          BrokerOptions.LISTEN,
          "cannot listen on unix:%s: %s. Choose another path".formatted(file, IoProblems.text(e)));
    }
  }
}
