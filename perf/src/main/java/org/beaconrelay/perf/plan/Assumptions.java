package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.count;
import static org.beaconrelay.perf.plan.Amounts.number;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.beaconrelay.perf.plan.CapacityPlan.Question;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;

/// Finds the assumptions that change what to buy: it plans again with another value for each.
final class Assumptions {
  /// @param instead the first other option that changes the purchase; empty if none does
  /// @param change see [Purchase#changeFrom]
  record Assumption(String text, String instead, String change) {}

  private record Alternative(String text, Consumer<QuestionOptions> change) {}

  private final QuestionOptions asked;
  private final Function<QuestionOptions, Question> questions;
  private final CapacityPlan plan;
  private final Purchase purchase;
  final List<Assumption> all = new ArrayList<>();

  Assumptions(
      QuestionOptions asked, Function<QuestionOptions, Question> questions, CapacityPlan plan) {
    this.asked = asked;
    this.questions = questions;
    this.plan = plan;
    this.purchase = Purchase.of(plan);
    if (plan.question.workload().hasFleet()) {
      addFleet();
    }
    addPath();
    add(
        "%d %% of each ceiling stay free.".formatted(asked.headroom),
        values("--headroom", (options, value) -> options.headroom = value.intValue(), 50, 0));
  }

  private void addFleet() {
    if (asked.requests > 0) {
      add(
          asked.portReuse
              ? "Closed connections block no ports of a bridge: callers keep their connections, the"
                  + " service is on loopback, or net.ipv4.tcp_tw_reuse is 1."
              : "Each request blocks a port of its bridge for a minute.",
          toggle("--port-reuse", asked.portReuse, options -> options.portReuse = !asked.portReuse));
      double kib = Math.max(1, asked.requestKib);
      add(
          "A request with its answer has %s KiB.".formatted(number(asked.requestKib)),
          values(
              "--request-kib",
              (options, value) -> options.requestKib = value,
              2 * kib,
              8 * kib,
              kib / 8));
    }
    double brokers = asked.brokers();
    add(
        "Each cluster has %s.".formatted(count(brokers, "broker")),
        values(
            "--brokers",
            (options, value) -> options.brokers = value.intValue(),
            brokers > Sizing.USUAL_BROKERS ? Sizing.USUAL_BROKERS : 100));
    add(
        asked.invitationPerPod
            ? "Each broker has its own invitation."
            : "The brokers of a cluster share one invitation.",
        toggle(
            "--invitation-per-pod",
            asked.invitationPerPod,
            options -> options.invitationPerPod = !asked.invitationPerPod));
    double open = Math.max(1, asked.connections);
    add(
        "Each broker keeps %s open.".formatted(count(asked.connections, "connection")),
        values(
            "--connections",
            (options, value) -> options.connections = value,
            10 * open,
            100 * open,
            1));
    add(
        "A node has %s local ports.".formatted(Amounts.whole(asked.localPorts)),
        values(
            "--local-ports",
            (options, value) -> options.localPorts = value.intValue(),
            BridgeNeeds.USUAL_PORTS,
            QuestionOptions.MAX_PORTS - 1_023));
  }

  private void addPath() {
    double ms = Math.max(1, asked.roundTripMs);
    add(
        "The round trip to a relay takes %s ms.".formatted(number(asked.roundTripMs)),
        values(
            "--round-trip-ms",
            (options, value) -> options.roundTripMs = value,
            2 * ms,
            8 * ms,
            ms / 4));
    int replicas = plan.relays.replicas.deployed();
    boolean isDirect = plan.question.workload().isDirect();
    if (replicas > 1) {
      add(
          isDirect ? "Endpoints dial each replica." : "Endpoints dial a load balancer.",
          values(
              "--crossing",
              (options, value) -> options.crossing = value,
              isDirect ? Math.rint(100 - 100.0 / replicas) : 0));
    }
    add(
        "After a restart of all replicas, callers may wait %s s."
            .formatted(number(asked.recoveryS)),
        values(
            "--recovery-seconds",
            (options, value) -> options.recoveryS = value,
            Math.ceil(asked.recoveryS / 2),
            Recovery.MAX_S));
  }

  private static List<Alternative> toggle(
      String option, boolean isSet, Consumer<QuestionOptions> change) {
    return List.of(new Alternative((isSet ? "Without " : "With ") + option, change));
  }

  private static List<Alternative> values(
      String option, BiConsumer<QuestionOptions, Double> setter, double... values) {
    List<Alternative> alternatives = new ArrayList<>();
    for (double value : values) {
      String typed = BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
      alternatives.add(
          new Alternative(
              "With %s %s".formatted(option, typed), options -> setter.accept(options, value)));
    }
    return alternatives;
  }

  private void add(String text, List<Alternative> alternatives) {
    for (Alternative alternative : alternatives) {
      QuestionOptions other = asked.clone();
      alternative.change().accept(other);
      String change =
          Purchase.of(new Sizing(questions.apply(other), plan.costs).plan()).changeFrom(purchase);
      if (!change.isEmpty()) {
        all.add(new Assumption(text, alternative.text(), change));
        return;
      }
    }
    all.add(new Assumption(text, "", ""));
  }

  /// The assumptions that no option changes.
  List<String> fixed() {
    List<String> fixed = new ArrayList<>(List.of(failures()));
    if (plan.question.workload().hasFleet()) {
      fixed.add("All brokers get the same load, and each request opens a connection.");
    }
    if (asked.gbit > 0) {
      fixed.add("Your service writes bulk data in pieces of 64 KiB. Smaller ones cost more.");
    }
    fixed.add("Further cores do as much as the first. A network's driver takes no CPU time.");
    fixed.add("Your service and your load balancer carry the load. The plan does not size them.");
    return fixed;
  }

  private String failures() {
    List<String> failed = new ArrayList<>();
    if (plan.relays.replicas.deployed() > 1) {
      failed.add("one replica");
    }
    if (plan.question.workload().fleet().bridges() > 1) {
      failed.add("one bridge");
    }
    return failed.isEmpty()
        ? "Nothing is spare, so each failure is an outage."
        : "The figures hold while %s %s down."
            .formatted(String.join(" and ", failed), failed.size() == 1 ? "is" : "are");
  }

  Section section() {
    List<String> decisive =
        all.stream()
            .filter(each -> !each.change().isEmpty())
            .map(each -> "%s %s, %s.".formatted(each.text(), each.instead(), each.change()))
            .toList();
    List<Block> blocks = new ArrayList<>();
    if (!decisive.isEmpty()) {
      blocks.add(Block.paragraph("These change what to buy, so confirm each:"));
      blocks.add(Block.list(decisive));
    }
    blocks.add(Block.paragraph("Each plan also assumes:"));
    blocks.add(Block.list(fixed()));
    return new Section("Assumptions", blocks);
  }
}
