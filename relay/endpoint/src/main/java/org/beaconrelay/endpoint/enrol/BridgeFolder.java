package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.pki.CertificateAuthority;
import org.beaconrelay.endpoint.pki.GitIgnore;
import org.beaconrelay.endpoint.pki.KeyedCertificate;
import org.beaconrelay.endpoint.pki.KeyedCertificateFile;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.pki.SecretFile;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;

/// The directory of a bridge's identity. It has the bridge CA with its key, and the list of invited
/// brokers. Several bridges and commands can use it at the same time.
///
/// | file | content |
/// |---|---|
/// | `bridge-ca.pem` | certificate and key of the bridge CA |
/// | `relay` | how brokers reach the relay |
/// | `brokers/ID` | an [InvitedBroker] |
/// | `lock` | is locked while one of them changes |
///
/// Root uses it with the rights of its owner: see [SecretFile].
///
/// **Thread:** any; blocks.
public final class BridgeFolder {
  private static final String CA = "bridge-ca.pem";
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /// Begins the file `relay` until a bridge has connected. Earlier versions skip it as a comment.
  private static final String UNTRIED = "# no bridge has connected yet\n";

  private final Path directory;
  private final CertificateAuthority authority;
  private final InstantSource clock;

  private BridgeFolder(Path directory, InstantSource clock) throws PkiException {
    this.directory = directory;
    this.clock = clock;
    this.authority = new CertificateAuthority(caFile(directory).read(), clock);
  }

  private static KeyedCertificateFile caFile(Path directory) {
    return new KeyedCertificateFile(directory.resolve(CA));
  }

  /// Opens the identity of a bridge.
  ///
  /// @throws PkiException if there is none, or it cannot be read
  public static BridgeFolder open(Path directory, InstantSource clock) throws PkiException {
    if (!caFile(directory).exists()) {
      throw new PkiException("has no bridge CA. The first start of the bridge creates it");
    }
    return new BridgeFolder(directory, clock);
  }

  /// Opens the identity of a bridge, and creates it if there is none.
  public static BridgeFolder openOrCreate(Path directory, InstantSource clock)
      throws IOException, PkiException {
    if (!caFile(directory).exists()) {
      SecretFile.createDirectory(directory);
      try (Change _ = new Change(directory)) {
        if (!caFile(directory).exists()) {
          GitIgnore.add(directory, "*");
          SecretFile.createSubdirectory(directory.resolve("brokers"));
          caFile(directory).write(CertificateAuthority.create("Beacon bridge CA", clock).own());
        }
      }
    }
    return new BridgeFolder(directory, clock);
  }

  /// Locks the directory, for other processes too.
  private static final class Change implements AutoCloseable {
    private static final ReentrantLock IN_PROCESS = new ReentrantLock();

    private final FileChannel channel;
    private final FileLock lock;

    Change(Path directory) throws IOException {
      IN_PROCESS.lock();
      try {
        channel = SecretFile.openForWriting(directory.resolve("lock"));
        lock = channel.lock();
      } catch (IOException | RuntimeException e) {
        IN_PROCESS.unlock();
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      try {
        lock.release();
        channel.close();
      } finally {
        IN_PROCESS.unlock();
      }
    }
  }

  // ---- the bridge

  /// Issues a certificate for a bridge, with a new key that exists only in memory.
  public EndpointIdentity newBridgeIdentity(Duration lifetime) {
    KeyedCertificate own = authority.issueBridge(lifetime);
    return new EndpointIdentity(authority.own().certificate(), own.chain(), own.key());
  }

  CertificateAuthority authority() {
    return authority;
  }

  /// Saves how brokers reach the relay: see [Invitation#relay]. Writes nothing if that is known.
  ///
  /// @param settings with which a bridge has connected
  public void setRelay(Map<String, String> settings) throws IOException {
    String text = textOf(settings);
    writeRelay(text, saved -> !saved.equals(text));
  }

  /// Saves untried settings, unless a bridge of this identity has ever connected. So brokers can be
  /// invited before the relay runs.
  public void proposeRelay(Map<String, String> settings) throws IOException {
    String text = UNTRIED + textOf(settings);
    writeRelay(
        text, saved -> saved.isEmpty() || (saved.startsWith(UNTRIED) && !saved.equals(text)));
  }

  private static String textOf(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> setting + "\n")
        .sorted()
        .collect(Collectors.joining());
  }

  private void writeRelay(String text, Predicate<String> replaces) throws IOException {
    if (replaces.test(readRelay())) { // first without the lock, which needs a writable disk
      try (Change _ = new Change(directory)) {
        if (replaces.test(readRelay())) {
          SecretFile.write(directory.resolve("relay"), text);
        }
      }
    }
  }

  private String readRelay() throws IOException {
    Path file = directory.resolve("relay");
    return Files.exists(file) ? SecretFile.read(file) : "";
  }

  /// How brokers reach the relay; empty if no bridge has started yet.
  public SequencedMap<String, String> relay() throws IOException {
    Properties settings = new Properties();
    settings.load(new StringReader(readRelay()));
    SequencedMap<String, String> sorted = new TreeMap<>();
    settings.forEach((key, value) -> sorted.put((String) key, (String) value));
    return sorted;
  }

