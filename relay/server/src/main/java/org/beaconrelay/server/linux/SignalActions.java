package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// The disposition of signals: signal(7).
///
/// It links its one function itself. Bridge and broker call it at each start, and need none of the
/// many that [Libc] links.
@SuppressWarnings("restricted")
public final class SignalActions {
  private SignalActions() {}

  /// Gives a signal a handler that does nothing, and unblocks it on this thread. The JVM then
  /// accepts a handler for it, which it refuses for an ignored signal. The default action would do
  /// that too, but could end the process in between.
  public static void catchAndDiscard(int signal) {
    Linker linker = Linker.nativeLinker();
    // C: `sighandler_t sigset(int signal, sighandler_t handler)`
    MethodHandle sigset =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("sigset"),
            FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG));
    // getpid(2) has no effect, and is async-signal-safe.
    long handler = linker.defaultLookup().findOrThrow("getpid").address();
    try {
      sigset.invokeExact(signal, handler);
    } catch (Throwable e) {
      throw new AssertionError("a native function throws nothing", e);
    }
  }
}
