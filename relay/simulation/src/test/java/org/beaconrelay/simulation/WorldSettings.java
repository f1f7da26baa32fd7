package org.beaconrelay.simulation;

import java.util.List;
import java.util.Map;
import org.beaconrelay.machines.session.CounterRanges;

/// The options of all processes in a world, and their network. Set them before the first process
/// starts.
final class WorldSettings {
  int processors = 2;
  long memoryBytes = 128 << 20;
  CounterRanges counters = CounterRanges.PROTOCOL;

  /// The service of the next bridge that starts.
  String service = SimBridge.SERVICE;

  /// The name that callers ask for.
  String wantedService = "";

  /// How late a message between two threads can be.
  int lateUs;

  /// The one-way delay from an endpoint to a relay.
  long delayUs = 5_000;

  long bytesPerS = 12_500_000;

  /// The size of the kernel's send buffer and receive buffer for an application's socket.
  int socketBytes = 1 << 18;

  /// The same for a tunnel.
  int linkBytes = 4 << 20;

  /// Whether endpoints and their kernel choose the receive buffer for an application instead.
  boolean tunesBuffers;

  /// `net.core.rmem_max`.
  int rmemMaxBytes = 4 << 20;

  /// The one-way delay from a caller to its broker, and from a service to its bridge.
  long callerDelayUs = Line.LOOPBACK_US;

  long serviceDelayUs = Line.LOOPBACK_US;

  /// 0 for `off`.
  long drainTimeoutMs = 5_000;

  long waitTimeoutMs = 30_000;
  boolean dialsAhead = true;
  int maxCallers = 10_000;

  /// The services of each broker's listeners, if it has several.
  List<String> listeners = List.of();

  int authorities = 1;
  int pool = 4;
  int maxConnections = 10_000;
  Map<String, Integer> serviceLimits = Map.of();
  int maxTunnels = 100_000;
  int maxTunnelsPerBroker = 1_024;

  /// Whether bridges have invited their brokers, and can revoke them.
  boolean revokes;

  /// Further brokers, which are not simulated. Bridges count them when they pace their brokers, and
  /// relays when they tell a link that it queues.
  int unseenBrokers;

  /// False saves the time that the texts of the debug log take.
  boolean logsDecisions = true;

  @Override
  public String toString() {
    return ("processors=%d memory=%d %s late=%d us delay=%d us bytes/s=%d socket=%d wait=%d ms"
            + " ahead=%s callers=%d pool=%d connections=%d %s revokes=%s unseen=%d"
            + " tunes=%s caller=%d us service=%d us drain=%d ms")
        .formatted(
            processors,
            memoryBytes,
            counters,
            lateUs,
            delayUs,
            bytesPerS,
            socketBytes,
            waitTimeoutMs,
            dialsAhead,
            maxCallers,
            pool,
            maxConnections,
            serviceLimits,
            revokes,
            unseenBrokers,
            tunesBuffers,
            callerDelayUs,
            serviceDelayUs,
            drainTimeoutMs);
  }
}
