package org.beaconrelay.identity.simulation;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.beaconrelay.endpoint.bridge.BrokerRules.AdmittedBroker;
import org.beaconrelay.identity.Enrolments;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.RefusedException;
import org.beaconrelay.identity.invitation.Login;
import org.beaconrelay.identity.list.StoredIdentity;
import org.jspecify.annotations.Nullable;

/// The process of a bridge: its real identity and rules, and the connections that are open.
final class SimBridge {
  static final String GOOD_TOKEN = "good";

  final SimStore.Client client;
  final Duration maxAge;

  /// The brokers whose end of access it must have read.
  final Set<SimBroker> knownAsRevoked = new LinkedHashSet<>();

  /// Whether it has refreshed its list, unless a restore has gone back before that.
  boolean hasReported;

  /// Whether a restore may have brought back an old report of it. Otherwise it has served no broker
  /// before its first report.
  boolean mayLookSilent;

  /// For each broker, the index of the latest list of services that it must have read.
  final Map<SimBroker, Integer> knownServices = new LinkedHashMap<>();

  /// Its threads use the store in turns.
  boolean isBusy;

  private final StoredIdentity identity;
  private final InvitedBrokers rules;
  private final Map<X509Certificate, SimBroker> open = new LinkedHashMap<>();

  /// The services of each certificate at its last check.
  private final Map<X509Certificate, Set<String>> allowed = new LinkedHashMap<>();

  private long revision;

  /// @param isSlow whether it takes too long to end connections
  SimBridge(SimStore.Client client, SimTime time, Duration maxAge, BooleanSupplier isSlow)
      throws IOException {
    this.client = client;
    this.maxAge = maxAge;
    this.identity = StoredIdentity.open(client, time, maxAge);
    this.rules = Enrolments.rulesOf(identity, SimBridge::logIn);
    identity.register(client.name, () -> !isSlow.getAsBoolean() && checkConnections());
  }

  private static SortedMap<String, String> logIn(Login login, String token) throws IOException {
    if (!token.equals(GOOD_TOKEN)) {
      throw new RefusedException("no token for " + login);
    }
    return new TreeMap<>();
  }

  void refresh() throws IOException {
    identity.refresh();
    hasReported = true;
  }

  void stop() throws IOException {
    open.clear();
    identity.unregister();
  }

  byte[] certify(X509Certificate shown, byte[] request) throws IOException {
    return rules.certify(shown, request).answer();
  }

  /// @return whether the broker or its thief gets a new connection, which stays open
  boolean connect(SimBroker broker) throws IOException {
    tick();
    boolean isAdmitted = false;
    for (X509Certificate shown : broker.certificates()) {
      if (admit(shown) != null) {
        Promises.ofAdmission(broker, shown);
        open.put(shown, broker);
        isAdmitted = true;
      }
    }
    tick();
    return isAdmitted;
  }

  boolean hasConnectionOf(SimBroker broker) {
    return open.containsValue(broker);
  }

  /// The services that each open connection of the broker is allowed.
  List<Set<String>> servicesOf(SimBroker broker) {
    return open.keySet().stream()
        .filter(shown -> open.get(shown) == broker)
        .map(allowed::get)
        .toList();
  }

  private @Nullable AdmittedBroker admit(X509Certificate shown) {
    try {
      AdmittedBroker admitted = rules.admit(shown);
      allowed.put(shown, admitted.services());
      return admitted;
    } catch (IOException _) {
      return null;
    }
  }

  /// The work that a bridge does every second.
  void tick() throws IOException {
    long latest = rules.revision();
    if (latest != revision) {
      revision = latest;
      checkConnections();
    }
  }

  private boolean checkConnections() {
    open.keySet().removeIf(shown -> admit(shown) == null);
    return true;
  }
}
