package org.beaconrelay.machines.bridge;

import java.util.function.Consumer;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.jspecify.annotations.Nullable;

/// One row of a [ServiceTable]: a service with its address and options, and the way to connect to
/// it. If a reload changes any of these, the next table has another object.
///
/// **Thread:** the loop of the plan. All methods return at once.
public interface Service {
  /// The name that brokers see.
  String name();

  /// Whether a broker gets it if it names no service.
  boolean isDefault();

  /// The access that it gives: its name at its address.
  Grant grant();

  /// Whether the service is told the address of this caller.
  boolean passesOn(OpenRequest request);

  /// Whether a new connection can begin without a wait for DNS.
  boolean hasAddress();

  /// Waits for its address.
  ///
  /// @param result gets on any thread whether there is one
  void lookUp(Consumer<Boolean> result);

  /// @param result gets the socket on `loop`, or null if the attempt has failed
  void connect(OpenRequest request, Loop loop, Consumer<@Nullable LocalSocket> result);
}
