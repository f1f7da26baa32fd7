package org.beaconrelay.app.terminal;

import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Aligns the columns of a text table. It keeps no rows, so a table can have millions.
public final class Columns {
  private final int[] widths;
  private final IntPredicate isRightAligned;

  /// Makes each column as wide as its widest cell in `rows`.
  ///
  /// @param isRightAligned gets the index of a column
  public Columns(int count, Stream<List<String>> rows, IntPredicate isRightAligned) {
    this.widths = new int[count];
    this.isRightAligned = isRightAligned;
    rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
  }

  /// Pads each cell of a row to the width of its column. A wider cell shifts the rest of the line.
  public String line(List<String> row, String separator) {
    StringJoiner line = new StringJoiner(separator);
    for (int i = 0; i < row.size(); i++) {
      String padding = " ".repeat(Math.max(0, widths[i] - row.get(i).length()));
      line.add(isRightAligned.test(i) ? padding + row.get(i) : row.get(i) + padding);
    }
    return line.toString();
  }
}
