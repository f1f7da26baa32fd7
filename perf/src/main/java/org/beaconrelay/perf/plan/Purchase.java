package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.perf.results.MeasuredRun;

/// The nodes to buy for a plan.
///
/// @param items relays, and then bridges and brokers if the question has any
record Purchase(boolean isEnough, List<Item> items) {
  /// Brokers take a part of their nodes, which changes a little with each figure.
  private static final double NOTABLE_FACTOR_OF_BROKERS = 1.25;

  /// The processes of one role, and what each needs.
  record Item(String part, double count, double cores, long memoryBytes, double gbit) {
    private Item(String part, int count, Nodes nodes) {
      this(part, count, nodes.cores(), nodes.memoryBytes(), nodes.gbit());
    }

    String total() {
      return Amounts.count(count * cores, "core") + ", " + Amounts.memory(count * memoryBytes);
    }

    private boolean isBroker() {
      return part.equals(MeasuredRun.BROKER);
    }

    private boolean differsFrom(Item other) {
      return isBroker()
          ? isNotable(count * cores / (other.count * other.cores))
              || isNotable(count * memoryBytes / (other.count * other.memoryBytes))
          : !equals(other);
    }

    private static boolean isNotable(double factor) {
      return Math.max(factor, 1 / factor) >= NOTABLE_FACTOR_OF_BROKERS;
    }

    private String describe() {
      return isBroker()
          ? "%s with %s together"
              .formatted(Amounts.count(count, part), total().replace(", ", " and "))
          : "%s with %s, %s and %s each"
              .formatted(
                  Amounts.count(count, part),
                  Amounts.count(cores, "core"),
                  Amounts.memory((double) memoryBytes),
                  Amounts.bandwidth(gbit));
    }
  }

  static Purchase of(CapacityPlan plan) {
    Workload load = plan.question.workload();
    List<Item> items = new ArrayList<>();
    items.add(new Item(MeasuredRun.RELAY, plan.relays.replicas.deployed(), plan.relays.nodes));
    if (load.hasFleet()) {
      double factor = plan.question.wantedFactor();
      items.add(new Item(MeasuredRun.BRIDGE, load.fleet().bridges(), plan.bridges.nodes));
      items.add(
          new Item(
              MeasuredRun.BROKER,
              load.fleet().brokers(),
              plan.brokers.cores(load, factor),
              BrokerNeeds.memoryBytes(load, factor),
              factor * BrokerNeeds.gbit(load)));
    }
    return new Purchase(plan.isEnough(), items);
  }

  /// Describes how this differs from another purchase with the same roles, such as `you need 9
  /// bridges with …`.
  ///
  /// @return empty if nothing notable differs
  String changeFrom(Purchase other) {
    if (!isEnough) {
      return other.isEnough ? "the answer is no" : "";
    }
    List<String> changed = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      if (items.get(i).differsFrom(other.items.get(i))) {
        changed.add(items.get(i).describe());
      }
    }
    String need = changed.isEmpty() ? "" : "you need " + String.join("; ", changed);
    return other.isEnough ? need : "the answer is yes" + (need.isEmpty() ? "" : ", and " + need);
  }
}