  // ---- the brokers

  /// Invites a broker.
  ///
  /// @param name up to 64 letters, digits, dots, hyphens and underscores
  /// @param services see [InvitedBroker#services]
  /// @param reusable see [InvitedBroker#reusable]
  /// @param valid how long the invitation can be used
  /// @throws PkiException if the name is invalid, or a broker has it
  public Invitation invite(
      String name, SortedSet<String> services, boolean reusable, Duration valid)
      throws IOException, PkiException {
    if (!NAME.matcher(name).matches()) {
      throw new PkiException(
          "a name has 1 to 64 letters, digits, dots, hyphens and underscores, and begins with a"
              + " letter or digit");
    }
    SequencedMap<String, String> relay = relay();
    if (relay.isEmpty()) {
      throw new PkiException("no bridge has used this identity yet. Start the bridge first");
    }
    KeyPair keys = CertificateAuthority.newKeys();
    X509Certificate certificate = authority.issueEnrolment(newId(), keys.getPublic(), valid);
    Instant now = clock.instant();
    try (Change _ = new Change(directory)) {
      for (InvitedBroker other : all()) {
        if (other.name().equals(name)) {
          if (other.isActive(now)) {
            throw new PkiException(
                "there is a broker %s already. To invite it again, revoke it first: beacon revoke %1$s"
                    .formatted(name));
          }
          SecretFile.delete(file(other.id()));
        }
      }
      write(
          new InvitedBroker(
              idOf(certificate),
              name,
              services,
              reusable,
              now,
              certificate.getNotAfter().toInstant(),
              "",
              null,
              null,
              null));
    }
    return new Invitation(
        relay, authority.own().certificate(), certificate, keys.getPrivate(), reusable);
  }

  /// Issues a reusable invitation again, with the present relay options. The earlier one stays
  /// valid, and both end together.
  public Invitation inviteAgain(String name) throws IOException, PkiException {
    Instant now = clock.instant();
    for (InvitedBroker broker : all()) {
      if (broker.name().equals(name) && broker.reusable() && broker.isActive(now)) {
        KeyPair keys = CertificateAuthority.newKeys();
        X509Certificate certificate =
            authority.issueEnrolment(
                broker.id(), keys.getPublic(), Duration.between(now, broker.invitedUntil()));
        return new Invitation(
            relay(), authority.own().certificate(), certificate, keys.getPrivate(), true);
      }
    }
    throw new PkiException(
        "there is no valid reusable invitation of this name: see beacon brokers");
  }

  private static String newId() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  /// The id in a certificate that this identity has issued to a broker.
  static String idOf(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
  }

  private Path file(String id) {
    return directory.resolve("brokers").resolve(id);
  }

  private void write(InvitedBroker broker) throws IOException {
    SecretFile.write(file(broker.id()), broker.toText());
  }

  /// @return null if this identity has not invited it, or does not know it any more
  @Nullable InvitedBroker find(String id) throws IOException {
    if (!ID.matcher(id).matches()) {
      return null;
    }
    try {
      return InvitedBroker.parse(id, SecretFile.read(file(id)));
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /// All brokers that have been invited, sorted by name.
  public List<InvitedBroker> all() throws IOException {
    List<InvitedBroker> brokers = new ArrayList<>();
    for (String id : SecretFile.list(directory.resolve("brokers"))) {
      InvitedBroker broker = find(id);
      if (broker != null) {
        brokers.add(broker);
      }
    }
    brokers.sort(Comparator.comparing(InvitedBroker::name));
    return brokers;
  }

  /// Changes what is known of a broker.
  ///
  /// @return the changed broker; null if it is unknown
  @Nullable InvitedBroker change(String id, UnaryOperator<InvitedBroker> change)
      throws IOException {
    try (Change _ = new Change(directory)) {
      InvitedBroker broker = find(id);
      if (broker == null) {
        return null;
      }
      InvitedBroker changed = change.apply(broker);
      if (!changed.equals(broker)) {
        write(changed);
      }
      return changed;
    }
  }

  /// Locks a broker out permanently. Bridges end its tunnels within two seconds.
  ///
  /// @return whether there is such a broker
  /// @throws IOException if the directory cannot be changed; the broker still has access then
  public boolean revoke(String name) throws IOException {
    boolean found = false;
    for (InvitedBroker broker : all()) {
      if (broker.name().equals(name)) {
        revoke(broker);
        found = true;
      }
    }
    return found;
  }

  /// Deletes the record if it cannot be written, because that needs no space on the disk. Bridges
  /// deny access to unknown brokers, too.
  private void revoke(InvitedBroker broker) throws IOException {
    try (Change _ = new Change(directory)) {
      InvitedBroker latest = find(broker.id());
      if (latest != null) {
        try {
          write(latest.withDenied(DenyReason.REVOKED));
        } catch (IOException _) {
          SecretFile.delete(file(broker.id()));
        }
      }
    }
  }
}
