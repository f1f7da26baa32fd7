package org.beaconrelay.app.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ColumnsTest {
  private static final List<List<String>> ROWS =
      List.of(List.of("team", "n"), List.of("a", "1,000"), List.of("", ""));

  private final Columns columns = new Columns(2, ROWS.stream(), column -> column == 1);

  @Test
  void padsEachCellToTheWidestOfItsColumn() {
    assertThat(ROWS.stream().map(row -> columns.line(row, "|")))
        .containsExactly("team|    n", "a   |1,000", "    |     ");
  }

  @Test
  void aWiderCellIsNotCut() {
    assertThat(columns.line(List.of("(3 more)", "7"), "|")).isEqualTo("(3 more)|    7");
  }
}
