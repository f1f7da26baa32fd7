package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.beaconrelay.perf.results.TextTable;

/// A chart as SVG, which needs no script and no network.
///
/// @param model the prediction for each value of the horizontal axis
/// @param planned where the planned load is on that axis
/// @param limit where the answer stops being true
/// @param usable a height that the model should not cross; 0 for none
record Plot(
    String title,
    String unit,
    DoubleUnaryOperator model,
    List<Point> measured,
    double planned,
    double limit,
    double usable) {
  record Point(double x, double y) {}

  private static final int WIDTH = 460;
  private static final int HEIGHT = 300;
  private static final int LEFT = 56;
  private static final int RIGHT = WIDTH - 24;
  private static final int TOP = 34;
  private static final int BOTTOM = HEIGHT - 70;
  private static final int STEPS = 60;
  private static final int LEGEND_SAMPLE = 16;
  private static final int LETTER_WIDTH = 7;

  /// The styles are those of the page.
  private static String line(String style, double x1, double y1, double x2, double y2) {
    return String.format(
        Locale.ROOT, "<path class=\"%s\" d=\"M%.1f %.1fL%.1f %.1f\"/>\n", style, x1, y1, x2, y2);
  }

  private static String dot(double x, double y) {
    return String.format(Locale.ROOT, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\"/>\n", x, y);
  }

  private static String text(String style, double x, double y, String text) {
    return String.format(
        Locale.ROOT,
        "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>\n",
        style,
        x,
        y,
        TextTable.escape(text));
  }

  private record Frame(Axis across, Axis up) {
    double left(double x) {
      return LEFT + x / across.end() * (RIGHT - LEFT);
    }

    double top(double y) {
      return BOTTOM - y / up.end() * (BOTTOM - TOP);
    }
  }

  String toSvg() {
    Axis across = Axis.upTo(measured.stream().mapToDouble(Point::x).reduce(limit, Math::max));
    double highest = Math.max(usable, model.applyAsDouble(across.end()));
    Frame frame =
        new Frame(
            across, Axis.upTo(measured.stream().mapToDouble(Point::y).reduce(highest, Math::max)));
    return "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">\n%s%s%s%s</svg>\n"
        .formatted(
            WIDTH,
            HEIGHT,
            TextTable.escape(title),
            text("title", 0, 16, title),
            axes(frame),
            data(frame),
            legend());
  }

  private String axes(Frame frame) {
    StringBuilder svg = new StringBuilder(text("middle", (LEFT + RIGHT) / 2.0, BOTTOM + 34, unit));
    for (int i = 0; i <= frame.across().ticks(); i++) {
      double x = i * frame.across().step();
      svg.append(line("grid", frame.left(x), BOTTOM, frame.left(x), BOTTOM + 4));
      svg.append(text("middle", frame.left(x), BOTTOM + 17, Amounts.number(x)));
    }
    for (int i = 0; i <= frame.up().ticks(); i++) {
      double y = i * frame.up().step();
      svg.append(line("grid", LEFT, frame.top(y), RIGHT, frame.top(y)));
      svg.append(text("end", LEFT - 6, frame.top(y) + 4, Amounts.number(y)));
    }
    return svg.toString();
  }

  private String data(Frame frame) {
    String points =
        IntStream.rangeClosed(0, STEPS)
            .mapToDouble(step -> frame.across().end() * step / STEPS)
            .mapToObj(
                x ->
                    String.format(
                        Locale.ROOT, "%.1f,%.1f", frame.left(x), frame.top(model.applyAsDouble(x))))
            .collect(Collectors.joining(" "));
    StringBuilder svg =
        new StringBuilder("<polyline class=\"model\" points=\"%s\"/>\n".formatted(points));
    svg.append(line("planned", frame.left(planned), TOP, frame.left(planned), BOTTOM));
    svg.append(line("limit", frame.left(limit), TOP, frame.left(limit), BOTTOM));
    if (usable > 0) {
      svg.append(line("usable", LEFT, frame.top(usable), RIGHT, frame.top(usable)));
    }
    measured.forEach(point -> svg.append(dot(frame.left(point.x()), frame.top(point.y()))));
    return svg.toString();
  }

  private String legend() {
    List<String> names = new ArrayList<>(List.of("model", "planned", "limit"));
    if (usable > 0) {
      names.add("usable");
    }
    if (!measured.isEmpty()) {
      names.add("measured");
    }
    StringBuilder svg = new StringBuilder();
    int x = LEFT;
    int y = HEIGHT - 14;
    for (String name : names) {
      svg.append(
          name.equals("measured")
              ? dot(x + LEGEND_SAMPLE / 2.0, y)
              : line(name, x, y, x + LEGEND_SAMPLE, y));
      svg.append(text("start", x + LEGEND_SAMPLE + 4, y + 4, name));
      x += 2 * LEGEND_SAMPLE + LETTER_WIDTH * name.length();
    }
    return svg.toString();
  }
}
