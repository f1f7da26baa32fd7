package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.beaconrelay.app.options.LogConfig;
import org.beaconrelay.app.options.OnHost;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.terminal.LogLevel;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.DelaySettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.jspecify.annotations.Nullable;

/// The options of a relay. None of them is access that a replaced process could keep, because a
/// replaced relay drains at once.
public record RelayConfig(AtRestart atRestart, AtReload atReload) implements RoleConfig {

  /// @param maxLinks null for a default that fits the host
  /// @param maxWaitingPerHash null if it is not given
  /// @param proxies the networks of `--proxy-protocol-from`
  public record AtRestart(
      OnHost<List<InetSocketAddress>> listen,
      TlsConfig tls,
      boolean requireProof,
      Engine engine,
      TimeoutSettings timeouts,
      @Nullable Integer maxLinks,
      int maxPending,
      @Nullable Integer maxWaitingPerHash,
      Optional<Path> hashFile,
      List<AddressRange> proxies,
      ClusterConfig cluster,
      OnHost<Optional<InetSocketAddress>> admin,
      LogConfig log) {

    private static AtRestart parse(OptionReader in) {
      return new AtRestart(
          in.onHost(RelayOptions.LISTEN),
          TlsConfig.parse(in),
          in.get(RelayOptions.REQUIRE_PROOF),
          new Engine(
              in.find(RelayOptions.TRANSPORT),
              in.get(RelayOptions.DATA_PATH),
              in.find(RelayOptions.EVENT_LOOPS),
              Math.toIntExact(in.get(RelayOptions.PIPE_SIZE)),
              in.find(RelayOptions.PIPE_BUDGET)),
          new TimeoutSettings(
              in.get(RelayOptions.HANDSHAKE_TIMEOUT),
              in.get(RelayOptions.MAX_WAIT),
              in.get(RelayOptions.IDLE_TIMEOUT),
              in.get(RelayOptions.HALF_CLOSE_TIMEOUT),
              in.get(RelayOptions.KEEPALIVE),
              in.get(RelayOptions.USER_TIMEOUT),
              in.get(RelayOptions.DRAIN_TIMEOUT)),
          in.find(RelayOptions.MAX_LINKS),
          in.get(RelayOptions.MAX_PENDING),
          in.find(RelayOptions.MAX_WAITING_PER_HASH),
          in.get(RelayOptions.ALLOW_HASH_FILE),
          in.get(RelayOptions.PROXY_PROTOCOL_FROM),
          ClusterConfig.parse(in),
          in.onHost(RelayOptions.ADMIN),
          LogConfig.ofRelay(in));
    }
  }

  /// The options for moving bytes. Null stands for a default that fits the host.
  public record Engine(
      @Nullable String transport,
      DataPath dataPath,
      @Nullable Integer eventLoops,
      int pipeSizeBytes,
      @Nullable Long pipeBudgetBytes) {}

  /// @param maxPendingPerAddress null if it is not given
  /// @param announceRatePerAddress null if it is not given
  public record AtReload(
      List<AddressRange> allowFrom,
      List<AddressRange> denyFrom,
      int maxLinksPerAddress,
      @Nullable Integer maxPendingPerAddress,
      @Nullable Integer announceRatePerAddress,
      boolean delayBursts,
      long byteRatePerPair,
      long byteRate,
      LogLevel logLevel) {

    private static AtReload parse(OptionReader in) {
      return new AtReload(
          in.get(RelayOptions.ALLOW_FROM),
          in.get(RelayOptions.DENY_FROM),
          in.get(RelayOptions.MAX_LINKS_PER_ADDRESS),
          in.find(RelayOptions.MAX_PENDING_PER_ADDRESS),
          in.find(RelayOptions.ANNOUNCE_RATE_PER_ADDRESS),
          in.get(RelayOptions.DELAY_BURSTS),
          in.get(RelayOptions.BYTE_RATE_PER_PAIR),
          in.get(RelayOptions.BYTE_RATE),
          in.get(OptionSet.LOG_LEVEL));
    }
  }

  public static RelayConfig parse(OptionReader in) {
    // Elsewhere an empty variable counts as not set. Here that would open the relay.
    for (Option<?> list : List.of(RelayOptions.ALLOW_FROM, RelayOptions.ALLOW_HASH_FILE)) {
      if (!in.isGiven(list) && in.values().environment().containsKey(list.variable())) {
        in.miss(
            list,
            list.variable(),
            "is empty, so the relay would accept everybody: give it a value, or write off");
      }
    }
    return new RelayConfig(AtRestart.parse(in), in.atReload(AtReload::parse));
  }

  @Override
  public LogLevel logLevel() {
    return atReload.logLevel();
  }

  AccessSettings access(@Nullable AllowedHashes hashes) {
    return new AccessSettings(atReload.allowFrom, atReload.denyFrom, hashes, atRestart.proxies);
  }

  LimitSettings limits(int maxLinks) {
    return new LimitSettings(
        maxLinks,
        atReload.maxLinksPerAddress,
        atRestart.maxPending,
        RelayOptions.MAX_PENDING_PER_ADDRESS.orDefault(atReload.maxPendingPerAddress),
        // An operator who sets a limit expects rejections beyond it.
        DelaySettings.of(
            maxLinks,
            atReload.delayBursts || atReload.maxPendingPerAddress == null,
            atReload.delayBursts || atReload.announceRatePerAddress == null),
        RelayOptions.MAX_WAITING_PER_HASH.orDefault(atRestart.maxWaitingPerHash),
        // A broker that is displaced comes back with a new handshake, which slows down all others.
        Objects.requireNonNullElse(atRestart.maxWaitingPerHash, LimitSettings.OFF),
        RelayOptions.ANNOUNCE_RATE_PER_ADDRESS.orDefault(atReload.announceRatePerAddress),
        atReload.byteRatePerPair,
        atReload.byteRate);
  }
}
