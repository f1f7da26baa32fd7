package org.beaconrelay.app.log;

import java.io.IOException;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.jspecify.annotations.Nullable;

/// Writes which broker has reached which service through a bridge, and which was refused.
///
/// **Thread:** any.
public final class AccessLog extends RecordLog<AccessEvent> implements Consumer<AccessEvent> {
  private final LineTarget target;
  private final RefusalLimit refusals;

  AccessLog(
      int capacity,
      LineTarget target,
      Privacy address,
      RefusalLimit refusals,
      InstantSource clock,
      LogProblems problems) {
    super(
        capacity,
        target,
        new AccessLines(address, refusals, problems::dropped, clock),
        clock,
        problems);
    this.target = target;
    this.refusals = refusals;
  }

  /// Like [ConnectionLog#of].
  public static @Nullable AccessLog of(
      LogSettings settings, BiConsumer<String, IOException> listener) {
    InstantSource clock = InstantSource.system();
    LogProblems problems = new LogProblems(listener, System::nanoTime);
    LineTarget target =
        targetOf(
            settings.destination(),
            path ->
                new SharedFiles(
                    path, new RollingFiles(path, settings.retention(), clock, problems), clock));
    return target == null
        ? null
        : new AccessLog(CAPACITY, target, settings.address(), new RefusalLimit(), clock, problems);
  }

  @Override
  public void accept(AccessEvent event) {
    boolean isRefusal =
        event.what() instanceof AccessEvent.Refused || event.what() instanceof AccessEvent.Denied;
    if (!isRefusal || refusals.take(event.broker())) {
      add(event);
    }
  }

  /// Old files are removed only by the process that takes the callers: the retention of an earlier
  /// one is outdated, and that of a start that fails was never applied.
  public void setInCharge(boolean isInCharge) {
    if (target instanceof SharedFiles files) {
      files.setRemoving(isInCharge);
    }
  }
}
