package org.beaconrelay.app.reload;

import java.time.Duration;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.Durations;

/// The warning that a reload has withdrawn the access of open connections. It comes while another
/// reload can still give that access back.
public final class WithdrawalNotice {
  private WithdrawalNotice() {}

  /// Logs nothing if the count is zero.
  ///
  /// @param noun the noun for the count, in the singular
  /// @param delay the time until they are reset; [Duration#ZERO] for never
  public static void log(long count, String noun, Duration delay, Terminal terminal) {
    if (count > 0) {
      terminal.warn(
          "%d open %s lost access, %s"
              .formatted(
                  count,
                  noun + (count == 1 ? " has" : "s have"),
                  delay.isZero()
                      ? "but --drain-timeout is off, so nothing is reset"
                      : "and will be reset within " + Durations.format(delay)));
    }
  }
}
