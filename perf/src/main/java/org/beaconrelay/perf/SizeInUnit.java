package org.beaconrelay.perf;

import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Sizes;

/// The parser of settings with a unit in their name, such as `--memory-mib`.
public final class SizeInUnit {
  private SizeInUnit() {}

  /// A plain number is in the setting's unit, and a size is converted to it.
  public static double parse(String text, long bytesPerUnit) throws BadValueException {
    try {
      return Double.parseDouble(text.replaceFirst("(?i)/s$", ""));
    } catch (NumberFormatException _) {
      return (double) Sizes.parse(text, 0, 1L << 50) / bytesPerUnit;
    }
  }
}
