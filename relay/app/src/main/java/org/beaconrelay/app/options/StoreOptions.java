package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.OptionGroup.STORE;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.values.StoreAddresses;
import org.beaconrelay.app.values.ValueType;

/// The options for a bridge's identity in OpenBao or Vault: its location, and the login.
public final class StoreOptions {
  public static final OptionSet ALL = new OptionSet();

  public static final Option<URI> ADDRESS =
      ALL.add(STORE, "identity-store", StoreAddresses.URL)
          .help(
              "Instead of `--identity`: the OpenBao or Vault in which `beacon store` has put the"
                  + " bridge CA and the list of brokers.");

  public static final Option<String> MOUNT =
      ALL.add(STORE, "store-mount", StoreAddresses.PATH, "beacon")
          .help("Mount of the KV engine, version 2. Use one that no application can read.");

  public static final Option<String> PATH =
      ALL.add(STORE, "store-path", StoreAddresses.PATH, "identity")
          .help("Folder of the identity in that mount.");

  public static final Option<Path> TOKEN_FILE =
      ALL.add(STORE, "store-token-file", ValueType.SECRET_FILE)
          .help(
              "Token for the store, which a bridge renews. A file is read for each request, so an"
                  + " agent can replace it. A pipe is read once.");

  public static final Option<String> ROLE =
      ALL.add(STORE, "store-role", StoreAddresses.PATH.labelled("NAME"))
          .help("Role to log in with, instead of a token. Needs `--store-jwt-file`.");

  public static final Option<Path> JWT_FILE =
      ALL.add(STORE, "store-jwt-file", ValueType.SECRET_FILE)
          .help("JWT for that role, such as a pod's token.");

  public static final Option<String> LOGIN =
      ALL.add(STORE, "store-login", StoreAddresses.PATH, "kubernetes")
          .help("Mount of that role's auth method: Kubernetes or JWT.");

  public static final Option<Path> CA =
      ALL.addDerived(STORE, "store-ca", ValueType.FILE, "CA certificates of the host")
          .help("CAs (PEM) for the store's certificate.");

  public static final Option<String> SERVER_NAME =
      ALL.add(STORE, "store-server-name", StoreAddresses.PATH.labelled("NAME"))
          .help("Name in the store's certificate, if not the host in `--identity-store`.");

  public static final Option<Path> CLIENT_CERT =
      ALL.add(STORE, "store-client-cert", ValueType.SECRET_FILE)
          .help(
              "Client certificate (PEM) for the store and `--health-check`, read for each"
                  + " connection. Without it, `BAO_CLIENT_CERT` or `VAULT_CLIENT_CERT` applies.");

  public static final Option<Path> CLIENT_KEY =
      ALL.add(STORE, "store-client-key", ValueType.SECRET_FILE)
          .help("Private key (PEM) of `--store-client-cert`.");

  public static final Option<String> NAMESPACE =
      ALL.add(STORE, "store-namespace", StoreAddresses.PATH).help("Namespace in the store.");

  public static final Option<Duration> MAX_AGE =
      ALL.add(
              STORE,
              "store-max-age",
              ValueType.time(Duration.ofSeconds(10), Duration.ofDays(365)).orOff(Duration.ZERO),
              Duration.ofHours(1))
          .help(
              "Serve no broker, and end all connections, while the list of brokers is older than"
                  + " this. So no revocation takes longer.");

  private StoreOptions() {}

  /// Only the options of this class.
  public static List<Option<?>> options() {
    return ALL.own().stream().filter(option -> option.group() == STORE).toList();
  }
}
