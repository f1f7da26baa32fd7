package org.beaconrelay.server.admission;

import org.jspecify.annotations.Nullable;

/// The part of a link that counts towards the limits of the relay. Links extend this class instead
/// of holding an instance, which saves an object per link.
///
/// **Thread:** guarded by the lock of its [Admission].
public class LimitedLink {
  @Nullable SourceAccount account;
  boolean pending;
  boolean delayed;
}
