package org.beaconrelay.app.log;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.LinkRecord;
import org.jspecify.annotations.Nullable;

/// Summarizes links that were closed without an announce, by their source. Load balancers and
/// monitoring open such links every few seconds to check the port.
///
/// The first link of a source gets a line of its own, so that a stranger shows at once. Further
/// ones get one line for each period, until a period has none.
///
/// **Thread:** one at a time, except [#held].
final class PortChecks {
  /// More sources, as in a scan, are not summarized.
  static final int MAX_SOURCES = 1_024;

  private static final Duration MAX_PERIOD = Duration.ofHours(1);

  /// A summary can be written some seconds late, which must not matter for the retention.
  private static final Duration MIN_PERIOD = Duration.ofMinutes(1);

  private final Map<InetAddress, Source> sources = new LinkedHashMap<>();
  private final long periodMs;
  private final boolean isOff;
  private final AtomicInteger held = new AtomicInteger();

  /// @param span the time span of a log file: no summary belongs to two of them
  PortChecks(Duration span) {
    this.periodMs = Math.min(span.toMillis(), MAX_PERIOD.toMillis());
    this.isOff = span.compareTo(MIN_PERIOD) < 0;
  }

  private static final class Source {
    private long period;
    private @Nullable Summary summary;

    private Source(long period) {
      this.period = period;
    }
  }

  /// Links of one source.
  ///
  /// @param link has the times of the first opened and the last closed one
  record Summary(LinkRecord link, long links) {
    private Summary with(LinkRecord last) {
      LinkRecord both =
          new LinkRecord(
              null,
              null,
              last.source(),
              last.destination(),
              link.openedMs(),
              0,
              last.closedMs(),
              0,
              0,
              0,
              last.reason(),
              0);
      return new Summary(both, links + 1);
    }
  }

  /// Counts a link in a summary.
  ///
  /// @return false if it needs a line of its own
  boolean add(LinkRecord link) {
    if (link.reason() != CloseReason.UNANNOUNCED || isOff) {
      return false;
    }
    InetAddress host = link.source().getAddress();
    long period = link.closedMs() / periodMs;
    Source source = sources.get(host);
    if (source == null && sources.size() < MAX_SOURCES) {
      sources.put(host, new Source(period));
    }
    if (source == null || source.period != period) {
      return false;
    }
    if (source.summary == null) {
      held.incrementAndGet();
      source.summary = new Summary(link, 1);
    } else {
      source.summary = source.summary.with(link);
    }
    return true;
  }

  /// The number of summaries that are not taken yet. Any thread.
  int held() {
    return held.get();
  }

  /// Removes the summaries of all periods but the one that contains `nowMs`.
  List<Summary> takeDue(long nowMs) {
    long period = nowMs / periodMs;
    List<Summary> taken = new ArrayList<>();
    Iterator<Source> each = sources.values().iterator();
    while (each.hasNext()) {
      Source source = each.next();
      if (source.period == period) {
        continue;
      }
      if (source.summary == null) {
        each.remove();
      } else {
        taken.add(source.summary);
        source.period = period;
        source.summary = null;
      }
    }
    held.addAndGet(-taken.size());
    return taken;
  }
}
