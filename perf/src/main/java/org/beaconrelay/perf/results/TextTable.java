package org.beaconrelay.perf.results;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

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
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      for (int column = 0; column < row.size(); column++) {
        String cell = row.get(column);
        text.append("| ").append(cell).repeat(' ', width(column) - cell.length() + 1);
      }
      text.append("|\n");
    }
    return text.toString();
  }

  private int width(int column) {
    return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
  }
}
