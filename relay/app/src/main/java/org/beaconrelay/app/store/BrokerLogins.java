package org.beaconrelay.app.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.beaconrelay.endpoint.enrol.Login;
import org.beaconrelay.endpoint.enrol.Logins;
import org.beaconrelay.endpoint.enrol.VersionedEntries.RefusedException;

/// Logs in with the tokens of brokers, and discards the store's tokens. It has connections of its
/// own, so that no login delays the reads that bring revocations.
///
/// **Thread:** any; blocks.
final class BrokerLogins implements Logins {
  static final int CONNECTIONS = 4;
  private static final long WAIT_S = 4;

  /// The one that was used last comes first, so that the others never connect on a quiet bridge.
  private final BlockingDeque<StoreHttp> idle = new LinkedBlockingDeque<>();

  BrokerLogins(Supplier<StoreHttp> connections, Consumer<String> warnings) {
    while (idle.size() < CONNECTIONS) {
      idle.add(connections.get());
    }
  }

  @Override
  public SortedMap<String, String> logIn(Login login, String token) throws IOException {
    StoreHttp http = take();
    try {
      return metadataOf(http.logIn(login.mount(), login.role(), token), token);
    } finally {
      idle.addFirst(http);
    }
  }

  private StoreHttp take() throws IOException {
    try {
      StoreHttp http = idle.pollFirst(WAIT_S, TimeUnit.SECONDS);
      if (http == null) {
        throw new IOException("the store answers logins too slowly");
      }
      return http;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private static SortedMap<String, String> metadataOf(StoreAnswer answer, String token)
      throws IOException {
    if (answer.isOfUnfitNode() || answer.status == StoreAnswer.TOO_MANY_REQUESTS) {
      throw new IOException(answer.summary());
    }
    if (answer.status != StoreAnswer.OK) {
      throw new RefusedException(
          answer.summary()
              + (answer.status == StoreAnswer.FORBIDDEN ? ". Check that the mount exists" : ""));
    }
    if (answer.text("/auth/client_token").isEmpty()) {
      throw new RefusedException(
          "the store answers 200 without a token. The login must not need a second factor");
    }
    SortedMap<String, String> metadata = new TreeMap<>(answer.fields("/auth/metadata"));
    metadata.values().removeIf(value -> value.isEmpty() || value.contains(token));
    return metadata;
  }
}
