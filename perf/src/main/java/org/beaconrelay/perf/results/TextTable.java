package org.beaconrelay.perf.results;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.beaconrelay.app.terminal.Columns;

/// A Markdown table with aligned columns.
public final class TextTable {
  private final List<List<String>> rows = new ArrayList<>();

  public TextTable(List<String> titles) {
    add(titles);
    add(Collections.nCopies(titles.size(), "---"));
  }

  /// @param cells as many as there are titles
  public void add(List<String> cells) {
    rows.add(List.copyOf(cells));
  }

  /// The same as a table of HTML.
  public String toHtml() {
    StringBuilder text = new StringBuilder("<table>\n");
    append(text, rows.getFirst(), "th");
    rows.stream().skip(2).forEach(row -> append(text, row, "td")); // below the line
    return text.append("</table>\n").toString();
  }

  private static void append(StringBuilder text, List<String> row, String cell) {
    text.append("<tr>");
    row.forEach(each -> text.append("<%s>%s</%s>".formatted(cell, escape(each), cell)));
    text.append("</tr>\n");
  }

  public static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }

  @Override
  public String toString() {
    Columns columns = new Columns(rows.getFirst().size(), rows.stream(), _ -> false);
    StringBuilder text = new StringBuilder();
    rows.forEach(row -> text.append("| ").append(columns.line(row, " | ")).append(" |\n"));
    return text.toString();
  }
}
