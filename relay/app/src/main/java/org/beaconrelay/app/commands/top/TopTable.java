package org.beaconrelay.app.commands.top;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.beaconrelay.app.terminal.Columns;
import org.jspecify.annotations.Nullable;

/// A table of `beacon top`, built from left to right.
///
/// A name ends its line. So no wide character shifts a figure, and no script that runs from right
/// to left turns the columns around.
final class TopTable<R> {
  private static final int LEAST_NAME = 7;

  private final String noun;
  private final List<R> rows;
  private final @Nullable Integer leftOut;

  /// The cells of each line, each with the space that separates it from its neighbour.
  private final List<List<String>> lines;

  private int figureColumns;

  /// @param noun the kind of the rows, such as "broker"
  /// @param leftOut how many rows the last line stands for; null if there is no such line
  TopTable(String noun, List<R> rows, @Nullable Integer leftOut) {
    this.noun = noun;
    this.rows = rows;
    this.leftOut = leftOut;
    this.lines =
        Stream.<List<String>>generate(ArrayList::new)
            .limit(rows.size() + (leftOut == null ? 1L : 2L))
            .toList();
  }

  TopTable<R> figures(String heading, Function<R, String> figure) {
    return figures(heading, rows, figure);
  }

  /// @param sources one for each row. A further one fills the line that sums up the omitted rows
  <S> TopTable<R> figures(String heading, List<S> sources, Function<S, String> figure) {
    if (!sources.isEmpty()) {
      append(
          "%5s ".formatted(heading), // usual figures fit, so the columns do not jump
          sources.stream().map(source -> figure.apply(source) + " ").toList());
      figureColumns++;
    }
    return this;
  }

  /// Returns how many cells of a line are still free.
  int room(int width) {
    return width - columns().line(lines.getFirst(), "").length() - 1;
  }

  /// @param cells the width to which names are shortened
  TopTable<R> names(String heading, Function<R, String> name, int cells) {
    String title = (rows.isEmpty() ? noun : heading).toUpperCase(Locale.ROOT);
    List<String> names = Screen.fit(rows.stream().map(name).toList(), Math.max(LEAST_NAME, cells));
    append(" %-5s".formatted(title), names.stream().map(" "::concat).toList());
    return this;
  }

  /// Adds the last column, and returns the lines after an empty one.
  List<String> end(String heading, Function<R, String> name, int width) {
    if (rows.isEmpty() && leftOut == null) {
      return List.of("", "no " + noun);
    }
    names(heading, name, room(width));
    Columns columns = columns();
    if (leftOut != null) {
      lines
          .getLast()
          .set(figureColumns, leftOut == 0 ? " (gone)" : " (%s more)".formatted(leftOut));
    }
    return Stream.concat(
            Stream.of(""), lines.stream().map(line -> columns.line(line, "").stripTrailing()))
        .toList();
  }

  /// Figures stand on the right, and names on the left.
  private Columns columns() {
    return new Columns(lines.getFirst().size(), lines.stream(), column -> column < figureColumns);
  }

  /// Adds a column.
  private void append(String heading, List<String> values) {
    lines.getFirst().add(heading);
    for (int i = 1; i < lines.size(); i++) {
      lines.get(i).add(i <= values.size() ? values.get(i - 1) : "");
    }
  }
}
