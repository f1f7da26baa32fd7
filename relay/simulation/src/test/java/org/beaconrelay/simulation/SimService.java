package org.beaconrelay.simulation;

import java.util.function.Consumer;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.bridge.Service;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// One row in the table of a [SimBridge].
final class SimService implements Service {
  /// The target to which a row gives access. A service that moves gets another address.
  record Target(String name, boolean isDefault, int address) {
    /// A service that is called by a port is the default one.
    static Target of(String name) {
      return new Target(name, ServiceOffer.isPort(name), 0);
    }

    Target at(int other) {
      return new Target(name, isDefault, other);
    }

    /// The name that its callers ask for.
    String wanted() {
      return isDefault ? "" : name;
    }
  }

  final Target target;
  private final SimBridge bridge;

  /// When the first lookup of its name ends.
  private final long resolvedMs;

  /// If positive, its name has left DNS, and a lookup takes this long to say so.
  long failsAfterMs;

  SimService(SimBridge bridge, Target target, long lookupMs) {
    this.bridge = bridge;
    this.target = target;
    this.resolvedMs = bridge.time.nowMs() + lookupMs;
  }

  @Override
  public String name() {
    return target.name;
  }

  @Override
  public boolean isDefault() {
    return target.isDefault;
  }

  @Override
  public boolean passesOn(OpenRequest request) {
    return false;
  }

  @Override
  public Grant grant() {
    return new Grant("--service", toString());
  }

  @Override
  public boolean hasAddress() {
    return failsAfterMs == 0 && !bridge.lacksAddress && bridge.time.nowMs() >= resolvedMs;
  }

  @Override
  public void lookUp(Consumer<Boolean> result) {
    if (failsAfterMs > 0) {
      bridge.time.afterMs(failsAfterMs, () -> result.accept(false));
    } else if (bridge.lacksAddress) {
      bridge.lookups.add(result);
    } else {
      bridge.time.atUs(resolvedMs * 1_000, () -> result.accept(true));
    }
  }

  @Override
  public void connect(OpenRequest request, Loop loop, Consumer<@Nullable LocalSocket> result) {
    bridge.connect(this, request, (SimLoop) loop, result);
  }

  @Override
  public String toString() {
    return "%s at %d".formatted(target.name, target.address);
  }
}
