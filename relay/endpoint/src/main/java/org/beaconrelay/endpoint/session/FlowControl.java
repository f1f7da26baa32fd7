package org.beaconrelay.endpoint.session;

import java.util.function.LongSupplier;
import org.beaconrelay.endpoint.machine.TunnelVersion;

/// Creates the parts of a session that depend on the version of the protocol. It has no state, and
/// there is one instance for each version.
///
/// **Thread:** any.
public abstract sealed class FlowControl permits RevocableFlowControl, PromisedFlowControl {
  /// @throws IllegalArgumentException if the version has no shared tunnels
  public static FlowControl of(TunnelVersion version) {
    return switch (version) {
      case V1 -> throw new IllegalArgumentException(version.alpn() + " has no sessions");
      case V2 -> PromisedFlowControl.INSTANCE;
      case V3 -> RevocableFlowControl.INSTANCE;
    };
  }

  abstract SendStream newSendStream(PeerBudget budget, long firstOffset);

  abstract ReceiveWindow newReceiveWindow(
      PeerBudget budget, ReceiveBuffer buffer, long firstOffset, long nowMs);

  public abstract InFlightLimit newInFlightLimit(TunnelOutput output, LongSupplier clockMs);

  abstract LargeTransfers newLargeTransfers(BrokerSession session);

  /// Whether a PING can be a mark: see [CongestionWindow]. If not, the receiver sends ARRIVED.
  public abstract boolean hasMarks();

  /// Whether a broker can choose among bridges. A bridge then sends its tag and notices, can refuse
  /// at once if it is full, and confirms nothing until the service is connected.
  public abstract boolean supportsSeveralBridges();
}
