package org.beaconrelay.app.admin.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.beaconrelay.base.text.Enums.word;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.beaconrelay.app.admin.http.BadRequestException;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Numbers;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.base.text.Quoted;

/// The rows of `/traffic` or `/connections` that a client wants. The process selects them, so that
/// an answer stays small for a large fleet.
///
/// @param rows the most rows, of all tables together
/// @param name the text that the name of a row must contain; may be empty
public record Selection(Order order, int rows, String name) {
  public static final int DEFAULT_ROWS = 100;
  public static final int MAX_ROWS = 1_000;

  /// The key by which rows are sorted.
  public enum Order {
    BYTES,
    OPEN,
    NEW,
    REFUSED,
    /// The longest round trip of a broker, or the longest wait for a service.
    DELAY,
    AGE;

    /// @param possible the orders to choose from
    public static Order parse(String word, List<Order> possible) throws BadValueException {
      for (Order order : possible) {
        if (word(order).equals(word)) {
          return order;
        }
      }
      throw new BadValueException(
          "these rows sort by " + possible.stream().map(Enums::word).collect(joining(", ")));
    }
  }

  public boolean wants(String rowName) {
    return name.isEmpty() || rowName.contains(name);
  }

  public Selection withRows(int count) {
    return new Selection(order, count, name);
  }

  /// The query of a request, without the `?`.
  public String query() {
    return "sort=%s&rows=%s&name=%s".formatted(word(order), rows, URLEncoder.encode(name, UTF_8));
  }

  /// @param orders the orders that the page has
  public static Selection parse(String query, List<Order> orders) throws BadRequestException {
    Order order = Order.BYTES;
    int rows = DEFAULT_ROWS;
    String name = "";
    for (String parameter : query.isEmpty() ? new String[0] : query.split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      try {
        String value = parts.length > 1 ? decode(parts[1]) : "";
        switch (parts[0]) {
          case "sort" -> order = Order.parse(value, orders);
          case "rows" -> rows = Numbers.parse(value, 1, MAX_ROWS);
          case "name" -> name = value;
          default -> throw new BadValueException("the parameters are sort, rows and name");
        }
      } catch (BadValueException e) {
        throw new BadRequestException(400, Quoted.plain(parameter) + ": " + e.advice());
      }
    }
    return new Selection(order, rows, name);
  }

  private static String decode(String value) throws BadValueException {
    try {
      return URLDecoder.decode(value, UTF_8);
    } catch (IllegalArgumentException _) {
      throw new BadValueException("a % needs two hex digits");
    }
  }

  /// The first rows in an order.
  public <T> List<T> first(Collection<T> all, Predicate<T> isWanted, Comparator<T> ranking) {
    FirstRows<T> first = new FirstRows<>(rows, ranking);
    all.stream().filter(isWanted).forEach(first::offer);
    return first.toList();
  }
}
