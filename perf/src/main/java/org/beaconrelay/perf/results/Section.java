package org.beaconrelay.perf.results;

import java.util.List;
import java.util.stream.Collectors;

/// A part of a report, as Markdown or as HTML.
public record Section(String title, List<Block> blocks) {
  private static final int COLUMNS = 100;

  /// A paragraph, a list, a table, a picture, or lines to copy.
  public record Block(String text, String html) {
    public static Block paragraph(String text) {
      return new Block(wrap(text, COLUMNS), "<p>%s</p>\n".formatted(toHtml(text)));
    }

    public static Block list(List<String> items) {
      return new Block(
          items.stream()
              .map(item -> "- " + wrap(item, COLUMNS - 2).strip().replace("\n", "\n  ") + "\n")
              .collect(Collectors.joining()),
          items.stream()
              .map(item -> "<li>%s</li>\n".formatted(toHtml(item)))
              .collect(Collectors.joining("", "<ul>\n", "</ul>\n")));
    }

    /// Marks options, so that no line breaks within one.
    private static String toHtml(String text) {
      return TextTable.escape(text).replaceAll("--[a-z][a-z-]*", "<code>$0</code>");
    }

    private static String wrap(String text, int columns) {
      return text.replaceAll("(.{1,%d})(?: +|$)".formatted(columns), "$1\n");
    }

    public static Block table(TextTable table) {
      return new Block(table.toString(), table.toHtml());
    }

    public static Block code(String language, List<String> lines) {
      String text = String.join("\n", lines);
      return new Block(
          "```%s\n%s\n```\n".formatted(language, text),
          "<pre>%s</pre>\n".formatted(TextTable.escape(text)));
    }
  }

  public Section(String title, Block... blocks) {
    this(title, List.of(blocks));
  }

  @Override
  public String toString() {
    return blocks.stream()
        .map(Block::text)
        .collect(Collectors.joining("\n", "## " + title + "\n\n", ""));
  }

  String toHtml() {
    String heading = "<h2>%s</h2>\n".formatted(TextTable.escape(title));
    return blocks.stream().map(Block::html).collect(Collectors.joining("", heading, ""));
  }
}
