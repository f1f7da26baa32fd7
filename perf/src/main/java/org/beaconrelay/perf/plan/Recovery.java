package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.bridge.LinkPool;
import org.beaconrelay.perf.plan.Usage.Basis;
import org.beaconrelay.perf.plan.Usage.Remedy;
import org.beaconrelay.perf.plan.Usage.Unit;

/// How long callers wait for their tunnels when all replicas have started again. Each usage is the
/// time that one part would take alone. The parts work at the same time.
record Recovery(RelayNeeds relays, BridgeNeeds bridges, Costs costs) {
  static final String RELAY_CORES = "recovery: cores of the relays";
  static final String BRIDGE_CORES = "recovery: cores of the bridges";
  static final String DISTANCE = "recovery: round trips of the bridges";

  /// A waiting link that was used is replaced after so many round trips (decision 47).
  private static final int ROUND_TRIPS = 4;

  /// Java interprets and compiles the code of a relay that has just started. With 40 to 1,000
  /// brokers in `perf/fleet`, that takes about as much CPU time as these tunnels.
  private static final Demand START = new Demand(Map.of(Work.PAIRINGS, 1_000.0));

  /// Open connections wait so long for a tunnel. In a large fleet they can wait longer, but not
  /// with each version, so the plan does not count on that.
  static final double MAX_S = Timeouts.RESUME_MS / 1e3;

  /// How long a link is pending, at most.
  static double pendingS(Workload load) {
    return ROUND_TRIPS * load.roundTripS();
  }

  /// The tunnels that callers wait for. The others follow at the pace that the bridges set.
  static double tunnels(Workload load) {
    return load.hasFleet() ? load.fleet().brokers() * load.fleet().neededTunnelsOfBroker() : 0;
  }

  /// The links that one cluster opens at one replica.
  static double linksOfAddress(Workload load, Replicas replicas) {
    return tunnels(load) / load.fleet().clusters() / replicas.left();
  }

  /// The work of all replicas together.
  static Demand handshakes(Workload load) {
    return new Demand(Map.of(Work.PAIRINGS, tunnels(load) + load.given().pairs()));
  }

  List<Usage> usages(Workload load) {
    int replicas = relays.replicas.left();
    Demand handshakes = handshakes(load);
    double startS = load.hasFleet() ? costs.busyCores(START) : 0;
    List<Usage> usages = new ArrayList<>();
    usages.add(
        time(
            RELAY_CORES,
            (startS + costs.busyCores(handshakes) / replicas)
                / free(relays.cores(), relays.busyCores(load)),
            load,
            costs.basis(handshakes),
            Remedy.replicas("Give the relays more cores" + orWait(load))));
    if (load.hasFleet()) {
      addBridges(usages, load);
      if (relays.nodes.config().isGiven(RelayOptions.MAX_PENDING)) {
        double turns = 2 * tunnels(load) / replicas / relays.settings.of(RelayOptions.MAX_PENDING);
        usages.add(limit(RelayOptions.MAX_PENDING, turns * pendingS(load), load));
      }
      addAddress(usages, load, linksOfAddress(load, relays.replicas));
    }
    return usages;
  }

  private static String orWait(Workload load) {
    return load.recoveryS() < MAX_S ? ", or let callers wait longer (--recovery-seconds)" : "";
  }

  /// The traffic returns with the tunnels, so half of it runs beside the handshakes.
  private static double free(double cores, double busyCores) {
    return cores - Math.min(cores, busyCores) / 2;
  }

  private void addBridges(List<Usage> usages, Workload load) {
    double tunnels = (tunnels(load) + load.given().pairs()) / load.fleet().bridgesLeft();
    Demand handshakes = new Demand(Map.of(Work.BRIDGE_TUNNELS, tunnels));
    usages.add(
        time(
            BRIDGE_CORES,
            costs.busyCores(handshakes) / free(bridges.nodes.cores(), bridges.busyCores(load)),
            load,
            costs.basis(handshakes),
            Remedy.groups("Add bridges, or give them more cores" + orWait(load))));
    usages.add(
        time(
            DISTANCE,
            turns(tunnels, load.pool()) * ROUND_TRIPS * load.roundTripS(),
            load,
            Basis.RULES,
            Remedy.groups("Add bridges, or move the relays nearer to them" + orWait(load))));
  }

  /// How often a bridge has to replace its waiting links. While brokers queue, its pool doubles
  /// each time, up to a maximum.
  private static double turns(double tunnels, int firstPool) {
    double left = tunnels;
    int turns = 0;
    for (int pool = firstPool; pool < LinkPool.CONCURRENT_DIALS && left > 0; pool *= 2) {
      left -= pool;
      turns++;
    }
    return turns + Math.max(0, left) / LinkPool.CONCURRENT_DIALS;
  }

  private void addAddress(List<Usage> usages, Workload load, double links) {
    Option<Integer> rate = RelayOptions.ANNOUNCE_RATE_PER_ADDRESS;
    Option<Integer> pending = RelayOptions.MAX_PENDING_PER_ADDRESS;
    usages.add(limit(rate, links / relays.settings.of(rate), load));
    usages.add(limit(pending, links / relays.settings.of(pending) * pendingS(load), load));
  }

  private static Usage limit(Option<Integer> option, double seconds, Workload load) {
    return time("recovery: " + option.flag(), seconds, load, Basis.RULES, Remedy.raise(option));
  }

  private static Usage time(String name, double seconds, Workload load, Basis basis, Remedy how) {
    return new Usage(name, seconds, load.recoveryS(), Unit.SECONDS, basis, how);
  }
}
