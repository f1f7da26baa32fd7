package org.beaconrelay.endpoint.check;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.EndpointLoops;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.v1.ProbeTunnel;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;

/// Tests the hops from a relay to a bridge: proof, pairing, end-to-end TLS and access.
///
/// @param pairingTimeout how long to wait for a bridge; at least 1 ms
record BridgeHops(RelayHops relay, Duration pairingTimeout, boolean requirePostQuantum) {
  private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(10);
  private static final String TLS_ADVICE =
      "See the bridge's log. Both ends need valid certificates of the same bridge CA, and right"
          + " clocks";

  /// A tunnel whose bridge has accepted the broker.
  record Accepted(ProbeTunnel tunnel, ServiceOffer offer) implements AutoCloseable {
    @Override
    public void close() {
      tunnel.retire();
      EndpointLoops.awaitClosed(List.of(tunnel.channel()));
    }
  }

  /// Tests all hops from this host to a bridge.
  Accepted open(Replica replica, EndpointIdentity identity, Lines lines) throws BrokenHop {
    // First, so that the bridge does not wait for the handshake meanwhile.
    EndToEndTls endToEnd =
        new EndToEndTls(
            Role.BROKER,
            identity,
            InstantSource.system(),
            false,
            requirePostQuantum,
            TunnelVersion.V1); // later versions answer OPEN before they dial the service
    DialledLink link = relay.open(replica, identity, lines);
    try {
      pair(link, lines);
      return secure(link, endToEnd, lines);
    } catch (BrokenHop e) {
      link.close();
      throw e;
    }
  }

  // ---- the relay

  private void pair(DialledLink link, Lines lines) throws BrokenHop {
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    try {
      link.awaitPaired(BridgeTag.NONE, pairingTimeout.toMillis(), () -> waiting.complete(null));
    } catch (IOException e) {
      boolean isAlone =
          e instanceof RejectedException rejected && rejected.reason() == RejectReason.WAIT_TIMEOUT;
      if (!isAlone && !waiting.isDone()) {
        throw new BrokenHop(Hop.PROOF, e, adviceOn(e));
      }
      lines.addUntimed(Hop.PROOF, proofOf(link));
      throw isAlone
          ? new BrokenHop(
              Hop.PAIRING,
              "no bridge waits at this address",
              "Check that the bridge runs, that it has this relay in its --relay, and that it has"
                  + " the same bridge CA. Run `beacon check` beside it")
          : new BrokenHop(Hop.PAIRING, e, adviceOn(e));
    }
    lines.addUntimed(Hop.PROOF, proofOf(link));
    lines.ok(
        Hop.PAIRING, "paired with one bridge. If there are several, the others are not tested");
  }

  private static String proofOf(DialledLink link) {
    return link.isAskedForProof()
        ? "the relay accepts certificate and announce"
        : "the relay accepts the announce, and asks for no proof";
  }

  private static String adviceOn(IOException problem) {
    if (!(problem instanceof RejectedException rejected)) {
      return "Check that --relay leads to a relay, and see its log";
    }
    return switch (rejected.reason()) {
      case NOT_ALLOWED ->
          "Ask the relay's operator to allow the info_hash (--allow-hash-file), which is the"
              + " SHA-256 of the bridge CA, and this host's address (--allow-from, --deny-from)";
      case PROOF_INVALID -> "The relay's log has the reason";
      case HASH_LIMIT, ADDRESS_LIMIT, RATE_LIMITED, RELAY_FULL ->
          "Try again, or ask the relay's operator to raise this limit";
      case DRAINING -> "The relay stops. Try again when it has restarted";
      default -> "See the relay's log, and compare the versions of relay and broker";
    };
  }

  // ---- the bridge

  private static Accepted secure(DialledLink link, EndToEndTls endToEnd, Lines lines)
      throws BrokenHop {
    ProbeTunnel tunnel =
        BrokenHop.unless(
            Hop.END_TO_END,
            TLS_ADVICE,
            () -> (ProbeTunnel) link.secure(endToEnd, _ -> new ProbeTunnel(link.channel())));
    String secured =
        "the bridge has a certificate of the bridge CA; keys by "
            + String.join(", ", EndToEndTls.countKeyExchanges(List.of(link.channel())).keySet());
    try {
      ServiceOffer offer = tunnel.awaitOffer(OFFER_TIMEOUT);
      lines.ok(Hop.END_TO_END, secured);
      lines.ok(Hop.ACCESS, "the bridge accepts this broker");
      return new Accepted(tunnel, offer);
    } catch (SSLException e) { // in TLS 1.3, the server rejects a client after its handshake
      throw new BrokenHop(Hop.END_TO_END, e, TLS_ADVICE);
    } catch (IOException e) {
      lines.ok(Hop.END_TO_END, secured);
      throw new BrokenHop(
          Hop.ACCESS,
          e,
          e instanceof DeniedException
              ? "`beacon brokers` at the bridge lists the brokers, and `beacon invite` invites one"
              : "See the bridge's log. It may be unable to read its list of brokers, or this broker"
                  + " may have reached --max-tunnels-per-broker");
    }
  }
}
