package org.beaconrelay.perf.plan;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.beaconrelay.perf.plan.Section.Block;
import org.beaconrelay.perf.results.TextTable;

/// A picture of the lowest ceilings. Each bar shows how much of its ceiling the load takes.
///
/// @param headroom the share of each bar that has to stay free
record Bars(List<Ceiling> ceilings, double headroom) {
  private static final int SHOWN = 6;
  private static final int COLUMNS = 40;

  Block block() {
    return new Block(text(), html());
  }

  private static double share(Ceiling ceiling) {
    return Math.min(1, 1 / ceiling.factor());
  }

  private static String percent(Ceiling ceiling) {
    double percent = Math.ceil(100 / ceiling.factor());
    return percent > 999 ? "over 999 %" : String.format(Locale.ROOT, "%.0f %%", percent);
  }

  private List<Ceiling> shown() {
    return ceilings.stream().limit(SHOWN).toList();
  }

  private String text() {
    int width = shown().stream().mapToInt(each -> each.usage().name().length()).max().orElse(1);
    String line = "    %-" + width + "s  [%s]  %s\n";
    return shown().stream()
            .map(each -> line.formatted(each.usage().name(), textBar(each), percent(each)))
            .collect(Collectors.joining())
        + "\n    How much of each ceiling the load takes. The dots are the headroom.\n";
  }

  private String textBar(Ceiling ceiling) {
    int taken = (int) Math.ceil(COLUMNS * share(ceiling));
    int usable = Math.max(taken, (int) Math.round(COLUMNS * (1 - headroom)));
    return "#".repeat(taken) + " ".repeat(usable - taken) + ".".repeat(COLUMNS - usable);
  }

  private String html() {
    return shown().stream()
        .map(this::htmlBar)
        .collect(
            Collectors.joining(
                "",
                "<figure>\n",
                "<figcaption>How much of each ceiling the load takes. The hatched part is the"
                    + " headroom.</figcaption>\n</figure>\n"));
  }

  private String htmlBar(Ceiling ceiling) {
    return String.format(
        Locale.ROOT,
        """
        <div class="bar"><span>%s</span><span class="track"><span class="headroom" style="width: %.1f%%"></span>\
        <span class="%s" style="width: %.1f%%"></span></span><span>%s</span></div>
        """,
        TextTable.escape(ceiling.usage().name()),
        100 * headroom,
        ceiling.isEnough() ? "enough" : "short",
        100 * share(ceiling),
        percent(ceiling));
  }
}
