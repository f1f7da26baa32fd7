package org.beaconrelay.app.commands.check;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.beaconrelay.app.commands.bridge.BridgeConfig;
import org.beaconrelay.app.commands.bridge.CheckedBridge;
import org.beaconrelay.app.commands.broker.BrokerConfig;
import org.beaconrelay.app.commands.broker.CheckedBroker;
import org.beaconrelay.app.endpoint.BufferMemory;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CertificateFiles;
import org.beaconrelay.app.options.CheckOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.values.PerService;
import org.beaconrelay.base.files.FileRights;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.net.Urls;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.check.BridgeCheck;
import org.beaconrelay.endpoint.check.BrokerCheck;
import org.beaconrelay.endpoint.check.Invited;
import org.beaconrelay.endpoint.check.PathCheck;
import org.beaconrelay.endpoint.check.ServiceNames;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.list.StoreSetup;
import org.beaconrelay.identity.list.VersionedEntries;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.HostLimits;
import org.jspecify.annotations.Nullable;

/// The reader of the options of `beacon check`. It reads them exactly as a broker or a bridge does.
final class CheckConfig {
  /// A bridge that runs has links at the relay, or replaces them within this time.
  private static final Duration MAX_PAIRING_TIME = Duration.ofSeconds(5);

  /// The subject of the tests.
  ///
  /// @param store null unless it is a bridge with a secret store
  /// @param process null if the running process cannot be asked
  /// @param askedForHealth see [UntestedServices#addTo]
  record Subject(
      PathCheck.Subject path,
      @Nullable StoreCheck store,
      @Nullable ProcessCheck process,
      AnswerCheck answers,
      Set<String> askedForHealth) {}

  private CheckConfig() {}

  /// Whether the options are those of a bridge.
  static boolean isOfBridge(OptionReader in) {
    String side = in.find(CheckOptions.AS);
    return side == null ? in.isGiven(BridgeOptions.SERVICES) : side.equals("bridge");
  }

  /// @return null or not usable if `values` has problems afterwards
  static @Nullable Subject read(OptionReader in) {
    if (!in.isGiven(CheckOptions.AS)
        && in.isGiven(BridgeOptions.SERVICES)
        && (in.isGiven(BrokerOptions.LISTEN) || in.isGiven(BrokerOptions.INVITE))) {
      in.refuse(
          BridgeOptions.SERVICES,
          "is for a bridge, but other options are for a broker: add --as broker or --as bridge");
      return null;
    }
    boolean isOfBridge = isOfBridge(in);
    requireFileOf(
        isOfBridge ? BridgeOptions.ALL : BrokerOptions.ALL, isOfBridge ? "bridge" : "broker", in);
    Purpose purpose = in.get(OptionSet.CHECK_CONFIG) ? Purpose.CHECK_CONFIG : Purpose.READ;
    ServiceNames names = names(in);
    return isOfBridge ? bridge(in, purpose, names) : broker(in, purpose, names);
  }

  /// Adds a problem for each key in the file of `--config` that the role would not take.
  private static void requireFileOf(OptionSet ofRole, String role, Findings findings) {
    for (Option<?> option : CheckOptions.ALL.all()) {
      if (!findings.values().isOverridden(option) && !ofRole.all().contains(option)) {
        findings.refuse(
            option, "a %s does not start with this key in its file: remove it".formatted(role));
      }
    }
  }

  private static void warnIfUnwritable(@Nullable Path directory, OptionReader in) {
    Path existing = directory == null ? null : directory.toAbsolutePath();
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (existing != null && !(Files.isDirectory(existing) && Files.isWritable(existing))) {
      in.warn(
          FileRights.ownUser()
              + " cannot write to --identity. The broker needs that for its certificates");
    }
  }

  private static ServiceNames names(OptionReader in) {
    Map<String, String> hosts = new HashMap<>();
    for (PerService<String> name : in.list(CheckOptions.TLS_NAMES)) {
      if (hosts.put(name.service(), name.value()) != null) {
        in.refuse(CheckOptions.TLS_NAMES, "give one name for each service, as SERVICE=HOST");
      }
    }
    if (!in.isGiven(CheckOptions.TLS_NAMES)) {
      in.refuse(CheckOptions.TLS_CA, "has no effect without --tls-name");
    }
    return new ServiceNames(
        hosts, CertificateFiles.authorities(in, CheckOptions.TLS_CA, in.find(CheckOptions.TLS_CA)));
  }

