package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The entry `brokers` of a [StoredIdentity]. It has all brokers, because only a single entry can
/// be changed atomically, and their names must be unique.
///
/// @param infoHash of the bridge CA that has invited them
/// @param relay how they reach the relay
/// @param brokers by their ids
record BrokerList(String infoHash, String relay, Map<String, InvitedBroker> brokers) {
  /// What Consul takes as storage of a secret store. Raft takes twice as much.
  static final int MAX_BYTES = 512 << 10;

  /// What a record needs besides its name and services, with all that can be added to it later. So
  /// a full list never prevents a renewal or a revocation.
  private static final int RECORD_BYTES = 340;

  private static final int OTHER_BYTES = 16 << 10;
  private static final String INFO_HASH = "info_hash";
  private static final String RELAY = "relay";

  BrokerList {
    brokers = Map.copyOf(brokers);
  }

  /// @throws IOException if it is damaged
  static BrokerList parse(Map<String, String> fields) throws IOException {
    Map<String, InvitedBroker> brokers = new HashMap<>();
    for (Map.Entry<String, String> field : fields.entrySet()) {
      if (BridgeIdentity.ID.matcher(field.getKey()).matches()) {
        brokers.put(field.getKey(), InvitedBroker.parse(field.getKey(), field.getValue()));
      }
    }
    return new BrokerList(
        fields.getOrDefault(INFO_HASH, ""), fields.getOrDefault(RELAY, ""), brokers);
  }

  Map<String, String> toFields() {
    Map<String, String> fields = new HashMap<>(Map.of(INFO_HASH, infoHash, RELAY, relay));
    brokers.forEach((id, broker) -> fields.put(id, broker.toText()));
    return fields;
  }

  BrokerList withRelay(String text) {
    return new BrokerList(infoHash, text, brokers);
  }

  /// A copy with other brokers.
  BrokerList edit(Consumer<Map<String, InvitedBroker>> editor) {
    Map<String, InvitedBroker> next = new HashMap<>(brokers);
    editor.accept(next);
    return new BrokerList(infoHash, relay, next);
  }

  BrokerList with(InvitedBroker broker) {
    return edit(next -> next.put(broker.id(), broker));
  }

  BrokerList without(Predicate<InvitedBroker> goes) {
    return edit(next -> next.values().removeIf(goes));
  }

  BrokerList map(UnaryOperator<InvitedBroker> change) {
    return edit(next -> next.replaceAll((_, broker) -> change.apply(broker)));
  }

  boolean has(String name) {
    return brokers.values().stream().anyMatch(broker -> broker.name().equals(name));
  }

  /// Drops the brokers without access if the list is too large. Bridges deny unknown ones too.
  ///
  /// @throws IOException if that is not enough
  BrokerList withinLimit(Instant now) throws IOException {
    BrokerList list = fits() ? this : without(broker -> !broker.isActive(now));
    if (!list.fits()) {
      throw new IOException(
          "the list of brokers would have more than %d KiB. Revoke those that are not needed, or let several share a reusable invitation"
              .formatted(MAX_BYTES >> 10));
    }
    return list;
  }

  private boolean fits() {
    long bytes = OTHER_BYTES;
    for (InvitedBroker broker : brokers.values()) {
      bytes += RECORD_BYTES + broker.name().length() + String.join(",", broker.services()).length();
    }
    return bytes <= MAX_BYTES;
  }
}
