package org.beaconrelay.app.terminal;

import java.io.UncheckedIOException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.beaconrelay.base.threads.Failures;

/// The handler of uncaught exceptions and of the exceptions that [Failures] reports. It logs them,
/// and ends a service that cannot go on.
///
/// **Thread:** any.
final class FailureHandler implements Thread.UncaughtExceptionHandler {
  private final Logger log = Logger.getLogger("");

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    if (Failures.isFatal(failure)) {
      end(thread, failure);
    } else if (isShortage(failure)) {
      log.log(
          Level.WARNING, "warning: a step of %s has failed".formatted(thread.getName()), failure);
    } else {
      log.log(
          Level.SEVERE,
          "Exception in thread %s: a defect, please report it".formatted(thread.getName()),
          failure);
    }
  }

  /// Whether the host lacks descriptors, disk space, memory or threads. That is no defect.
  static boolean isShortage(Throwable failure) {
    return failure instanceof UncheckedIOException || failure instanceof OutOfMemoryError;
  }

  /// Ends the process without a drain, which could wait for the failed thread.
  private void end(Thread thread, Throwable failure) {
    try {
      log.log(
          Level.SEVERE,
          "this process ends, because %s cannot go on".formatted(thread.getName()),
          failure);
      Terminal.awaitWritten();
    } finally {
      Runtime.getRuntime().halt(ExitCode.FAILURE);
    }
  }
}