  private static @Nullable Subject broker(OptionReader in, Purpose purpose, ServiceNames names) {
    boolean hasListeners = in.isGiven(BrokerOptions.LISTEN);
    // A broker needs the option. The check listens nowhere.
    in.adopt(BrokerOptions.LISTEN, "127.0.0.1:0", "check");
    BrokerConfig parsed = BrokerConfig.parse(in);
    BufferMemory.check(parsed.atRestart().endpoint(), HostLimits.read().memoryBytes(), in);
    CheckedBroker config = CheckedBroker.check(parsed, purpose, in);
    if (config == null) {
      return null;
    }
    if (in.problems().isEmpty()) { // else --check-config may have reported it
      warnIfUnwritable(config.endpoint().identity().directory(), in);
    }
    return new Subject(
        new BrokerCheck.Settings(
            config.endpoint().route(),
            config.settings().identity(),
            invitedOf(config.membership()),
            hasListeners
                ? config.settings().listen().stream()
                    .map(Listener::service)
                    .collect(Collectors.toSet())
                : Set.of(),
            Collections.min(List.of(config.settings().waitTimeout(), MAX_PAIRING_TIME)),
            config.settings().requirePostQuantum(),
            names),
        null,
        ProcessCheck.of(config.endpoint()),
        AnswerCheck.ofBroker(config.settings().listen()),
        Set.of());
  }

  private static @Nullable Subject bridge(OptionReader in, Purpose purpose, ServiceNames names) {
    BridgeConfig parsed = BridgeConfig.parse(in);
    BufferMemory.check(parsed.atRestart().endpoint(), HostLimits.read().memoryBytes(), in);
    CheckedBridge config = CheckedBridge.check(parsed, purpose, in);
    if (config == null) {
      return null;
    }
    List<NamedService> services = config.settings().services();
    for (String name : names.hosts().keySet()) {
      if (!name.isEmpty()
          && services.stream()
              .noneMatch(service -> BridgeCheck.nameOf(service, services).equals(name))) {
        in.refuse(CheckOptions.TLS_NAMES, "--service has no service with the name " + name);
      }
    }
    return new Subject(
        new BridgeCheck.Settings(
            config.endpoint().route(),
            config.endpoint().identities().stream().map(EndpointIdentity::bridgeCa).toList(),
            hashesOf(config, in),
            services,
            names),
        config.store() == null
            ? null
            : new StoreCheck(config.store(), config.endpoint().admin().orElse(null)),
        ProcessCheck.of(config.endpoint()),
        AnswerCheck.ofBridge(services),
        services.stream()
            .filter(
                service ->
                    isAt(
                        parsed.access().services().healthChecks().get(service.offeredName()),
                        service))
            .map(service -> BridgeCheck.nameOf(service, services))
            .collect(Collectors.toSet()));
  }

  private static boolean isAt(@Nullable URI url, NamedService service) {
    return url != null
        && service.address() instanceof ServiceAddress.Tcp(HostPort target)
        && Urls.server(url).toString().equalsIgnoreCase(target.toString());
  }

  private static BridgeCheck.Hashes hashesOf(CheckedBridge config, OptionReader in) {
    VersionedEntries store = config.store();
    Path directory = config.endpoint().identity().directory();
    Duration timeout = in.get(CheckOptions.TIMEOUT);
    return () -> {
      if (store != null) {
        // A store that hangs must leave time to the hops, or the first one would get the blame.
        FutureTask<String> hash = new FutureTask<>(() -> StoreSetup.readInfoHash(store));
        Thread.ofVirtual().start(hash);
        return List.of(InfoHash.ofHex(Waits.await(hash, timeout.dividedBy(2))));
      }
      if (directory != null
          && BridgeFolder.exists(directory)
          && !BridgeFolder.isReadable(directory)) {
        throw new IOException("permission denied. Run the check as root");
      }
      if (directory == null || !BridgeFolder.exists(directory)) {
        return config.endpoint().identities().stream().map(EndpointIdentity::infoHash).toList();
      }
      return List.of(
          InfoHash.ofHex(BridgeFolder.open(directory, InstantSource.system()).infoHash()));
    };
  }

  private static @Nullable Invited invitedOf(@Nullable BrokerMembership broker) {
    if (broker == null) {
      return null;
    }
    Invited.Enrolment enrolment =
        bridge -> {
          BrokerMembership copy = Objects.requireNonNull(broker.disposableCopy());
          copy.renew((_, request) -> bridge.certify(request), InstantSource.system());
          return copy.identity(Instant.now());
        };
    return new Invited(
        broker.certificate(),
        broker.renewalTime(),
        broker.needsToken(),
        broker.disposableCopy() == null ? null : enrolment);
  }
}
