package org.beaconrelay.identity.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.beaconrelay.base.files.GitIgnore;
import org.beaconrelay.base.files.SecretFile;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificateFile;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.ConfirmationWait;
import org.beaconrelay.identity.ConfirmationWait.Subject;
import org.beaconrelay.identity.InvitedBroker;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;

/// The identity of a bridge in a directory.
///
/// | file | content |
/// |---|---|
/// | `bridge-ca.pem` | certificate and key of the bridge CA |
/// | `relay` | how brokers reach the relay |
/// | `services` | what the bridges offer |
/// | `brokers/ID` | an [InvitedBroker] |
/// | `bridges/…` | a [BridgeFile] for each process of a bridge |
/// | `imported` | is there if the identity was copied to a secret store |
/// | `lock` | is locked while one of them changes |
///
/// Root uses it with the rights of its owner: see [SecretFile].
///
/// **Thread:** any; blocks.
public final class BridgeFolder extends BridgeIdentity {
  private static final String IMPORTED = "imported";

  private static final String CA = "bridge-ca.pem";
  private final Path directory;
  private final FolderIndex index;
  private volatile @Nullable FolderRegistration registration;

  private BridgeFolder(Path directory, InstantSource clock) throws PkiException {
    super(caFile(directory).read(), clock);
    this.directory = directory;
    this.index = new FolderIndex(directory.resolve("brokers"), this::read, revocations);
  }

  private static KeyedCertificateFile caFile(Path directory) {
    return new KeyedCertificateFile(directory.resolve(CA));
  }

  /// Whether a bridge has created its identity there.
  public static boolean exists(Path directory) {
    return caFile(directory).exists();
  }

  /// Whether a directory has no more than a new volume or an interrupted [#openOrCreate] leaves.
  public static boolean isUnused(Path directory) throws IOException {
    return Set.of("lost+found", ".gitignore", "lock", "brokers", BridgeFile.DIRECTORY)
        .containsAll(SecretFile.list(directory));
  }

  /// Whether this user may read the CA in a directory.
  public static boolean isReadable(Path directory) {
    return Files.isReadable(caFile(directory).path());
  }

