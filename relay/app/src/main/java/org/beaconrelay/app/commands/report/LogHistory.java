package org.beaconrelay.app.commands.report;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The processes that have written one log, and the times that they do not cover.
///
/// Totals have the bytes of the links that their process has accepted. A link is *uncounted* if an
/// earlier release has served it, or if it came after the last totals before a kill.
final class LogHistory {
  /// A restart or a reboot. In a longer pause, a relay may have run without this log.
  private static final long MAX_PAUSE_MS = Duration.ofHours(1).toMillis();

  private static final int MAX_SLOTS = 100_000;

  /// Links that were opened at about the same time, and closed on the same day.
  ///
  /// @param day null if the report does not have it
  private record Slot(Interval opened, @Nullable LocalDate day) {}

  private final Set<String> names = new HashSet<>();
  private final Set<Run> runs = new HashSet<>();

  /// Lines come in any order, so only the end shows which links are uncounted.
  private Map<Slot, LinkBytes> slots = new HashMap<>();

  /// Grows, to keep the slots few. A slot that is partly counted is left out.
  private long slotMs = 1;

  void addName(String name) {
    names.add(name);
  }

  void add(Run run) {
    runs.add(run);
  }

  void addLink(long openedMs, @Nullable LocalDate day, LinkBytes bytes) {
    put(openedMs, day, bytes);
    if (slots.size() > MAX_SLOTS) {
      widenSlots(slotMs * 16);
    }
  }

  private void put(long openedMs, @Nullable LocalDate day, LinkBytes bytes) {
    long fromMs = openedMs & -slotMs;
    slots.merge(new Slot(new Interval(fromMs, fromMs + slotMs - 1), day), bytes, LinkBytes::plus);
  }

  private void widenSlots(long widthMs) {
    Map<Slot, LinkBytes> narrow = slots;
    slots = new HashMap<>();
    slotMs = widthMs;
    narrow.forEach((slot, bytes) -> put(slot.opened().fromMs(), slot.day(), bytes));
  }

  /// Merges another part of the same log, such as its archived files.
  ///
  /// @return false if that is another log
  boolean absorb(LogHistory other) {
    if (Collections.disjoint(names, other.names) && Collections.disjoint(runs, other.runs)) {
      return false;
    }
    names.addAll(other.names);
    runs.addAll(other.runs);
    if (other.slotMs > slotMs) {
      widenSlots(other.slotMs);
    }
    other.slots.forEach((slot, bytes) -> addLink(slot.opened().fromMs(), slot.day(), bytes));
    return true;
  }

  /// Passes on the bytes of uncounted links, with the day on which they were closed.
  void forEachUncounted(BiConsumer<LocalDate, LinkBytes> action) {
    Predicate<Slot> isUncounted = uncounted();
    slots.forEach(
        (slot, bytes) -> {
          if (slot.day() != null && isUncounted.test(slot)) {
            action.accept(slot.day(), bytes);
          }
        });
  }

  private Predicate<Slot> uncounted() {
    record Counted(Interval opened, LocalDate firstDay) {
      boolean has(Slot slot) {
        return opened.overlaps(slot.opened())
            && (slot.day() == null || !slot.day().isBefore(firstDay));
      }
    }
    List<Counted> counted =
        runs.stream().map(run -> new Counted(run.accepting(), run.firstDay())).toList();
    return slot -> counted.stream().noneMatch(each -> each.has(slot));
  }

  /// The times in which a relay may have done something that the totals do not have.
  List<Interval> gaps() {
    List<Interval> gaps = new ArrayList<>();
    List<Interval> strangers =
        slots.keySet().stream().filter(uncounted()).map(Slot::opened).toList();
    List<Run> byStart =
        runs.stream().sorted(Comparator.comparingLong(LogHistory::startMs)).toList();
    NavigableMap<Long, List<Run>> byFirstLineMs =
        runs.stream().collect(groupingBy(run -> run.first().closedMs(), TreeMap::new, toList()));
    long untilMs = Long.MIN_VALUE;
    for (int i = 0; i < byStart.size(); i++) {
      Run run = byStart.get(i);
      Interval pause = new Interval(untilMs + 1, startMs(run) - 1);
      if (untilMs < pause.toMs()
          && (untilMs < pause.toMs() - MAX_PAUSE_MS
              || strangers.stream().anyMatch(pause::overlaps))) {
        gaps.add(pause);
      }
      untilMs = Math.max(untilMs, run.known().toMs());
      gaps.addAll(run.gaps());
      if (!run.last().isLast()) {
        gaps.add(afterKill(run, byFirstLineMs));
      }
      if (run.last().replacedMs() != 0) {
        afterTakeOver(run, byStart.subList(i, byStart.size())).ifPresent(gaps::add);
      }
    }
    gaps.add(new Interval(untilMs + 1, Long.MAX_VALUE));
    return gaps;
  }

  /// The time after the last line of a process that was killed, or goes on beyond the log. It has
  /// ended when the next process can write.
  private static Interval afterKill(Run run, NavigableMap<Long, List<Run>> byFirstLineMs) {
    long lastMs = run.last().closedMs();
    boolean isOwnLine = List.of(run).equals(byFirstLineMs.get(lastMs));
    Long endMs = isOwnLine ? byFirstLineMs.higherKey(lastMs) : byFirstLineMs.ceilingKey(lastMs);
    return Interval.between(lastMs + 1, endMs == null ? Long.MAX_VALUE : endMs);
  }

  /// The time from a take-over to the next known process. The successor writes nothing at first,
  /// and may have been killed meanwhile.
  ///
  /// @param later in the order of their starts
  private static Optional<Interval> afterTakeOver(Run run, List<Run> later) {
    long replacedMs = run.last().replacedMs();
    long nextMs =
        later.stream()
            .filter(next -> startMs(next) > startMs(run) && next.known().toMs() >= replacedMs)
            .mapToLong(LogHistory::startMs)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    return nextMs > replacedMs ? Optional.of(new Interval(replacedMs, nextMs)) : Optional.empty();
  }

  private static long startMs(Run run) {
    return run.known().fromMs();
  }
}
