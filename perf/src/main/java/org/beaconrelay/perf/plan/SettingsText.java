package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.mib;
import static org.beaconrelay.perf.plan.Amounts.number;
import static org.beaconrelay.perf.results.Section.Block.paragraph;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import org.beaconrelay.app.endpoint.BufferMemory;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;

/// The settings of a plan, ready to paste: lines of a configuration file, and values of a chart.
record SettingsText(CapacityPlan plan) {
  /// The least that a chart asks for.
  private static final int MIN_MILLICORES = 100;

  /// The most descriptors that Linux allows a process by default.
  private static final int USUAL_NR_OPEN = 1 << 20;

  List<Section> sections() {
    Workload load = plan.question.workload();
    List<Section> sections = new ArrayList<>(List.of(relays(load)));
    if (load.hasFleet()) {
      sections.add(bridges(load));
      brokers(load).ifPresent(sections::add);
    }
    return sections;
  }

  Map<String, String> brokerOptions() {
    long waitS = (long) Math.ceil(plan.question.workload().recoveryS());
    return waitS > Objects.requireNonNull(BrokerOptions.WAIT_TIMEOUT.defaultValue()).toSeconds()
        ? Map.of(BrokerOptions.WAIT_TIMEOUT.key(), waitS + "s")
        : Map.of();
  }

  Map<String, String> bridgeSysctls() {
    SortedMap<String, String> sysctls = plan.buffers.sysctls();
    if (plan.bridges.needsMorePorts()) {
      sysctls.put("net.ipv4.ip_local_port_range", BridgeNeeds.WIDE_PORT_RANGE);
    }
    return sysctls;
  }

  /// @return empty if the defaults do
  private Optional<Section> brokers(Workload load) {
    List<Block> blocks = new ArrayList<>();
    List<String> values = new ArrayList<>();
    Map<String, String> lines = brokerOptions();
    if (!lines.isEmpty()) {
      blocks.add(file("broker", lines));
      values.addAll(options(lines, ""));
    }
    double factor = plan.question.wantedFactor();
    if (plan.brokers.needsMore(load, factor)) {
      long bytes = BrokerNeeds.memoryBytes(load, factor);
      long limitBytes = BufferMemory.DEFAULT_BYTES + Math.max(BufferMemory.DEFAULT_BYTES, bytes);
      values.addAll(
          resourceLines(Math.round(1_000 * plan.brokers.cores(load, factor)), bytes, limitBytes));
    }
    addSysctls(blocks, values, plan.buffers.sysctls());
    blocks.add(chart("beacon-endpoint", values));
    return values.isEmpty()
        ? Optional.empty()
        : Optional.of(new Section("Settings of each broker", blocks));
  }

  private Section relays(Workload load) {
    Settings settings = plan.relays.settings;
    List<String> values = new ArrayList<>();
    values.add("beacon:");
    values.add("  replicas: " + plan.relays.replicas.deployed());
    values.addAll(options(settings.linesWith(RelayNeeds.OPTIONS), "  "));
    values.addAll(resources(settings, plan.relays.cores(), RelayNeeds.CORES, Recovery.RELAY_CORES));
    List<Block> blocks = new ArrayList<>();
    blocks.add(
        paragraph(
            "%sThe limits have room for %s times the load, as far as the nodes and your files allow. Run beacon doctor on each node to check the kernel's settings.%s"
                .formatted(
                    plan.isEnough()
                        ? ""
                        : "The answer is no, so change the deployment and ask again before you use"
                            + " these settings. ",
                    number(plan.question.sizedFactor()),
                    load.hasFleet() && !load.isDirect()
                        ? " The load balancer has to keep the address of each cluster. If it sends"
                            + " the PROXY protocol instead, set proxy-protocol-from."
                        : "")));
    addSettings(blocks, settings, "relay");
    addSysctls(blocks, values, plan.buffers.sysctls());
    blocks.add(chart("beacon-relay", values));
    if (!plan.buffers.sysctls().isEmpty()) {
      blocks.add(
          paragraph(
              "Relays, bridges and brokers all need these TCP buffers, and so does a load balancer"
                  + " that ends TCP. Keep a larger value that a host has already. A pod may set"
                  + " them from Kubernetes 1.32 on."));
    }
    return new Section("Settings of each replica", blocks);
  }

