package org.beaconrelay.identity.simulation;

import java.io.IOException;
import java.security.cert.X509Certificate;
import org.beaconrelay.identity.RecordedMessages;

/// The sentences of docs/trust-model.md, as invariants of a [History].
final class Promises {
  private Promises() {}

  private static void require(boolean holds, SimBroker broker, String promise) {
    if (!holds) {
      throw new AssertionError("broken for %s: %s".formatted(broker.name, promise));
    }
  }

  /// Tries to connect.
  static void ofAccess(SimBridge bridge, SimBroker broker, SimTime time) throws IOException {
    boolean isOverdue =
        bridge.maxAge.isPositive() && time.nanoTime() - bridge.maxAge.toNanos() > broker.revokedNs;
    boolean hasEnded = broker.invitation.reusable() && broker.hasInvitationEnded();
    boolean isAdmitted = bridge.connect(broker);
    if (isAdmitted || bridge.hasConnectionOf(broker)) {
      require(
          !bridge.knownAsRevoked.contains(broker),
          broker,
          "a revoked broker reaches no service through a bridge that has read the revocation");
      require(!isOverdue, broker, "a bridge goes on with an old list only for --store-max-age");
    }
    require(!isAdmitted || !hasEnded, broker, "a reusable invitation gives access until it ends");
    require(
        usesNoListBefore(bridge.knownServices.getOrDefault(broker, 0), bridge, broker),
        broker,
        "a broker reaches the latest services that the bridge has read, and no others");
    require(
        bridge.maxAge.isZero()
            || time.nanoTime() - bridge.maxAge.toNanos() <= broker.saved.sinceNs()
            || usesNoListBefore(broker.saved.index(), bridge, broker),
        broker,
        "a bridge goes on with earlier services only for --store-max-age");
  }

  private static boolean usesNoListBefore(int index, SimBridge bridge, SimBroker broker) {
    return broker
        .services
        .subList(index, broker.services.size())
        .containsAll(bridge.servicesOf(broker));
  }

  /// Call it when `beacon change` has exited with 0.
  static void ofChange(SimBridge bridge, SimBroker broker) {
    require(
        bridge.mayLookSilent || usesNoListBefore(broker.saved.index(), bridge, broker),
        broker,
        "beacon change exits with 0 only if no bridge still allows the earlier services");
  }

  /// Call it when a bridge has admitted a certificate of a broker or its thief.
  static void ofAdmission(SimBroker broker, X509Certificate shown) {
    require(broker.mayBeValid(shown), broker, "access ends with a certificate that nobody renews");
  }

  /// Call it when a broker or its thief has got a certificate.
  static void ofCertificate(SimBroker broker, boolean wasRevoked, boolean hadExpired) {
    require(!wasRevoked, broker, "a revoked broker gets no certificate");
    require(!hadExpired, broker, "an invitation that has expired is worth nothing");
    require(
        !broker.isTheftUnnoticed(),
        broker,
        "a copy is locked out when both have renewed twice, and a login needs its token");
  }

  static void ofSearch(SimBroker broker, boolean isFound) {
    require(isFound || !broker.isListed, broker, "beacon revoke finds an invited broker");
  }

  /// Call it at the end of `beacon revoke` or `beacon change`.
  static void ofUpgrade(SimBroker broker, boolean hasUnknownBridge, boolean hasSucceeded) {
    require(
        !hasUnknownBridge || !hasSucceeded,
        broker,
        "no command exits with 0 while a bridge from format 1 may be cut off");
  }

  /// Call it at the end of `beacon revoke`.
  static void ofReport(
      SimBridge bridge, SimBroker broker, RecordedMessages report, boolean hasSucceeded)
      throws IOException {
    boolean isServed = bridge.hasConnectionOf(broker) || (!bridge.isBusy && bridge.connect(broker));
    require(
        !isServed || report.problems.toString().contains(bridge.client.name),
        broker,
        "beacon revoke names each bridge that has not confirmed the end of access");
    require(
        !isServed || !hasSucceeded || bridge.mayLookSilent,
        broker,
        "beacon revoke exits with 0 only if no bridge can still serve the broker");
  }

  /// Call it when all faults are over.
  static void ofInnocence(SimBridge bridge, SimBroker broker) throws IOException {
    require(
        bridge.connect(broker),
        broker,
        "a broker that nobody has revoked or copied keeps its access");
  }
}
