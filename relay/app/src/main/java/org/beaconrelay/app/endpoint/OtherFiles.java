package org.beaconrelay.app.endpoint;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.beaconrelay.app.endpoint.SkippedCas.Kind;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.StoreClients;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.endpoint.tls.HostAuthorities;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.identity.store.ClientCertificate;

/// The watches of a bridge or broker that reload nothing. They warn of a skipped CA, and of a
/// mounted file that was replaced outside of the container.
final class OtherFiles {
  private OtherFiles() {}

  static List<FileWatch> watches(
      OptionValues given, RelayTrust trust, ClientCertificate own, Consumer<String> warnings) {
    OptionValues values = given.again();
    List<FileWatch> watches = new ArrayList<>();
    Path relayCa = values.find(EndpointOptions.RELAY_CA);
    if (relayCa != null) {
      watches.add(SkippedCas.watch(relayCa, Kind.RELAY_CA, given.warnings(), warnings));
    }
    Path storeCa = values.find(StoreOptions.CA);
    if (storeCa != null) {
      watches.add(SkippedCas.watch(storeCa, Kind.STORE_CA, given.warnings(), warnings));
    }
    if (trust instanceof RelayTrust.SystemAuthorities || StoreClients.usesHostCas(values)) {
      HostAuthorities.file()
          .ifPresent(
              file -> watches.add(SkippedCas.watch(file, Kind.OF_HOST, List.of(), warnings)));
    }
    watches.add(FileWatch.ofReadForEachUse(readForEachUse(values, own)));
    return watches;
  }

  static List<Path> readForEachUse(OptionValues values, ClientCertificate own) {
    return Stream.concat(
            Stream.of(StoreOptions.TOKEN_FILE, StoreOptions.JWT_FILE, BrokerOptions.TOKEN_FILE)
                .flatMap(option -> Stream.ofNullable(values.find(option))),
            own.files().stream())
        .toList();
  }
}
