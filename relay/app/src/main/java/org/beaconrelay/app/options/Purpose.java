package org.beaconrelay.app.options;

/// The reason for a check of a [RoleConfig].
public enum Purpose {
  /// A start finds most faults of the host in its own steps.
  START,

  /// `--check-config` tests the host in their place.
  CHECK_CONFIG,

  /// Another command needs the values, such as `beacon check`.
  READ
}
