package org.beaconrelay.endpoint.session;

import java.util.function.LongSupplier;

/// The flow control of `beacon-tunnel/2`: a limit is a promise (docs/protocol.md, section 12.9).
/// Only peers of earlier releases need this class, and the four that it creates.
final class PromisedFlowControl extends FlowControl {
  static final FlowControl INSTANCE = new PromisedFlowControl();

  private PromisedFlowControl() {}

  @Override
  SendStream newSendStream(PeerBudget budget, long firstOffset) {
    return new PromisedSendStream(budget, firstOffset);
  }

  @Override
  ReceiveWindow newReceiveWindow(
      PeerBudget budget, ReceiveBuffer buffer, long firstOffset, long nowMs) {
    return new PromisedWindow(budget, firstOffset, nowMs);
  }

  @Override
  public InFlightLimit newInFlightLimit(TunnelOutput output, LongSupplier clockMs) {
    return new FixedLimit(output);
  }

  @Override
  LargeTransfers newLargeTransfers(BrokerSession session) {
    return new DedicatedTunnels(session);
  }

  @Override
  public boolean hasMarks() {
    return false;
  }

  @Override
  public boolean supportsSeveralBridges() {
    return false;
  }
}
