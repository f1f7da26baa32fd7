package org.beaconrelay.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads the tables and fenced blocks of a documentation page, for tests that compare it with the
/// code.
public final class MarkdownPage {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*) *([^\n]*)\n(.*?)^ *```");

  /// @param name follows the language in the first line; may be empty
  private record Block(String name, String text) {}

  private final Path file;
  private final List<String> lines;

  private MarkdownPage(Path file, List<String> lines) {
    this.file = file;
    this.lines = lines;
  }

  /// Opens the page at `path` in the nearest parent folder that has it. Tests run in the folder of
  /// their module, and the documents are in the root of the checkout.
  public static MarkdownPage of(String path) throws IOException {
    Path start = Path.of("").toAbsolutePath();
    for (Path folder = start; folder != null; folder = folder.getParent()) {
      Path file = folder.resolve(path);
      if (Files.isRegularFile(file)) {
        return new MarkdownPage(file, Files.readAllLines(file, UTF_8));
      }
    }
    throw new AssertionError("no " + path + " in " + start + " or above it");
  }

  /// Returns the rows of the only table with these columns. Each maps columns to cells without
  /// back-ticks.
  public List<Map<String, String>> table(String... columns) {
    List<String> wanted = List.of(columns);
    List<Map<String, String>> rows = new ArrayList<>();
    boolean found = false;
    for (int i = 0; i < lines.size(); i++) {
      if (cells(lines.get(i)).equals(wanted)) {
        if (found) {
          throw new AssertionError(file + ": two tables with the columns " + wanted);
        }
        found = true;
        // Skips the line of dashes after the header.
        for (int row = i + 2; row < lines.size() && lines.get(row).startsWith("|"); row++) {
          rows.add(row(wanted, lines.get(row)));
        }
      }
    }
    if (rows.isEmpty()) {
      throw new AssertionError(file + ": no table with the columns " + wanted);
    }
    return rows;
  }

  private Map<String, String> row(List<String> columns, String line) {
    List<String> cells = cells(line);
    if (cells.size() != columns.size()) {
      throw new AssertionError(file + ": " + columns.size() + " cells wanted: " + line);
    }
    Map<String, String> row = new LinkedHashMap<>();
    for (int i = 0; i < cells.size(); i++) {
      row.put(columns.get(i), cells.get(i));
    }
    return row;
  }

  private static List<String> cells(String line) {
    List<String> cells = new ArrayList<>();
    if (line.startsWith("|")) {
      for (String cell : line.substring(1, line.lastIndexOf('|')).split("\\|", -1)) {
        cells.add(cell.replace("`", "").strip());
      }
    }
    return cells;
  }

  /// Returns the text of each fenced block in a language, in the order of the page.
  public List<String> code(String language) {
    return blocks(language).stream().map(Block::text).toList();
  }

  /// Returns the names of the blocks that begin with "hex NAME".
  public List<String> hexNames() {
    return blocks("hex").stream().map(Block::name).toList();
  }

  /// Returns the bytes of the only block "hex NAME", without its comments.
  public byte[] hex(String name) {
    List<Block> found = blocks("hex").stream().filter(block -> block.name().equals(name)).toList();
    if (found.size() != 1) {
      throw new AssertionError(file + ": " + found.size() + " blocks " + name);
    }
    return HexFormat.of().parseHex(found.getFirst().text().replaceAll("#.*|\\s", ""));
  }

  private List<Block> blocks(String language) {
    return BLOCK
        .matcher(String.join("\n", lines))
        .results()
        .filter(match -> match.group(1).equals(language))
        .map(match -> new Block(match.group(2), match.group(3)))
        .toList();
  }
}
