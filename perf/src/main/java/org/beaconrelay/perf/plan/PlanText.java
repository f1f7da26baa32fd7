package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.count;
import static org.beaconrelay.perf.plan.Amounts.mib;
import static org.beaconrelay.perf.plan.Amounts.number;
import static org.beaconrelay.perf.plan.Section.Block.paragraph;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.beaconrelay.perf.plan.Section.Block;
import org.beaconrelay.perf.plan.Usage.Remedy;
import org.beaconrelay.perf.results.TextTable;

/// A [CapacityPlan] in words and tables: the answer first, and then its reasons.
final class PlanText {
  private final CapacityPlan plan;
  private final Workload load;
  private final List<Ceiling> ceilings;
  private final OptionalInt enoughBridges;
  private final Evidence evidence;

  PlanText(CapacityPlan plan, Evidence evidence) {
    this.plan = plan;
    this.load = plan.question.workload();
    this.ceilings = plan.ceilings();
    this.enoughBridges = lacking().isEmpty() ? OptionalInt.empty() : plan.enoughBridges();
    this.evidence = evidence;
  }

  List<Section> sections() {
    List<Section> sections = new ArrayList<>(List.of(answer(), question(), ceilings()));
    sections.addAll(new SettingsText(plan, lacking().isEmpty()).sections());
    sections.add(evidence.section(plan));
    return sections;
  }

  private List<Ceiling> lacking() {
    return ceilings.stream().filter(ceiling -> !ceiling.isEnough()).toList();
  }

  private Section answer() {
    List<Block> blocks = new ArrayList<>();
    blocks.add(paragraph(lacking().isEmpty() ? yes() : no()));
    blocks.add(new Bars(ceilings, plan.question.headroom()).block());
    if (!lacking().isEmpty()) {
      blocks.addAll(remedies());
    }
    evidence.warnings(plan).forEach(warning -> blocks.add(paragraph(warning)));
    return new Section("Answer", blocks);
  }

  private String deployment() {
    return count(plan.relays.replicas.deployed(), "replica")
        + (load.hasFleet() ? " and " + count(load.fleet().bridges(), "bridge") : "");
  }

  private String yes() {
    Ceiling lowest = ceilings.getFirst();
    return "Yes. Deploy %s, with the settings below. The lowest ceiling is at %s times this load (%s).%s"
        .formatted(
            deployment(),
            Amounts.factor(lowest),
            lowest.usage().name(),
            plan.couldCarryMore(lowest.factor())
                ? " These nodes carry more with higher settings: ask for a larger load to get them."
                : "");
  }

  private boolean isOnlyConfiguration() {
    return lacking().stream()
        .allMatch(ceiling -> ceiling.usage().remedy().kind() == Remedy.Kind.CONFIGURATION);
  }

  private boolean helpMoreReplicas() {
    return plan.couldHaveEnoughReplicas()
        && lacking().stream()
            .allMatch(ceiling -> ceiling.usage().remedy().kind() != Remedy.Kind.GROUPS);
  }

  private String whatFails() {
    if (isOnlyConfiguration()) {
      return "this configuration";
    }
    if (helpMoreReplicas()) {
      return count(plan.relays.replicas.deployed(), "replica");
    }
    return enoughBridges.isPresent()
        ? count(load.fleet().bridges(), "bridge")
        : "one group of replicas on these nodes";
  }

  private String no() {
    Ceiling lowest = ceilings.getFirst();
    return "No, not with %s. With %s, the lowest ceiling is at %s times this load (%s).%s"
        .formatted(
            whatFails(),
            deployment(),
            Amounts.factor(lowest),
            lowest.usage().name(),
            lowest.factor() < 1
                ? ""
                : " With %.0f %% headroom, it must be at least %s."
                    .formatted(
                        100 * plan.question.headroom(), number(plan.question.wantedFactor())));
  }

