package org.beaconrelay.perf.plan;

import org.beaconrelay.perf.results.TextTable;
import org.jspecify.annotations.Nullable;

/// A part of the report.
///
/// @param table null if the text says it all
record Section(String title, String text, @Nullable TextTable table) {
  private static final int COLUMNS = 100;

  @Override
  public String toString() {
    String lines = text.replaceAll("(.{1,%d})(?: +|$)".formatted(COLUMNS), "$1\n");
    return "## " + title + "\n\n" + lines + (table == null ? "" : "\n" + table);
  }

  String toHtml() {
    return "<h2>%s</h2>\n<p>%s</p>\n%s"
        .formatted(
            TextTable.escape(title), TextTable.escape(text), table == null ? "" : table.toHtml());
  }
}
