package org.beaconrelay.endpoint;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/// A test whose relays, endpoints and sockets are closed after it, the newest first.
abstract class ClosesParts {
  private final List<AutoCloseable> parts = new ArrayList<>();

  final <T extends AutoCloseable> T keep(T part) {
    parts.add(part);
    return part;
  }

  @AfterEach
  final void closeParts() throws Exception {
    for (AutoCloseable part : parts.reversed()) {
      part.close();
    }
  }
}