  private List<Block> remedies() {
    Block each =
        Block.list(
            lacking().stream()
                .map(Ceiling::usage)
                .map(usage -> "%s. %s.".formatted(usage.name(), usage.remedy().text()))
                .toList());
    return isOnlyConfiguration() ? List.of(each) : List.of(each, paragraph(largerDeployment()));
  }

  private String largerDeployment() {
    if (helpMoreReplicas()) {
      return "Or add replicas.";
    }
    return enoughBridges.isPresent()
        ? "With --bridges %d, the answer is yes.".formatted(enoughBridges.getAsInt())
        : groups() + ".";
  }

  private String groups() {
    double factor =
        lacking().stream()
            .filter(ceiling -> ceiling.usage().remedy().kind() != Remedy.Kind.CONFIGURATION)
            .mapToDouble(Ceiling::factor)
            .min()
            .orElseThrow();
    double groups = Math.max(2, Math.ceil(plan.question.wantedFactor() / factor));
    return groups > Ceiling.MAX_FACTOR
        ? "Further groups of replicas do not help"
        : "Or divide the load among %s such groups, each with its own replicas%s"
            .formatted(number(groups), load.hasFleet() ? " and bridge CA" : "");
  }

  private Section question() {
    List<String> parts = new ArrayList<>();
    String hosts = "Each relay has %s.".formatted(host(plan.question.relays()));
    if (load.hasFleet()) {
      parts.add(fleet());
      hosts += " Each bridge has %s.".formatted(host(plan.question.bridges()));
    }
    if (!load.given().isEmpty()) {
      parts.add(Amounts.of(load.given()));
    }
    return new Section(
        "Question",
        paragraph("What carries %s?".formatted(String.join(", and also ", parts))),
        paragraph(
            "%s The network has %s Gbit/s, and a round trip of %s ms. Endpoints dial %s."
                .formatted(
                    hosts,
                    number(plan.question.relays().gbit()),
                    number(load.roundTripS() * 1e3),
                    load.isDirect() ? "each replica" : "a load balancer")));
  }

  private String fleet() {
    Fleet fleet = load.fleet();
    return "%s with %s%s, %s, %s for each broker, and %s requests per second of %s KiB"
        .formatted(
            count(fleet.clusters(), "cluster"),
            count(fleet.pods(), "broker"),
            fleet.clusters() > 1 ? " each" : "",
            count(fleet.invitations(), "invitation"),
            count(fleet.connections(), "open connection"),
            number(fleet.requestsPerSecond()),
            number(fleet.requestBytes() / (1 << 10)));
  }

  private static String host(Nodes nodes) {
    return "%s and up to %s"
        .formatted(count(nodes.cores(), "core"), mib((double) nodes.memoryBytes()));
  }

  private Section ceilings() {
    TextTable table =
        new TextTable(List.of("what", "ceiling", "enough", "needed", "calculated from"));
    for (Ceiling ceiling : ceilings) {
      Usage usage = ceiling.usage();
      table.add(
          List.of(
              usage.name(),
              Amounts.factor(ceiling),
              ceiling.isEnough() ? "yes" : "no",
              Amounts.of(usage),
              usage.basis().text));
    }
    return new Section(
        "Ceilings",
        paragraph(
            "A ceiling is the multiple of the load at which something runs out. With %.0f %% headroom, %s is enough. %s Recovery is the time until all callers are served again after a restart of all replicas. The plan does not size your service, or the cores of a broker."
                .formatted(
                    100 * plan.question.headroom(),
                    number(plan.question.wantedFactor()),
                    failures())),
        Block.table(table));
  }

  private String failures() {
    List<String> failed = new ArrayList<>();
    if (plan.relays.replicas.deployed() > 1) {
      failed.add("one replica");
    }
    if (load.fleet().bridges() > 1) {
      failed.add("one bridge");
    }
    return failed.isEmpty()
        ? "Nothing is spare, so each failure is an outage."
        : "The figures hold while %s %s down."
            .formatted(String.join(" and ", failed), failed.size() == 1 ? "is" : "are");
  }
}