  /// Opens the identity of a bridge.
  ///
  /// @throws PkiException if there is none, or it cannot be read
  public static BridgeFolder open(Path directory, InstantSource clock) throws PkiException {
    if (!caFile(directory).exists()) {
      throw new PkiException(
          "has no bridge CA. The first start of the bridge creates it, or `beacon ca --create`");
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
          FolderRegistration.prepare(directory.resolve(BridgeFile.DIRECTORY));
          caFile(directory).write(CertificateAuthority.create(CA_NAME, clock).own());
        }
      }
    }
    return new BridgeFolder(directory, clock);
  }

  /// A lock on the directory, against other threads and processes.
  private static final class Change implements AutoCloseable {
    private static final ReentrantLock IN_PROCESS = new ReentrantLock();

    private final FileChannel channel;

    Change(Path directory) throws IOException {
      IN_PROCESS.lock();
      try {
        channel = SecretFile.openForWriting(directory.resolve("lock"));
        channel.lock(); // until the channel is closed
      } catch (IOException | RuntimeException e) {
        IN_PROCESS.unlock();
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      try {

        channel.close();
      } finally {
        IN_PROCESS.unlock();
      }
    }
  }

  /// Notes that the identity is in a secret store now, where changes here do not arrive.
  public void markImported() throws IOException {
    SecretFile.write(
        directory.resolve(IMPORTED), "This identity was copied by `beacon store import`.\n");
  }

  public boolean isImported() {
    return isImported(directory);
  }

  public static boolean isImported(Path directory) {
    return Files.exists(directory.resolve(IMPORTED));
  }

  // ---- the relay and the services

  @Override
  public String readText(String name) throws IOException {
    Path file = directory.resolve(name);
    return Files.exists(file) ? SecretFile.read(file) : "";
  }

  @Override
  protected void changeText(String name, UnaryOperator<String> change) throws IOException {
    String saved = readText(name);
    if (!change.apply(saved).equals(saved)) { // first without the lock, which needs a writable disk
      try (Change _ = new Change(directory)) {
        SecretFile.write(directory.resolve(name), change.apply(readText(name)));
      }
    }
  }

  @Override
  protected void changeNamed(Set<String> names, UnaryOperator<InvitedBroker> change)
      throws IOException {
    for (InvitedBroker broker : all()) {
      if (names.contains(broker.name())) {
        change(broker.id(), change);
      }
    }
  }

  // ---- the bridges

  @Override
  public void register(String hostAndProcess, BooleanSupplier apply) {
    registration =
        new FolderRegistration(directory.resolve(BridgeFile.DIRECTORY), hostAndProcess, apply);
  }

  @Override
  public void confirm() throws IOException {
    FolderRegistration own = registration;
    if (own != null) {
      own.confirm();
    }
  }

  @Override
  public void unregister() throws IOException {
    FolderRegistration own = registration;
    if (own != null) {
      own.leave();
    }
  }

  @Override
  public boolean awaitChange(Duration atMost, Messages messages) {
    return awaitBridges(Subject.CHANGE, atMost, messages);
  }

  @Override
  public boolean awaitRevocation(String name, Duration atMost, Messages messages) {
    messages.inform("broker %s is revoked in the directory".formatted(name));
    return awaitBridges(Subject.REVOCATION, atMost, messages);
  }

  private boolean awaitBridges(Subject subject, Duration atMost, Messages messages) {
    return new ConfirmationWait(clock, subject, messages)
        .await(new FolderConfirmations(directory.resolve(BridgeFile.DIRECTORY), clock), atMost);
  }

  // ---- the brokers

  @Override
  public void add(List<InvitedBroker> brokers, Consumer<InvitedBroker> onAdded) throws IOException {
    List<InvitedBroker> added = new ArrayList<>();
    try (Change _ = new Change(directory)) {
      Map<String, List<InvitedBroker>> byName =
          all().stream().collect(Collectors.groupingBy(InvitedBroker::name));
      for (InvitedBroker broker : brokers) {
        List<InvitedBroker> earlier = byName.getOrDefault(broker.name(), List.of());
        if (earlier.stream().noneMatch(other -> other.isActive(clock.instant()))) {
          for (InvitedBroker other : earlier) {
            SecretFile.delete(file(other.id()));
          }
          write(broker.after(earlier));
          added.add(broker);
        }
      }
    } finally {
      added.forEach(onAdded); // without the lock, because output can block
    }
  }

  @Override
  public void recordSeen(String id, Instant minute) throws IOException {
    change(id, broker -> broker.withSeen(minute));
  }

  @Override
  public long withdrawals() throws IOException {
    return index.withdrawals();
  }

  /// Finds the revocations of brokers that are not connected. The record of a connected broker is
  /// read whenever the bridge needs it.
  @Override
  public Collection<InvitedBroker> refresh() throws IOException {
    long begunNs = clock.nanoTime();
    if (isImported()) {
      throw new IOException(
          "this identity was imported into a store, and revocations there do not arrive here."
              + " Restart this bridge with --identity-store");
    }
    FolderIndex.Listing listing = index.refresh();
    onRead(begunNs);
    for (String id : listing.undone()) {
      change(id, broker -> broker);
    }
    return listing.brokers();
  }

  private Path file(String id) {
    return directory.resolve("brokers").resolve(id);
  }

  private void write(InvitedBroker broker) throws IOException {
    SecretFile.write(file(broker.id()), broker.toText());
    revocations.remember(broker);
  }

  @Override
  public @Nullable InvitedBroker find(String id) throws IOException {
    return index.find(id);
  }

  /// @return the record in the file, which can lack a revocation
  private @Nullable InvitedBroker read(String id) throws IOException {
    if (!ID.matcher(id).matches()) {
      return null;
    }
    try {
      InvitedBroker saved = InvitedBroker.parse(id, SecretFile.read(file(id)));
      revocations.remember(saved);
      return saved;
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  @Override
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

  @Override
  public @Nullable InvitedBroker change(String id, UnaryOperator<InvitedBroker> change)
      throws IOException {
    try (Change _ = new Change(directory)) {
      InvitedBroker saved = read(id);
      if (saved == null) {
        return null;
      }
      InvitedBroker changed = change.apply(revocations.applyTo(saved));
      if (!changed.equals(saved)) {
        write(changed);
      }
      return changed;
    }
  }

  @Override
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
