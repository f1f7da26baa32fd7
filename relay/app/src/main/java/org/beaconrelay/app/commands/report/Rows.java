package org.beaconrelay.app.commands.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.terminal.Columns;
import org.beaconrelay.base.text.Quoted;
import org.jspecify.annotations.Nullable;

/// The rows of a report as text or CSV. They are not kept: days times teams can be millions.
///
/// @param rows at least one; all have the same keys, and `null` for a figure that is not known
record Rows(Supplier<Stream<Map<String, @Nullable Object>>> rows) {
  /// The column with text from users.
  static final String TEAM = "team";

  /// Text that a spreadsheet can take for a formula, a number, a truth value or a date.
  private static final Pattern NO_PLAIN_TEXT =
      Pattern.compile(
          "(?is)\\P{L}.*|true|false|(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|nov(ember)?|dec(ember)?)[-/.,"
              + " ]*\\d[-/.,: \\d]*([ap]m?)?");

  /// Some spreadsheets also split at a semicolon.
  private static final Pattern NEEDS_QUOTES = Pattern.compile("[\",;]");

  /// A spreadsheet that splits only at semicolons ignores the quotes, which are then in the middle
  /// of its cell. So a semicolon begins a cell there, perhaps with a formula.
  private static final Pattern BEFORE_FORMULA = Pattern.compile(";(?=\\h*+[^\\p{L}\\p{N}])");

  private Collection<String> keys() {
    return rows.get().findFirst().orElseThrow().keySet();
  }

  void printCsv(Consumer<String> out) {
    out.accept(String.join(",", keys()));
    rows.get()
        .forEach(
            row ->
                out.accept(
                    row.entrySet().stream()
                        .map(cell -> csv(cell.getKey(), Objects.toString(cell.getValue(), "")))
                        .collect(Collectors.joining(","))));
  }

  private static String csv(String key, String value) {
    if (!key.equals(TEAM) || TeamReport.isOwnRow(value)) {
      return value;
    }
    String text =
        (NO_PLAIN_TEXT.matcher(value).matches() ? "'" : "")
            + BEFORE_FORMULA.matcher(Quoted.line(value)).replaceAll(";'");
    return NEEDS_QUOTES.matcher(text).find() ? '"' + text.replace("\"", "\"\"") + '"' : text;
  }

  /// Aligns day and team to the left, and the rest to the right.
  void printTable(Consumer<String> out) {
    List<String> keys = List.copyOf(keys());
    List<String> heading = keys.stream().map(key -> key.replace('_', ' ')).toList();
    Supplier<Stream<List<String>>> all =
        () -> Stream.concat(Stream.of(heading), rows.get().map(Rows::texts));
    Columns columns = new Columns(keys.size(), all.get(), i -> i > 0 && !keys.get(i).equals(TEAM));
    all.get().forEach(row -> out.accept(columns.line(row, "  ")));
  }

  private static List<String> texts(Map<String, @Nullable Object> row) {
    List<String> texts = new ArrayList<>();
    for (Object cell : row.values()) {
      texts.add(
          cell instanceof Long count ? number(count) : Quoted.line(Objects.toString(cell, "-")));
    }
    return texts;
  }

  static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }
}
