package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.takeover.Grants;
import org.beaconrelay.app.values.AddressRanges;
import org.beaconrelay.app.values.ServiceAddresses;
import org.beaconrelay.base.net.Urls;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.jspecify.annotations.Nullable;

/// The [Grants] of a bridge or broker: who can reach what. Each option that declares
/// [Option.Access#GIVES_ACCESS] has some.
///
/// By default, the grant of an option is its value, so each change withdraws it. A *wording* here
/// replaces that, so that an added value or another spelling withdraws nothing.
public final class EndpointGrants {
  private final Grants grants = new Grants();
  private final Set<Option<?>> worded = new HashSet<>();

  private EndpointGrants() {}

  /// @param values those that are in use
  /// @param keptCa the info_hash of its directory or store; null if it has certificate files
  public static Grants ofBridge(
      CheckedEndpoint config,
      OptionValues values,
      List<NamedService> services,
      @Nullable String keptCa) {
    EndpointGrants all = ofBoth(config);
    all.word(
        BridgeOptions.SERVICES,
        services.stream().map(each -> each.offeredName() + "=" + each.address().plain()));
    all.word(
        BridgeOptions.CALLER_ADDRESSES,
        values.get(BridgeOptions.CALLER_ADDRESSES).stream().map(AddressRanges::format));
    all.word(
        EndpointOptions.CA, config.identities().stream().map(own -> Sha256.of(own.bridgeCa())));
    // With its place, because revocations in one copy of an identity do not arrive in another.
    Path directory = values.find(EndpointOptions.KEPT_IDENTITY);
    if (directory != null) {
      all.grants.add(EndpointOptions.KEPT_IDENTITY.flag(), keptCa + " " + plain(directory));
    }
    URI store = values.find(StoreOptions.ADDRESS);
    if (store != null) {
      all.grants.add(StoreOptions.ADDRESS.flag(), keptCa + " " + placeIn(store, values));
    }
    all.worded.addAll(
        List.of(
            EndpointOptions.KEPT_IDENTITY,
            StoreOptions.ADDRESS,
            StoreOptions.NAMESPACE,
            StoreOptions.MOUNT,
            StoreOptions.PATH));
    return all.withOthers(BridgeOptions.ALL.own(), values);
  }

  private void word(Option<?> option, Stream<String> texts) {
    worded.add(option);
    texts.forEach(text -> grants.add(option.flag(), text));
  }

  /// Adds the options that give access, and have no wording.
  private Grants withOthers(List<Option<?>> options, OptionValues values) {
    options.stream()
        .filter(option -> !worded.contains(option))
        .forEach(option -> addValue(grants, option, values));
    return grants;
  }

  static void addValue(Grants grants, Option<?> option, OptionValues values) {
    if (option.access() == Option.Access.GIVES_ACCESS) {
      grants.add(option.flag(), option.key() + "=" + values.text(option));
    }
  }

  private static Path plain(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException _) {
      return directory.toAbsolutePath().normalize(); // it was moved or deleted
    }
  }

  private static String placeIn(URI store, OptionValues values) {
    return String.join(
        " ",
        new ServiceAddress.Tcp(Urls.server(store)).plain(),
        Objects.requireNonNullElse(values.find(StoreOptions.NAMESPACE), ""),
        values.get(StoreOptions.MOUNT),
        values.get(StoreOptions.PATH));
  }

  /// @param bridgeCa the info_hash that it uses now
  /// @param bridges those that it knows now
  public static Grants ofBroker(
      CheckedEndpoint config,
      OptionValues values,
      List<Listener> listeners,
      String bridgeCa,
      List<BridgeStatus> bridges) {
    EndpointGrants all = ofBoth(config);
    // A broker trusts one bridge CA, wherever it has learned of it.
    all.word(
        values.isGiven(EndpointOptions.CA) ? EndpointOptions.CA : BrokerOptions.INVITE,
        Stream.of(bridgeCa));
    all.worded.addAll(
        List.of(EndpointOptions.CA, BrokerOptions.INVITE, EndpointOptions.KEPT_IDENTITY));
    for (Listener listener : listeners) {
      addForms(
          all.grants,
          BrokerOptions.LISTEN,
          listener.includedBy(bridges).stream()
              .map(each -> ServiceAddresses.format(each.address()) + "=" + each.service()));
      if (listener.address() instanceof UnixDomainSocketAddress unix) {
        addForms(
            all.grants,
            BrokerOptions.SOCKET_MODE,
            SocketAccess.usersOf(unix.getPath()).stream()
                .map(users -> unix.getPath() + " " + users));
      }
    }
    all.worded.addAll(
        List.of(BrokerOptions.LISTEN, BrokerOptions.SOCKET_MODE, BrokerOptions.SOCKET_GROUP));
    return all.withOthers(BrokerOptions.ALL.own(), values);
  }

  private static EndpointGrants ofBoth(CheckedEndpoint config) {
    EndpointGrants all = new EndpointGrants();
    all.word(
        EndpointOptions.REQUIRE_POST_QUANTUM,
        config.requirePostQuantum() ? Stream.empty() : Stream.of("any key exchange"));
    return all;
  }

  /// @param forms a grant, and then the wider ones that include it; or nothing
  private static void addForms(Grants grants, Option<?> option, Stream<String> forms) {
    List<String> texts = forms.toList();
    if (!texts.isEmpty()) {
      grants.add(option.flag(), texts.getFirst(), texts.subList(1, texts.size()));
    }
  }
}
