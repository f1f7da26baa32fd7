package org.beaconrelay.server;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.DelaySettings;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.Keepalive;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.ListenSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.settings.TlsIdentity;
import org.beaconrelay.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/// Default settings for a relay under test. A test changes the settings that it is about.
final class TestSettings {
  @Nullable TlsIdentity outerTls;
  boolean requireProof;
  AccessSettings access = AccessSettings.OPEN;
  Transport transport = Transport.valueOf(System.getProperty("beacon.transport", "EPOLL"));
  int eventLoops = 2;
  DataPath dataPath = DataPath.SPLICE;
  int pipeSizeBytes = EngineSettings.DEFAULT_PIPE_SIZE_BYTES;
  long pipeBudgetBytes = 64 << 20;
  int maxPipes = 128;
  int maxLinks = 2_000;
  int maxLinksPerAddress = LimitSettings.DEFAULT_MAX_LINKS_PER_ADDRESS;
  int maxPending = LimitSettings.DEFAULT_MAX_PENDING;
  int maxPendingPerAddress = LimitSettings.DEFAULT_MAX_PENDING_PER_ADDRESS;
  int maxDelayed;
  boolean delays = true;
  int announceRatePerAddress = LimitSettings.DEFAULT_ANNOUNCE_RATE_PER_ADDRESS;
  int maxWaitingPerHash = LimitSettings.DEFAULT_MAX_WAITING_PER_HASH;
  long bytesPerSecondPerPair;
  long bytesPerSecond;

  /// Many tests keep a link pending, and a busy host can reach the default.
  Duration handshakeTimeout = Duration.ofMinutes(2);

  Duration maxWait = Duration.ZERO;
  Duration idleTimeout = Duration.ZERO;
  Duration halfCloseTimeout = TimeoutSettings.DEFAULT.halfClose();
  Duration userTimeout = TimeoutSettings.DEFAULT.user();
  Duration drainTimeout = TimeoutSettings.DEFAULT.drain();
  boolean replicas;

  /// Whether no timeout strikes until [TestRelay#releaseDeadlines].
  boolean holdsDeadlines;

  RelaySettings toSettings() {
    String fault = transport.fault();
    assumeTrue(fault == null, "no %s here: %s".formatted(transport.label(), fault));
    return new RelaySettings(
        new ListenSettings(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            outerTls,
            requireProof),
        access,
        new EngineSettings(
            transport, eventLoops, dataPath, pipeSizeBytes, pipeBudgetBytes, maxPipes),
        new LimitSettings(
            maxLinks,
            maxLinksPerAddress,
            maxPending,
            maxPendingPerAddress,
            new DelaySettings(maxDelayed, delays, delays),
            maxWaitingPerHash,
            LimitSettings.OFF,
            announceRatePerAddress,
            bytesPerSecondPerPair,
            bytesPerSecond),
        new TimeoutSettings(
            handshakeTimeout,
            maxWait,
            idleTimeout,
            halfCloseTimeout,
            Keepalive.DEFAULT,
            userTimeout,
            drainTimeout),
        replicas ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0) : null);
  }
}
