package org.beaconrelay.app.options;

import org.beaconrelay.app.terminal.LogLevel;

/// All options of a relay, a bridge or a broker, as one immutable record. A start, a reload and
/// `beacon check` get it from the same function, which touches neither files nor the host. Checks
/// of the host are the second step ([CheckedRole]), and building the process is the third.
///
/// An option's place in the record says how it applies: at a restart, at a reload
/// ([OptionReader#atReload]), or as access, which a replaced process must not keep.
///
/// The record exists even if the options have problems, so that the second step can add its own.
public interface RoleConfig {
  LogLevel logLevel();
}