  private Section bridges(Workload load) {
    Settings settings = plan.bridges.settings;
    List<String> values = new ArrayList<>();
    values.add("replicas: " + load.fleet().bridges());
    values.addAll(options(settings.linesWith(BridgeNeeds.OPTIONS), ""));
    values.addAll(
        resources(settings, plan.bridges.nodes.cores(), BridgeNeeds.CORES, Recovery.BRIDGE_CORES));
    List<Block> blocks = new ArrayList<>();
    addSettings(blocks, settings, "bridge");
    addSysctls(blocks, values, bridgeSysctls());
    blocks.add(chart("beacon-endpoint", values));
    if (load.fleet().bridges() > 1) {
      blocks.add(
          paragraph(
              "The chart starts several bridges only if they can share their identity: set"
                  + " bridge.identity.store, or give its volume the mode ReadWriteMany."));
    }
    return new Section("Settings of each bridge", blocks);
  }

  private static void addSettings(List<Block> blocks, Settings settings, String role) {
    TextTable table = new TextTable(List.of("setting", "at least"));
    table.add(List.of("LimitNOFILE, ulimit -n", String.valueOf(settings.openFiles)));
    table.add(List.of("memory limit of the container", mib((double) settings.memoryBytes)));
    blocks.add(Block.table(table));
    if (settings.openFiles > USUAL_NR_OPEN) {
      blocks.add(paragraph("So many descriptors also need a higher sysctl fs.nr_open."));
    }
    if (!settings.lines().isEmpty()) {
      blocks.add(file(role, settings.lines()));
    }
  }

  /// Adds a file for hosts, and the same to the values of a chart.
  private static void addSysctls(
      List<Block> blocks, List<String> values, Map<String, String> sysctls) {
    if (sysctls.isEmpty()) {
      return;
    }
    List<String> lines =
        new ArrayList<>(
            List.of("# add to /etc/sysctl.d/90-beacon-plan.conf, and run sysctl --system"));
    values.add("sysctls:");
    sysctls.forEach(
        (name, value) -> {
          lines.add(name + " = " + value);
          values.add("  %s: \"%s\"".formatted(name, value));
        });
    blocks.add(Block.code("text", lines));
  }

  private static Block file(String role, Map<String, String> options) {
    List<String> lines = new ArrayList<>(List.of("# add to /etc/beacon/%s.conf".formatted(role)));
    options.forEach((key, value) -> lines.add(key + "=" + value));
    return Block.code("ini", lines);
  }

  private static Block chart(String name, List<String> values) {
    List<String> lines = new ArrayList<>(List.of("# values of the chart " + name));
    lines.addAll(values);
    return Block.code("yaml", lines);
  }

  private static List<String> options(Map<String, String> options, String indent) {
    List<String> lines = new ArrayList<>();
    if (!options.isEmpty()) {
      lines.add(indent + "options:");
    }
    options.forEach((key, value) -> lines.add("%s  %s: \"%s\"".formatted(indent, key, value)));
    return lines;
  }

  /// Requests the share of the cores that the load needs with headroom, also for a recovery. There
  /// is no limit on CPU, because the ceilings count on all cores.
  private List<String> resources(Settings settings, double cores, String... usages) {
    double share =
        plan.usages(plan.question.wantedFactor()).stream()
            .filter(usage -> List.of(usages).contains(usage.name()))
            .mapToDouble(usage -> Math.min(1, usage.needed() / usage.available()))
            .max()
            .orElse(0);
    long millicores = (long) Math.ceil(share * cores * 1_000 / MIN_MILLICORES) * MIN_MILLICORES;
    return resourceLines(
        Math.max(MIN_MILLICORES, millicores), settings.memoryBytes, settings.memoryBytes);
  }

  private static List<String> resourceLines(long millicores, long requestBytes, long limitBytes) {
    return List.of(
        "resources:",
        "  requests:",
        "    cpu: %dm".formatted(millicores),
        "    memory: %dMi".formatted(requestBytes >> 20),
        "  limits:",
        "    memory: %dMi".formatted(limitBytes >> 20));
  }
}
