package org.beaconrelay.perf.plan;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.perf.results.MeasuredRun;

/// A [PlanReport] for programs. perf/README.md names its keys.
final class PlanJson {
  private static final ObjectMapper JSON =
      new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

  private PlanJson() {}

  static String of(PlanReport report) throws IOException {
    PlanText answer = report.answer();
    CapacityPlan plan = answer.plan;
    ObjectNode root =
        JSON.createObjectNode()
            .put("answer", !plan.isEnough() ? "no" : answer.doubts.isEmpty() ? "yes" : "not proven")
            .put("headline", answer.headline())
            .putPOJO("doubts", answer.doubts)
            .putPOJO("notes", report.evidence().notes(plan))
            .put("date", report.date().toString())
            .put("version", BuildInfo.read().version())
            .put("command", report.command());
    addNodes(root.putArray("nodes"), plan);
    root.putPOJO("assumptions", report.assumptions().all)
        .putPOJO("fixed_assumptions", report.assumptions().fixed());
    root.putObject("check")
        .putPOJO("on_one_host", report.loadCheck().onOneHost())
        .put("host_cores", report.loadCheck().hostCores())
        .putPOJO("in_deployment", report.loadCheck().inDeployment());
    ArrayNode ceilings = root.putArray("ceilings");
    answer.ceilings.forEach(ceiling -> put(ceilings.addObject(), ceiling));
    putSettings(root.putObject("settings"), plan);
    ArrayNode costs = root.putArray("costs");
    report.evidence().used(plan).forEach(cost -> put(costs.addObject(), cost));
    ArrayNode files = root.putArray("files");
    for (Source source : report.evidence().sources(plan)) {
      files
          .addObject()
          .put("name", source.printedName())
          .put("published", source.isPublished())
          .putPOJO("facts", source.results().facts());
    }
    root.putPOJO("comparisons", report.checks().all);
    return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
  }

  private static void addNodes(ArrayNode nodes, CapacityPlan plan) {
    for (Purchase.Item item : Purchase.of(plan).items()) {
      nodes
          .addObject()
          .put("part", item.part())
          .put("count", Math.round(item.count()))
          .put("cores", item.cores())
          .put("memory_bytes", item.memoryBytes())
          .put("network_gbit", item.gbit());
    }
  }

  private static void put(ObjectNode node, Ceiling ceiling) {
    Usage usage = ceiling.usage();
    node.put("name", usage.name())
        .put("factor", ceiling.factor())
        .put("enough", ceiling.isEnough())
        .put("needed", usage.needed())
        .put("available", usage.available())
        .put("growth", ceiling.growth())
        .put("unit", usage.unit().name().toLowerCase(Locale.ROOT))
        .put("remedy", usage.remedy().text());
  }

  private static void put(ObjectNode node, Cost cost) {
    node.put("part", cost.work().part())
        .put("unit", cost.work().unit)
        .put("cores_for_each", cost.each())
        .put("measured_at", cost.load())
        .put("traffic", cost.traffic().text)
        .put("runs", cost.runs())
        .put("file", cost.source().printedName());
  }

  private static void putSettings(ObjectNode all, CapacityPlan plan) {
    SettingsText text = new SettingsText(plan);
    put(all.putObject(MeasuredRun.RELAY), plan.relays.settings, plan.buffers.sysctls());
    if (plan.question.workload().hasFleet()) {
      put(all.putObject(MeasuredRun.BRIDGE), plan.bridges.settings, text.bridgeSysctls());
      all.putObject(MeasuredRun.BROKER)
          .putPOJO("options", text.brokerOptions())
          .putPOJO("sysctls", plan.buffers.sysctls());
    }
  }

  private static void put(ObjectNode node, Settings settings, Map<String, String> sysctls) {
    node.putPOJO("options", settings.lines())
        .putPOJO("sysctls", sysctls)
        .put("open_files", settings.openFiles)
        .put("memory_limit_bytes", settings.memoryBytes);
  }
}
