package org.beaconrelay.endpoint.session;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;

/// The limit of `beacon-tunnel/3`: twice the bandwidth of the path times its shortest round trip,
/// as in BBR. The sender measures both with *marks*, PINGs between its data. When the answer to a
/// mark comes, everything that was on its way in front of the mark has arrived within one round
/// trip.
///
/// **Thread:** the loop of its tunnel, except where a method says otherwise.
public final class PathLimit implements InFlightLimit {
  private static final int MIN_BYTES = 1 << 14;
  private static final int FIRST_BYTES = 1 << 18;
  private static final int MAX_BYTES = 1 << 25;
  private static final int MAX_TURN_BYTES = 1 << 16;
  private static final int MARKS_PER_LIMIT = 4;

  /// No mark is sent only for a confirmation while so many are unanswered.
  private static final int MAX_MARKS = 64;

  /// Added to the shortest round trip, because processes do not run at once when data arrives.
  private static final int SLACK_MS = 5;

  /// @param sentBytes the total when the mark was sent
  private record Mark(long sentBytes, long inFlightBytes, long sentMs) {}

  private final TunnelOutput output;
  private final LongSupplier nowMs;
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long sentBytes;
  private long markedBytes;
  private long arrivedBytes;
  private boolean needsConfirm;

  /// The highest estimates of this interval and of the one before. The limit is the greater one.
  private long peakBytes = FIRST_BYTES;

  private long earlierPeakBytes;
  private long intervalStartMs = Alarm.LONG_AGO;

  private long shortestMs = Long.MAX_VALUE / 8;
  private long shortestSeenMs;

  /// Whether it empties the queues of the path, to measure the shortest round trip again.
  private boolean isDraining;

  private volatile long roundTripMs = -1;

  public PathLimit(TunnelOutput output, LongSupplier nowMs) {
    this.output = output;
    this.nowMs = nowMs;
  }

  /// The round trip of the last mark, with the time in queues; -1 before the first. Any thread.
  public long roundTripMs() {
    return roundTripMs;
  }

  private long limitBytes() {
    return isDraining
        ? MIN_BYTES
        : Math.clamp(Math.max(peakBytes, earlierPeakBytes), MIN_BYTES, MAX_BYTES);
  }

  private boolean isFull() {
    return sentBytes - arrivedBytes >= limitBytes();
  }

  @Override
  public int turnBytes(boolean isAlone) {
    return isFull() ? 0 : (int) Math.min(limitBytes() / MARKS_PER_LIMIT, MAX_TURN_BYTES);
  }

  @Override
  public void onSent(int bytes, boolean isShortOfMemory) {
    sentBytes += bytes;
    needsConfirm |= isShortOfMemory;
    if (sentBytes - markedBytes >= limitBytes() / MARKS_PER_LIMIT) {
      mark();
    }
  }

  /// The peer confirms all data in front of a mark.
  @Override
  public void onPause() {
    if (needsConfirm ? marks.size() < MAX_MARKS : marks.isEmpty() && isFull()) {
      mark();
    }
  }

  /// Measures the round trip, unless that is under way.
  ///
  /// @return whether a mark was sent
  public boolean probe() {
    boolean isDue = marks.isEmpty();
    if (isDue) {
      mark();
    }
    return isDue;
  }

  private void mark() {
    marks.add(new Mark(sentBytes, sentBytes - arrivedBytes, nowMs.getAsLong()));
    markedBytes = sentBytes;
    needsConfirm = false;
    output.mark();
  }

  /// The peer has answered the oldest mark.
  public void onAnswer() throws ProtocolException {
    Mark mark = marks.poll();
    if (mark == null) {
      throw new ProtocolException("the peer answered a mark that was not sent");
    }
    long now = nowMs.getAsLong();
    arrivedBytes = mark.sentBytes();
    roundTripMs = now - mark.sentMs();
    updateShortest(mark.inFlightBytes(), now);
    updatePeak(mark.inFlightBytes(), now);
  }

  /// Its own data makes a round trip at most twice as long. If it is much longer, the path may have
  /// changed, and only a mark with little in front of it can tell.
  private void updateShortest(long inFlightBytes, long now) {
    isDraining |=
        roundTripMs > 3 * (shortestMs + SLACK_MS)
            && now - shortestSeenMs > Timeouts.ROUND_TRIP_AGE_MS;
    if (roundTripMs <= shortestMs || (isDraining && inFlightBytes <= MIN_BYTES)) {
      shortestMs = roundTripMs;
      shortestSeenMs = now;
      isDraining = false;
    }
  }

  /// Old estimates are forgotten only while the path is the limit. A pause or a slow sender says
  /// nothing about the bandwidth.
  private void updatePeak(long inFlightBytes, long now) {
    long unqueuedMs = shortestMs + SLACK_MS;
    long estimateBytes = 2 * inFlightBytes * unqueuedMs / Math.max(roundTripMs, unqueuedMs);
    boolean isPathLimited =
        inFlightBytes > MIN_BYTES
            && (estimateBytes < inFlightBytes || 2 * inFlightBytes >= limitBytes());
    if (isPathLimited && now - intervalStartMs > Math.max(Timeouts.BANDWIDTH_MS, 4 * unqueuedMs)) {
      intervalStartMs = now;
      earlierPeakBytes = peakBytes;
      peakBytes = 0;
    }
    peakBytes = Math.max(peakBytes, estimateBytes);
  }
}
