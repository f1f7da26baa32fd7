package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.KeptIdentity;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.BrokerListWatch;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.identity.directory.BridgeFolder;

/// The certificate of a bridge that has its own CA. Its key is only in memory.
final class InvitingBridge implements KeptIdentity {
  private final Bridge bridge;
  private final BridgeIdentity issuer;
  private final BrokerListWatch watch;
  private final RelayPublisher publisher;
  private final Duration lifetime;
  private EndpointIdentity identity;

  InvitingBridge(
      Bridge bridge,
      BridgeIdentity issuer,
      BrokerListWatch watch,
      RelayPublisher publisher,
      Duration lifetime,
      EndpointIdentity identity) {
    this.bridge = bridge;
    this.issuer = issuer;
    this.watch = watch;
    this.publisher = publisher;
    this.lifetime = lifetime;
    this.identity = identity;
  }

  @Override
  public Instant renewalTime() {
    X509Certificate certificate = identity.chain().getFirst();
    return Validity.halfTime(certificate);
  }

  @Override
  public void renew(CheckedEndpoint config, boolean isEarly) {
    identity = issuer.newBridgeIdentity(lifetime);
  }

  @Override
  public Map<String, String> relay() {
    return Map.of();
  }

  @Override
  public void use(CheckedEndpoint config) throws IOException {
    bridge.renew(identity, config.trust());
  }

  @Override
  public void prepareRelays(CheckedEndpoint next, Change change) {
    publisher.prepare(next.relays(), change);
  }

  @Override
  public IdentityStatus status() {
    return watch.status();
  }

  @Override
  public boolean missesRevocations() {
    return watch.isRefused() || (issuer instanceof BridgeFolder folder && folder.isImported());
  }

  @Override
  public void onStop() throws InterruptedException {
    watch.onStop();
  }
}
