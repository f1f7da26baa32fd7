package org.beaconrelay.app.options;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.server.Addresses;

/// The sockets on which one process would listen. It checks them without listening, because a
/// process of the same configuration can have them.
public final class OwnSockets {
  /// @param isDual whether `0.0.0.0` and `[::]` each take both IPv4 and IPv6
  private record Wanted(Option<?> option, SocketAddress address, boolean isDual) {}

  private final Findings findings;
  private final List<Wanted> sockets = new ArrayList<>();

  public OwnSockets(Findings findings) {
    this.findings = findings;
  }

  /// Adds a socket of `--listen`, and refuses it if another one has its address.
  public void add(Option<?> option, SocketAddress address) {
    claim(new Wanted(option, address, false));
  }

  /// Like [#add], for a socket at which `0.0.0.0` and `[::]` each take both IPv4 and IPv6.
  public void addDual(Option<?> option, SocketAddress address) {
    claim(new Wanted(option, address, true));
  }

  private void claim(Wanted next) {
    for (Wanted other : sockets) {
      if (covers(next, other.address()) || covers(other, next.address())) {
        findings.refuse(
            findings.isGiven(next.option()) ? next.option() : other.option(),
            "cannot listen on both %s and %s: change one of them"
                .formatted(describe(other), describe(next)));
      }
    }
    sockets.add(next);
  }

  private static String describe(Wanted socket) {
    return "%s of %s".formatted(Listener.format(socket.address()), socket.option().flag());
  }

  private static boolean covers(Wanted socket, SocketAddress address) {
    if (socket.address() instanceof InetSocketAddress one
        && address instanceof InetSocketAddress other) {
      boolean isSameFamily =
          (one.getAddress() instanceof Inet6Address)
              == (other.getAddress() instanceof Inet6Address);
      return one.getPort() != 0
          && one.getPort() == other.getPort()
          && (one.equals(other)
              || (one.getAddress().isAnyLocalAddress() && (isSameFamily || socket.isDual())));
    }
    return socket.address() instanceof UnixDomainSocketAddress one
        && address instanceof UnixDomainSocketAddress other
        && one.getPath().normalize().equals(other.getPath().normalize());
  }

  /// Asks the kernel whether this host has each IP address.
  public void tryAddresses() {
    for (Wanted socket : sockets) {
      if (socket.address() instanceof InetSocketAddress ip) {
        try (Socket trial = new Socket()) {
          trial.bind(new InetSocketAddress(ip.getAddress(), 0));
        } catch (IOException e) {
          findings.refuseUnavailable(
              socket.option(),
              "cannot listen on %s: %s. Choose an address of this host"
                  .formatted(Addresses.format(ip), IoProblems.text(e)));
        }
      }
    }
  }
}
