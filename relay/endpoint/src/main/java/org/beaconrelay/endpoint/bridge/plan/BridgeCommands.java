package org.beaconrelay.endpoint.bridge.plan;

import java.util.List;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.jspecify.annotations.Nullable;

/// What a [BridgePlan] lets others do, because it blocks or needs the network. No method blocks.
///
/// **Thread:** the loop of the plan.
public interface BridgeCommands {
  /// A link to a relay, until it carries a tunnel.
  interface Dialling {
    /// Does the end-to-end handshake on a paired link. [WaitingLink#onHandshakeFailed],
    /// [WaitingLink#onSharedTunnel] or [WaitingLink#onSingleTunnel] has to follow.
    void secure();

    /// Closes the link. That is no failure of the relay.
    void close();
  }

  /// Opens a link, and reports each step to `link`.
  Dialling dial(WaitingLink link);

  /// Asks the rules about brokers. [Guest#onAllowed], [Guest#onDenied] or [Guest#onCheckFailed] has
  /// to follow for each.
  void check(List<Guest> guests);

  /// Connects to a service.
  ///
  /// @param service a name of the bridge's [ServiceOffer]
  /// @param result gets the socket on `loop`, or null if there is none
  void connect(
      String service, OpenRequest request, Loop loop, Consumer<@Nullable LocalSocket> result);
}
