package org.beaconrelay.app;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.beaconrelay.app.curves.NativeCurves;
import org.beaconrelay.app.terminal.Terminal;

/// Loads the libraries for cryptography on another thread, while a bridge or broker reads its
/// options and its identity.
///
/// It uses no class of Netty. Their initializers depend on each other, so two threads could block
/// each other in them.
final class Preload {
  private Preload() {}

  /// @return AWS-LC. It waits for the other thread, and throws if the library does not work
  static Supplier<Provider> start() {
    CompletableFuture<Provider> curves = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("beacon-prepare").start(() -> load(curves));
    return curves::join;
  }

  private static void load(CompletableFuture<Provider> curves) {
    try {
      curves.complete(NativeCurves.load());
    } catch (RuntimeException | Error e) {
      curves.completeExceptionally(e); // its first use reports that
      return;
    }
    loadTls(); // not earlier: it asks for the curves
  }

  /// Netty asks the JDK for its cipher suites, although BoringSSL does the work.
  private static void loadTls() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[0], null);
      context.getDefaultSSLParameters();
    } catch (GeneralSecurityException | LinkageError e) {
      // Netty hides this failure, and says only that TLS 1.3 is not supported.
      Throwable cause = e.getCause() == null ? e : e.getCause();
      Terminal.ofProcess()
          .warn("Java cannot load TLS. Check its settings jdk.tls.*: " + cause.getMessage());
    }
  }
}
