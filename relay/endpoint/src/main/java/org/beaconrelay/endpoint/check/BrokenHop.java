package org.beaconrelay.endpoint.check;

import java.io.IOException;
import org.beaconrelay.endpoint.net.ErrorText;

/// The failure of a hop. The hops behind it cannot be tested.
final class BrokenHop extends Exception {
  private static final long serialVersionUID = 1L;

  final PathHop hop;
  final String problem;
  final String advice;

  /// A blocking step of a hop.
  interface Step<T> {
    T run() throws IOException;
  }

  /// @param advice see [Line#advice]
  BrokenHop(PathHop hop, String problem, String advice) {
    super(problem);
    this.hop = hop;
    this.problem = problem;
    this.advice = advice;
  }

  BrokenHop(PathHop hop, IOException cause, String advice) {
    this(hop, ErrorText.of(cause), advice);
    initCause(cause);
  }

  /// Runs a step whose failure means that this hop is broken.
  static <T> T unless(PathHop hop, String advice, Step<T> step) throws BrokenHop {
    try {
      return step.run();
    } catch (IOException e) {
      throw new BrokenHop(hop, e, advice);
    }
  }
}
