package org.beaconrelay.identity;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.machines.tunnel.ServiceOffer;

/// The services of a broker, as the words of the line `services` in its record.
///
/// | word | meaning |
/// |---|---|
/// | none at all | every service |
/// | `db` | the service of this name |
/// | `default:8200` | the default service, while it has this port. The word `8200` then means no more |
/// | `*` | every service, whatever names the line has |
/// | `~vault` | nothing; only bridges of 0.8.0 read it |
/// | `@1767225600000` | when the list was changed, in milliseconds since 1970 |
public record ServiceList(SortedSet<String> words) {
  private static final String ALL = "*";
  private static final String CHANGED = "@";
  private static final String UNUSED = "~";

  public ServiceList {
    words = Collections.unmodifiableSortedSet(new TreeSet<>(words));
  }

  /// @param allowed see [#allowed]
  public static ServiceList of(Collection<String> allowed) {
    SortedSet<String> words = new TreeSet<>();
    for (String entry : allowed) {
      String name = ServiceOffer.nameOfListed(entry);
      words.add(name);
      if (!allowed.contains(name)) { // else the name means both kinds
        words.add(entry);
      }
    }
    return new ServiceList(words);
  }

  /// Whether [#allowed] can have this entry.
  public static boolean isEntry(String text) {
    return !text.isEmpty() && (NamedService.isName(text) || ServiceOffer.isListedDefault(text));
  }

  /// Splits the saved text of the services that the bridges offer.
  static Stream<String> wordsOf(String offered) {
    return Stream.of(offered.split("\\s+")).filter(word -> !word.isEmpty());
  }

  /// Names, or a [ServiceOffer#listedDefault]; empty for all.
  public SortedSet<String> allowed() {
    if (words.contains(ALL)) {
      return new TreeSet<>();
    }
    SortedSet<String> entries = new TreeSet<>(words);
    entries.removeIf(
        word ->
            isTime(word)
                || word.startsWith(UNUSED)
                || words.contains(ServiceOffer.listedDefault(word)));
    return entries;
  }

  private static boolean isTime(String word) {
    return word.startsWith(CHANGED) && word.matches(CHANGED + "\\d{1,18}");
  }

  /// When the list was last changed; zero if it is still that of the invitation.
  public long changedMs() {
    return words.stream()
        .filter(ServiceList::isTime)
        .mapToLong(word -> Long.parseLong(word.substring(1)))
        .max()
        .orElse(0);
  }

  /// The list that replaces this one. Its time is later even if clocks differ.
  ///
  /// @param allowed see [#allowed]
  ServiceList changedTo(Collection<String> allowed, long nowMs) {
    SortedSet<String> next = new TreeSet<>(of(allowed).words);
    // Otherwise a bridge of 0.8.0 can lead a listener without a name to a named service.
    next.add(UNUSED + ALL);
    if (allowed.isEmpty()) {
      next.add(ALL);
    }
    if (changedMs() >= nowMs && allowed().equals(new ServiceList(next).allowed())) {
      return this;
    }
    next.add(CHANGED + Math.max(nowMs, changedMs() + 1));
    return new ServiceList(next);
  }

  /// Orders two lists. All processes have to agree on the order, also for two changes in the same
  /// millisecond.
  boolean isLaterThan(ServiceList other) {
    long timeMs = changedMs();
    return timeMs == other.changedMs()
        ? timeMs > 0 && words.toString().compareTo(other.words.toString()) > 0
        : timeMs > other.changedMs();
  }

  /// The length of its text, without its time.
  public int length() {
    return words.stream().filter(word -> !isTime(word)).collect(Collectors.joining(",")).length();
  }

  /// As `--services` takes it.
  @Override
  public String toString() {
    return allowed().isEmpty() ? "all" : String.join(",", allowed());
  }
}
