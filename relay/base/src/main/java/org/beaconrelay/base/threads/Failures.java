package org.beaconrelay.base.threads;

import java.time.Duration;

/// Keeps an unexpected failure from leaving a process half alive: either the work goes on, or the
/// process ends. Both are reported to the thread's handler of uncaught exceptions, which the
/// runtime installs.
///
/// **Thread:** any.
public final class Failures {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final class Fatal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Fatal(Throwable cause) {
      super(cause);
    }
  }

  /// The work of a long-lived thread, which an interrupt ends.
  public interface Work {
    void run() throws InterruptedException;
  }

  private Failures() {}

  /// Starts a platform thread that is a daemon, and is [#retrying] its work.
  public static void startDaemon(String name, Work work) {
    Runnable untilInterrupted =
        () -> {
          try {
            work.run();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        };
    Thread.ofPlatform().daemon().name(name).start(retrying(untilInterrupted));
  }

  /// Wraps the work of a long-lived thread, so that it begins again a second after each failure. An
  /// interrupt during that pause ends it.
  public static Runnable retrying(Runnable work) {
    return () -> {
      try {
        while (!completes(work)) {
          Thread.sleep(PAUSE);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    };
  }

  /// Runs a step of work that the process cannot do without, and reports its failure.
  public static boolean completes(Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException | Error e) {
      report(e);
    }
    return false;
  }

  /// Reports a failure after which the work goes on, unless it [#isFatal].
  public static void report(Throwable failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }

  /// For a step whose caller also gets the failure, but only expects failures of I/O.
  public static void reportIfUnchecked(Throwable failure) {
    if (failure instanceof RuntimeException || failure instanceof Error) {
      report(failure);
    }
  }

  /// Reports a failure that only a new process can mend.
  public static void reportFatal(Throwable failure) {
    report(new Fatal(failure));
  }

  /// Whether the handler has to end the process. After a [LinkageError], the JVM never tries to
  /// link or initialise that class again.
  public static boolean isFatal(Throwable reported) {
    return reported instanceof Fatal || reported instanceof LinkageError;
  }
}
