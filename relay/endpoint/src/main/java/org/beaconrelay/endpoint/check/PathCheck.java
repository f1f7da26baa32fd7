package org.beaconrelay.endpoint.check;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.net.IoLoops;

/// The entry to this package: it runs a [BrokerCheck] or a [BridgeCheck] within a time limit.
///
/// **Thread:** any; blocks.
public final class PathCheck {
  /// The broker or bridge to check.
  public sealed interface Subject permits BrokerCheck.Settings, BridgeCheck.Settings {}

  private PathCheck() {}

  /// @param atMost after this time, each hop that would have to wait fails
  public static CheckReport run(Subject subject, Duration atMost) {
    IoLoops loops = IoLoops.start("beacon-check");
    try {
      CompletableFuture<CheckReport> report = new CompletableFuture<>();
      Thread walker =
          Thread.ofPlatform()
              .daemon()
              .name("beacon-check")
              .uncaughtExceptionHandler((_, defect) -> report.completeExceptionally(defect))
              .start(() -> report.complete(walk(subject, loops)));
      loops.next().schedule(atMost, walker::interrupt);
      return report.join();
    } finally {
      loops.stop();
    }
  }

  private static CheckReport walk(Subject subject, IoLoops loops) {
    TrustRoots roots = new TrustRoots();
    return switch (subject) {
      case BrokerCheck.Settings broker -> new BrokerCheck(broker, loops, roots).run();
      case BridgeCheck.Settings bridge -> new BridgeCheck(bridge, loops, roots).run();
    };
  }
}
