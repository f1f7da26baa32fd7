package org.beaconrelay.app.endpoints;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Objects;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.NeededDirectories;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.OwnSockets;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.broker.SocketGroupException;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.text.IoProblems;
import org.beaconrelay.identity.directory.BridgeFolder;

/// Finds what would stop the start of a bridge or broker whose options are each valid, without a
/// side effect, and adds it to the problems of the configuration. It asks the host only for
/// `--check-config`: a start gets those answers from its own steps.
final class EndpointStartFaults {
  private EndpointStartFaults() {}

  static void find(BridgeConfig config) {
    OptionValues values = config.endpoint().values();
    if (!values.get(OptionSet.CHECK_CONFIG)) {
      return;
    }
    tryHost(config.endpoint(), socketsOf(config.endpoint()));
    Path directory = values.find(EndpointOptions.KEPT_IDENTITY);
    if (directory != null && BridgeFolder.exists(directory)) {
      try {
        BridgeFolder.open(directory, InstantSource.system());
      } catch (PkiException e) {
        values.refuseUnavailable(EndpointOptions.KEPT_IDENTITY, e.problem());
      }
    } else if (directory != null) {
      NeededDirectories.requireCreatable(values, EndpointOptions.KEPT_IDENTITY, directory);
    }
  }

  static void find(BrokerConfig config) {
    OptionValues values = config.endpoint().values();
    OwnSockets sockets = socketsOf(config.endpoint());
    config.settings().listen().forEach(each -> sockets.add(BrokerOptions.LISTEN, each.address()));
    if (!values.get(OptionSet.CHECK_CONFIG)) {
      return;
    }
    tryHost(config.endpoint(), sockets);
    Path directory = values.find(EndpointOptions.KEPT_IDENTITY);
    if (directory != null) {
      NeededDirectories.requireCreatable(values, EndpointOptions.KEPT_IDENTITY, directory);
    }
    for (Listener listener : config.settings().listen()) {
      if (listener.address() instanceof UnixDomainSocketAddress unix) {
        trySocket(values, unix.getPath(), config.settings().socketAccess());
      }
    }
  }

  private static OwnSockets socketsOf(EndpointConfig config) {
    OwnSockets sockets = new OwnSockets(config.values());
    config.admin().ifPresent(admin -> sockets.addDual(EndpointOptions.ADMIN, admin));
    return sockets;
  }

  private static void tryHost(EndpointConfig config, OwnSockets sockets) {
    sockets.tryAddresses();
    try {
      Descriptor.requireResets();
    } catch (IOException e) {
      config.values().problems().addUnavailable("this host", IoProblems.text(e));
    }
    if (config.trust().checksHost()) {
      try {
        config.trust().manager();
      } catch (IOException e) {
        config.values().problems().addUnavailable("the relay's CAs", IoProblems.text(e));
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
