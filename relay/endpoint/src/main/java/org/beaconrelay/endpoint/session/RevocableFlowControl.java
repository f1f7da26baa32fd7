package org.beaconrelay.endpoint.session;

import java.util.function.LongSupplier;

/// The flow control of `beacon-tunnel/3`: the receiver can lower its limit, and drop data
/// (docs/decisions/0035).
final class RevocableFlowControl extends FlowControl {
  static final FlowControl INSTANCE = new RevocableFlowControl();

  private RevocableFlowControl() {}

  @Override
  SendStream newSendStream(PeerBudget budget, long firstOffset) {
    return new SendStream(budget, firstOffset, RevocableWindow.FIRST_BYTES);
  }

  @Override
  ReceiveWindow newReceiveWindow(
      PeerBudget budget, ReceiveBuffer buffer, long firstOffset, long nowMs) {
    return new RevocableWindow(budget, buffer, firstOffset);
  }

  @Override
  public InFlightLimit newInFlightLimit(TunnelOutput output, LongSupplier clockMs) {
    return new CongestionWindow(output, clockMs);
  }

  @Override
  LargeTransfers newLargeTransfers(BrokerSession session) {
    return LargeTransfers.IN_SHARED_TUNNELS;
  }

  @Override
  public boolean hasMarks() {
    return true;
  }

  @Override
  public boolean supportsSeveralBridges() {
    return true;
  }
}
