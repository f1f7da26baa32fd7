package org.beaconrelay.app.commands.top;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table of `beacon top`, built from left to right.
///
/// A name ends its line. So no wide character shifts a figure, and no script that runs from right
/// to left turns the columns around.
final class TopTable<R> {
  /// The least width of a column. Usual figures fit into it, so the columns do not jump.
  private static final int LEAST_COLUMN = 5;

  private static final int LEAST_NAME = 7;

  private final String noun;
  private final List<R> rows;
  private final @Nullable Integer leftOut;
  private final List<StringBuilder> lines;

  /// @param noun the kind of the rows, such as "broker"
  /// @param leftOut how many rows the last line stands for; null if there is no such line
  TopTable(String noun, List<R> rows, @Nullable Integer leftOut) {
    this.noun = noun;
    this.rows = rows;
    this.leftOut = leftOut;
    this.lines =
        Stream.generate(StringBuilder::new)
            .limit(rows.size() + (leftOut == null ? 1L : 2L))
            .toList();
  }

  TopTable<R> figures(String heading, Function<R, String> figure) {
    return figures(heading, rows, figure);
  }

  /// @param sources one for each row. A further one fills the line that sums up the omitted rows
  <S> TopTable<R> figures(String heading, List<S> sources, Function<S, String> figure) {
    if (!sources.isEmpty()) {
      append(heading, sources.stream().map(figure).toList(), true);
    }
    return this;
  }

  /// Returns how many cells of a line are still free.
  int room(int width) {
    return width - lines.getFirst().length() - 1;
  }

  /// @param cells the width to which names are shortened
  TopTable<R> names(String heading, Function<R, String> name, int cells) {
    append(
        (rows.isEmpty() ? noun : heading).toUpperCase(Locale.ROOT),
        Screen.fit(rows.stream().map(name).toList(), Math.max(LEAST_NAME, cells)),
        false);
    return this;
  }

  /// Adds the last column, and returns the lines after an empty one.
  List<String> end(String heading, Function<R, String> name, int width) {
    if (rows.isEmpty() && leftOut == null) {
      return List.of("", "no " + noun);
    }
    names(heading, name, room(width));
    if (leftOut != null) {
      lines.getLast().append(leftOut == 0 ? " (gone)" : " (%s more)".formatted(leftOut));
    }
    return Stream.concat(Stream.of(""), lines.stream().map(line -> line.toString().stripTrailing()))
        .toList();
  }

  /// Adds a column. Figures stand on the right, and names on the left.
  private void append(String heading, List<String> values, boolean isFigure) {
    List<String> cells = Stream.concat(Stream.of(heading), values.stream()).toList();
    int width = cells.stream().mapToInt(String::length).reduce(LEAST_COLUMN, Math::max);
    for (int i = 0; i < (isFigure ? lines.size() : cells.size()); i++) {
      String cell = i < cells.size() ? cells.get(i) : "";
      String padding = " ".repeat(width - cell.length());
      lines.get(i).append(isFigure ? padding + cell + " " : " " + cell + padding);
    }
  }
}
