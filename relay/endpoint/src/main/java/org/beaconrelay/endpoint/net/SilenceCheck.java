package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNull;

import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.beaconrelay.protocol.SilentPeer;
import org.jspecify.annotations.Nullable;

/// Resets a TCP connection whose peer has died while data waits for it. A slow peer is left alone:
/// see [SilentPeer]. While nothing waits, the kernel's keepalive finds dead peers.
///
/// **Thread:** the loop of its socket.
final class SilenceCheck {
  private final StreamSocket socket;
  private final long limitMs;
  private @Nullable SilentPeer peer;

  SilenceCheck(StreamSocket socket, long limitMs) {
    this.socket = socket;
    this.limitMs = limitMs;
  }

  void onSent() {
    if (peer == null && socket.descriptor.isTcp()) {
      peer = new SilentPeer(limitMs);
      checkLater();
    }
  }

  private void checkLater() {
    socket.schedule(Duration.ofMillis(SilentPeer.intervalMs(limitMs)), this::check);
  }

  private void check() {
    ByteBuffer info = socket.descriptor.tcpInfo();
    if (!SilentPeer.hasUnanswered(info)) {
      peer = null;
      return;
    }
    requireNonNull(peer).update(info);
    if (peer.isDead()) {
      socket.onSilence(new SocketTimeoutException("no answer for %d s".formatted(limitMs / 1_000)));
      socket.reset();
    } else {
      checkLater();
    }
  }
}
