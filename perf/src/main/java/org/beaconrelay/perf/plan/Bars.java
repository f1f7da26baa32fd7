package org.beaconrelay.perf.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.beaconrelay.perf.results.Page;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;

/// A picture of what a planner cannot set, of the lowest ceiling, and of each that is too low. A
/// bar shows the figures of its row: how much the load needs, of what there is.
///
/// @param ceilings the lowest first
record Bars(List<Ceiling> ceilings) {
  private static final int COLUMNS = 25;

  private static final List<String> RESOURCES =
      List.of(
          RelayNeeds.CORES,
          RelayNeeds.MEMORY,
          RelayNeeds.NETWORK,
          BridgeNeeds.CORES,
          BridgeNeeds.MEMORY,
          BridgeNeeds.NETWORK,
          Recovery.RELAY_CORES,
          Recovery.BRIDGE_CORES,
          Recovery.DISTANCE,
          BridgeNeeds.STORE);

  Block block() {
    return new Block(text(), html());
  }

  private static double length(Usage usage) {
    return Math.min(1, usage.share());
  }

  private static double fixedLength(Ceiling ceiling) {
    return Math.min(1, ceiling.fixed() / ceiling.usage().available());
  }

  private static String percent(Usage usage) {
    double percent = Math.max(usage.fits() ? 0 : 101, Math.rint(100 * usage.share()));
    return percent > 999 ? "over 999 %" : String.format(Locale.ROOT, "%.0f %%", percent);
  }

  private List<Ceiling> shown() {
    return ceilings.stream()
        .filter(
            each ->
                each.equals(ceilings.getFirst())
                    || !each.isEnough()
                    || RESOURCES.contains(each.usage().name()))
        .sorted(Comparator.comparingInt(each -> RESOURCES.indexOf(each.usage().name())))
        .toList();
  }

  private String text() {
    int width = shown().stream().mapToInt(each -> each.usage().name().length()).max().orElse(1);
    String line = "    %-" + width + "s  [%s] %5s  %s\n";
    StringBuilder text = new StringBuilder();
    for (Ceiling ceiling : shown()) {
      Usage usage = ceiling.usage();
      text.append(
          line.formatted(usage.name(), textBar(ceiling), percent(usage), Amounts.of(usage)));
    }
    return text
        + "\n"
        + "    Each bar is the share of a resource that the load uses. The dots add the"
        + " headroom.\n    The part with = does not grow with the load.\n";
  }

  private static String textBar(Ceiling ceiling) {
    int taken = (int) Math.ceil(COLUMNS * length(ceiling.usage()));
    int wanted = Math.max(taken, (int) Math.ceil(COLUMNS * length(ceiling.withHeadroom())));
    int fixed = (int) (COLUMNS * fixedLength(ceiling));
    return "=".repeat(fixed)
        + "#".repeat(taken - fixed)
        + ".".repeat(wanted - taken)
        + " ".repeat(COLUMNS - wanted);
  }

  private String html() {
    return Page.figure(
        shown().stream().map(Bars::htmlBar).collect(Collectors.joining()),
        "Each bar is the share of a resource that the load uses. The pale part does not grow with"
            + " the load. The hatched part adds the headroom.");
  }

  private static String htmlBar(Ceiling ceiling) {
    Usage usage = ceiling.usage();
    return String.format(
        Locale.ROOT,
        """
        <div class="bar"><span>%s</span><span class="track"><span class="headroom" style="width: %.1f%%"></span>\
        <span class="%s" style="width: %.1f%%"></span><span class="fixed" style="width: %.1f%%"></span></span>\
        <span><b>%s</b> %s</span></div>
        """,
        TextTable.escape(usage.name()),
        100 * length(ceiling.withHeadroom()),
        ceiling.isEnough() ? "enough" : "short",
        100 * length(usage),
        100 * fixedLength(ceiling),
        percent(usage),
        Amounts.of(usage));
  }
}
