package org.beaconrelay.app.supervisor;

import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;

/// Handles signals. It uses reflection, because the compiler's warning about `sun.misc` cannot be
/// suppressed.
///
/// **Thread:** any.
public final class Signals {
  private Signals() {}

  /// Lets the first SIGTERM or SIGINT run the shutdown hooks, as by default, and each further one
  /// run `action`.
  public static void onSecondStop(Runnable action) {
    AtomicBoolean stops = new AtomicBoolean();
    Runnable handler =
        () -> {
          if (stops.getAndSet(true)) {
            action.run();
          } else {
            System.exit(0);
          }
        };
    handle("TERM", handler);
    handle("INT", handler);
  }

  /// Runs `action` on a new thread for each signal of this name.
  ///
  /// @return false if the signal was ignored when the process started; the JVM leaves it so
  static boolean handle(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object own =
          Proxy.newProxyInstance(
              handler.getClassLoader(),
              new Class<?>[] {handler},
              (_, _, _) -> {
                action.run();
                return null;
              });
      Object previous =
          signal
              .getMethod("handle", signal, handler)
              .invoke(null, signal.getConstructor(String.class).newInstance(name), own);
      return !handler.getField("SIG_IGN").get(null).equals(previous);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("jdk.unsupported lacks sun.misc.Signal", e);
    }
  }
}
