package org.beaconrelay.machines;

import java.util.List;

/// One piece of access that a configuration gives, such as a service at its address.
///
/// Processes of different releases compare grants, so their texts must not change.
///
/// @param option the option that gives it, such as `--service`; without spaces
/// @param texts its own text, and then the texts of the wider grants that include it
public record Grant(String option, List<String> texts) {
  public Grant(String option, String text) {
    this(option, List.of(text));
  }
}
