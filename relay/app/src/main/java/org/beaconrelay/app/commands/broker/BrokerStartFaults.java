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
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.NeededDirectories;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.broker.SocketGroupException;

/// The [EndpointStartFaults] of a broker.
final class BrokerStartFaults {
  private BrokerStartFaults() {}

  static void find(
      CheckedEndpoint config,
      List<Listener> listeners,
      SocketAccess access,
      Purpose purpose,
      Findings findings) {
    if (!EndpointStartFaults.find(config, listeners, purpose, findings)) {
      return;
    }
    Path directory = config.identity().directory();
    if (directory != null) {
      NeededDirectories.requireCreatable(findings, EndpointOptions.KEPT_IDENTITY, directory);
    }
    for (Listener listener : listeners) {
      if (listener.address() instanceof UnixDomainSocketAddress unix) {
        trySocket(findings, unix.getPath(), access);
      }
    }
  }

  private static void trySocket(Findings findings, Path file, SocketAccess access) {
    NeededDirectories.requireWritable(
        findings, BrokerOptions.LISTEN, Objects.requireNonNullElse(file.getParent(), file));
    try {
      access.requirePossibleAt(file);
    } catch (SocketGroupException e) {
      findings.refuseUnavailable(
          BrokerOptions.SOCKET_GROUP, e.getMessage() + ". Choose one of the broker's groups");
    } catch (IOException e) {
      findings.refuseUnavailable(
          BrokerOptions.LISTEN,
          "cannot listen on unix:%s: %s. Choose another path".formatted(file, IoProblems.text(e)));
    }
  }
}
