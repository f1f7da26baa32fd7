package org.beaconrelay.endpoint.broker;

import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;

/// The owner of a tunnel that carries no connection, but only a request for a certificate. The
/// request itself reports every problem.
final class EnrolmentTunnel implements BrokerTunnel.Owner {
  @Override
  public void onIdle(BrokerTunnel tunnel) {}

  @Override
  public void onNotStarted(Call call) {
    throw new IllegalStateException("this tunnel gets no calls");
  }

  @Override
  public void onRefused(RefuseReason reason) {}

  @Override
  public void onProblem(String problem) {}

  @Override
  public void onEnd(BrokerTunnel tunnel) {}
}
