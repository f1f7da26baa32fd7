package org.beaconrelay.endpoint.session;

import java.util.Random;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Random worlds. `-Dbeacon.worlds=1000000` runs more, `-Dbeacon.world=SEED` one again.
@ExtendWith(Seeded.class)
final class SessionTest {
  private static final int WORLDS = Integer.getInteger("beacon.worlds", Seeded.cases(3_000));

  @Test
  void everyConnectionSurvivesItsTunnels(Random random) {
    Long again = Long.getLong("beacon.world");
    for (int i = 0; i < (again == null ? WORLDS : 1); i++) {
      new World(again == null ? random.nextLong() : again).run();
    }
  }
}
