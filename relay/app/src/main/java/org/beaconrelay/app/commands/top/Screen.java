package org.beaconrelay.app.commands.top;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.linux.Syscalls.WindowSize;
import org.jspecify.annotations.Nullable;

/// A terminal on which each picture replaces the one before.
///
/// It switches no mode of the terminal, such as echo, cursor or alternate screen. So nothing has to
/// be restored, however the process ends or is suspended, and the last picture stays.
final class Screen {
  private static final int STANDARD_OUTPUT = 1;

  /// For a terminal that does not know its size, such as a serial line.
  private static final WindowSize USUAL = new WindowSize(24, 80);

  // Control sequences of ECMA-48.
  private static final String HOME = "\033[H";
  private static final String ERASE_LINE = "\033[K";
  private static final String ERASE_BELOW = "\033[J";

  private static final String GAP = "..";

  private final PrintStream out;
  private final Supplier<@Nullable WindowSize> window;
  private boolean isUsed;

  Screen(PrintStream out, Supplier<@Nullable WindowSize> window) {
    this.out = out;
    this.window = window;
  }

  /// @return null for a pipe, a file, or a terminal that cannot move its cursor
  static @Nullable Screen of(Terminal terminal) {
    if (!terminal.out().equals(System.out)
        || terminal.environment().getOrDefault("TERM", "").matches("|dumb")) {
      return null;
    }
    Syscalls system = new Syscalls();
    return system.windowSize(STANDARD_OUTPUT) == null
        ? null
        : new Screen(terminal.out(), () -> system.windowSize(STANDARD_OUTPUT));
  }

  private WindowSize size() {
    WindowSize size = window.get();
    return size == null || size.rows() == 0 || size.columns() == 0 ? USUAL : size;
  }

  /// How many lines a picture can have now. The cursor needs one more.
  int height() {
    return size().rows() - 1;
  }

  int width() {
    return size().columns();
  }

  /// @param lines may have text of a stranger. Text that does not fit is left out
  /// @return false if the terminal is gone
  boolean draw(List<String> lines) {
    int height = height();
    int width = width();
    // Scrolls away what was there, which keeps it in the terminal's history.
    StringBuilder picture = new StringBuilder(isUsed ? "" : "\n".repeat(height)).append(HOME);
    isUsed = true;
    for (String line : lines.subList(0, Math.min(height, lines.size()))) {
      // Behind a full line, erasing would take its last character.
      picture.append(ERASE_LINE).append(head(Quoted.line(line), width)).append('\n');
    }
    out.print(picture.append(ERASE_BELOW));
    return !out.checkError();
  }

  /// Makes the names of a column safe and short, and keeps them different. Names that would look
  /// the same show where they begin to differ, and get a number if that is not enough.
  ///
  /// @param maxCells at least 7
  /// @return in the same order
  static List<String> fit(List<String> names, int maxCells) {
    Map<String, List<String>> byLook =
        names.stream()
            .distinct()
            .sorted()
            .collect(
                Collectors.groupingBy(
                    name -> fit(name, maxCells), TreeMap::new, Collectors.toList()));
    Set<String> taken = new HashSet<>(names.stream().map(Quoted::line).toList());
    Map<String, String> shown = new HashMap<>();
    byLook.forEach(
        (look, alike) -> {
          for (String name : alike) {
            String text = Quoted.line(name);
            if (cells(text) > maxCells) {
              String unnumbered =
                  alike.size() == 1 ? look : aroundDifference(text, alike, maxCells);
              text = unnumbered;
              for (int number = 2; !taken.add(text); number++) {
                String mark = "#" + number;
                text = head(unnumbered, maxCells - mark.length()) + mark;
              }
            }
            shown.put(name, text);
          }
        });
    return names.stream().map(shown::get).toList();
  }

  private static String aroundDifference(String safe, List<String> alike, int maxCells) {
    String common = safe;
    for (String other : alike.stream().map(Quoted::line).toList()) {
      while (!other.startsWith(common)) {
        common = common.substring(0, common.offsetByCodePoints(common.length(), -1));
      }
    }
    String before = tail(common, (maxCells - 2 * GAP.length()) / 2);
    String text = (before.equals(common) ? "" : GAP) + before + safe.substring(common.length());
    return cells(text) <= maxCells ? text : head(text, maxCells - GAP.length()) + GAP;
  }

  /// Makes a name safe, and shortens it in the middle: the names of a fleet often differ only at
  /// their ends. A subject first loses what precedes its common name, such as a mail address.
  private static String fit(String name, int maxCells) {
    String safe = Quoted.line(name);
    if (cells(safe) <= maxCells) {
      return safe;
    }
    int commonName = safe.indexOf(",CN=");
    if (commonName >= 0) {
      return fit(GAP + safe.substring(commonName + 1), maxCells);
    }
    int room = maxCells - GAP.length();
    return head(safe, room - room / 2) + GAP + tail(safe, room / 2);
  }

  private static String tail(String text, int maxCells) {
    return reversed(head(reversed(text), maxCells));
  }

  private static String reversed(String text) {
    return new StringBuilder(text).reverse().toString();
  }

  private static String head(String text, int maxCells) {
    StringBuilder head = new StringBuilder();
    int left = maxCells;
    for (int codePoint : text.codePoints().toArray()) {
      left -= cells(codePoint);
      if (left < 0) {
        break;
      }
      head.appendCodePoint(codePoint);
    }
    return head.toString();
  }

  private static int cells(String text) {
    return text.codePoints().map(Screen::cells).sum();
  }

  /// The most that it can take. Outside of ASCII, terminals do not agree on what is wide.
  private static int cells(int codePoint) {
    return codePoint < 0x80 ? 1 : 2;
  }
}
