package org.beaconrelay.endpoint;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.status.TrafficLedger;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;

/// A running bridge or broker.
///
/// **Thread:** any.
public interface Endpoint extends AutoCloseable {
  /// Replaces the certificates. New links and tunnels use the new ones. Open tunnels continue until
  /// their certificate is about to expire.
  ///
  /// @param identity one of the same bridge CA
  /// @throws IllegalArgumentException if the key cannot be used
  /// @throws IOException if the authorities for the relay cannot be loaded
  void renew(EndpointIdentity identity, RelayTrust trust) throws IOException;

  EndpointStatus status();

  /// Like [#status], but first checks what an idle endpoint learns only late.
  ///
  /// @throws InterruptedException if the thread is interrupted while it waits
  EndpointStatus freshStatus(Duration atMost) throws InterruptedException;

  /// The counters of its traffic since the start.
  TrafficLedger traffic();

  /// Looks for missing services without the jitter of a fleet. Repeat it while you wait for them.
  ///
  /// @return false if no service is missing, or nothing was delayed
  default boolean seekServices() {
    return false;
  }

  /// Whether all event loops respond in time.
  ///
  /// @throws InterruptedException if the thread is interrupted while it waits
  boolean responds(Duration atMost) throws InterruptedException;

  /// For each event loop, a clock that stands still while the loop waits for work.
  ///
  /// @throws TimeoutException if a loop does not respond in time
  /// @throws InterruptedException if the thread is interrupted while it waits
  List<Long> loopBusyMs(Duration atMost) throws TimeoutException, InterruptedException;

  int openConnections();

  /// The descriptors of the sockets that it listens on.
  Map<SocketAddress, Integer> sockets();

  /// Identifies the files of the Unix sockets among them, each with one line of text.
  default Set<String> socketFiles() {
    return Set.of();
  }

  /// Does all that can fail before [#startListening], if it was started to take over from another
  /// process. It takes no caller yet, and does not change the sockets of that process.
  ///
  /// @param earlierFiles the [#socketFiles] of that process
  /// @throws IOException if it cannot listen at an address
  default void bind(Set<String> earlierFiles) throws IOException {}

  /// Begins to take callers, if it was started to take over from another process. Idempotent.
  void startListening();

  /// Takes no more callers, because another process does. Open connections continue.
  void stopListening();

  /// Resets each open connection as soon as it has carried no data for this time.
  void resetQuiet(Duration time);

  /// Accepts no more connections, and waits for the open ones to finish.
  ///
  /// @param atMost open connections are reset after this time; [Duration#ZERO]: never
  /// @throws InterruptedException if the thread is interrupted while it waits
  void drain(Duration atMost) throws InterruptedException;

  /// Resets all connections and stops, also during a [#drain]. Idempotent.
  @Override
  void close();
}
