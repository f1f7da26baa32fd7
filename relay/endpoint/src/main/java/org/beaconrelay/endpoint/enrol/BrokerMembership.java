package org.beaconrelay.endpoint.enrol;

import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.pki.CertificateAuthority;
import org.beaconrelay.endpoint.pki.GitIgnore;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.pki.SecretFile;
import org.beaconrelay.endpoint.pki.Sha256;
import org.beaconrelay.endpoint.pki.Validity;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The identity of a broker that was invited: its own key, the certificate for it, and the
/// invitation or enrolment certificate with which it gets the next one. If there is a directory, it
/// is also saved in a file there. Several brokers can use the same directory.
///
/// Each renewal uses a new key, so that the bridge notices a copy: see [InvitedBrokers]. Save the
/// first key with [#keep] before its first use, because an invitation belongs to the first key that
/// uses it.
///
/// Relay options that come with a certificate can be wrong. They replace the old ones only with
/// [#useNextRelay].
///
/// **Thread:** confined to one at a time.
public final class BrokerMembership {
  private static final String FILE = "broker";

  /// The identity that a new invitation has replaced. That invitation can be a mistake, and the
  /// earlier one would not work again with a new key.
  private static final String REPLACED = "broker.replaced";

  private static final String LOCK = "broker.lock";
  private static final int LOCK_ATTEMPTS = 100;
  private static final Duration LOCK_INTERVAL = Duration.ofMillis(20);

  /// The properties of the next key. Earlier versions ignore them.
  private static final String NEXT = "next-";

  /// Asks a bridge for certificates: see [Broker#certify].
  public interface Bridge {
    byte[] certify(EndpointIdentity shown, Broker.Request request) throws IOException;
  }

  /// What is saved.
  ///
  /// @param origin SHA-256 of the public key in the original invitation
  /// @param keys of the certificate, or of the first request
  /// @param nextKeys of a renewal whose answer has not arrived; null if there is none
  /// @param enrolment has the relay options in use. Earlier versions read only these.
  /// @param issuedRelay the latest relay options from the bridge
  private record State(
      String origin,
      KeyPair keys,
      @Nullable KeyPair nextKeys,
      Invitation enrolment,
      @Nullable X509Certificate certificate,
      SequencedMap<String, String> issuedRelay) {
    KeyPair requestedKeys() {
      return nextKeys == null ? keys : nextKeys;
    }

    State withIssuedRelay(SequencedMap<String, String> relay) {
      return new State(origin, keys, nextKeys, enrolment, certificate, relay);
    }

    State withIssuedRelayInUse() {
      return new State(
          origin, keys, nextKeys, enrolment.withRelay(issuedRelay), certificate, issuedRelay);
    }
  }

  private final @Nullable Path directory;
  private final boolean isFromFile;
  private volatile State state;

  /// See [#offer].
  private @Nullable Invitation offered;

  private SequencedMap<String, String> relayBeforeOffer;

  private BrokerMembership(@Nullable Path directory, boolean isFromFile, State state) {
    this.directory = directory;
    this.isFromFile = isFromFile;
    this.state = state;
    this.relayBeforeOffer = state.issuedRelay();
  }

  /// Loads the identity from the directory, or creates one from the invitation. A new invitation
  /// replaces the identity in the directory. Nothing is written before [#keep].
  ///
  /// @param directory null for none
  /// @param invitation null for none
  /// @throws PkiException if there is neither, the invitation has expired, or the file is damaged
  public static BrokerMembership open(
      @Nullable Path directory, @Nullable Invitation invitation, Instant now) throws PkiException {
    State kept = directory == null ? null : read(directory, FILE); // reports a damaged file
    if (directory != null && invitation != null) {
      kept = find(directory, originOf(invitation));
    }
    if (kept != null) {
      return new BrokerMembership(directory, true, kept);
    }
    if (invitation == null) {
      throw new PkiException("has no identity of a broker yet: add --invite");
    }
    requireValid(invitation, now);
    return new BrokerMembership(
        directory,
        false,
        new State(
            originOf(invitation),
            CertificateAuthority.newKeys(),
            null,
            invitation,
            null,
            invitation.relay()));
  }

  private static void requireValid(Invitation invitation, Instant now) throws PkiException {
    String fault = Validity.fault(invitation.certificate(), now);
    if (fault != null) {
      throw new PkiException(
          "%s. If the clock is right, %s at the bridge"
              .formatted(
                  fault,
                  invitation.reusable()
                      ? "extend it with `beacon invite NAME --again --valid 365d`"
                      : "create a new one with `beacon invite`"));
    }
  }

  private static String originOf(Invitation invitation) {
    return Sha256.hex(invitation.certificate().getPublicKey().getEncoded());
  }

  // ---- the file

  private static @Nullable State read(Path directory, String file) throws PkiException {
    try {
      Properties values = new Properties();
      values.load(new StringReader(SecretFile.read(directory.resolve(file))));
      byte[] answer = bytes(values, "certificate");
      IssuedCertificates issued = answer.length == 0 ? null : IssuedCertificates.parse(answer);
      Invitation enrolment =
          Invitation.parse(Objects.requireNonNull(values.getProperty("enrolment")));
      return new State(
          Objects.requireNonNull(values.getProperty("origin")),
          readKeys(values, ""),
          values.containsKey(NEXT + "public-key") ? readKeys(values, NEXT) : null,
          enrolment,
          issued == null ? null : issued.certificate(),
          issued == null ? enrolment.relay() : issued.relay());
    } catch (NoSuchFileException _) {
      return null;
    } catch (FileSystemException e) {
      String why =
          e instanceof AccessDeniedException
              ? "permission denied. Run this as its owner, or as root"
              : e.getReason();
      throw new PkiException("has a file `%s` that cannot be read: %s".formatted(file, why));
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // Omits the cause, because parsers quote their input.
      throw new PkiException(
          "has a damaged file `%s`. Delete it, and start with a new invitation".formatted(file));
    }
  }

  private static KeyPair readKeys(Properties values, String prefix)
      throws GeneralSecurityException {
    KeyFactory factory = KeyFactory.getInstance("EC");
    return new KeyPair(
        factory.generatePublic(new X509EncodedKeySpec(bytes(values, prefix + "public-key"))),
        factory.generatePrivate(new PKCS8EncodedKeySpec(bytes(values, prefix + "private-key"))));
  }

  private static byte[] bytes(Properties values, String key) {
    return Base64.getDecoder().decode(Objects.requireNonNull(values.getProperty(key)));
  }

  /// Writes the file, if there is a directory and it has no such identity yet.
  ///
  /// @throws IOException if the directory cannot be written
  public void keep() throws IOException {
    if (directory == null) {
      return;
    }
    try (FileChannel channel = openLock(directory)) { // fails now, and not only at the next renewal
      lockBriefly(channel);
      reload(directory);
      if (readIfWhole(directory, FILE)
          .filter(saved -> saved.origin().equals(state.origin()))
          .isEmpty()) {
        save(state);
      }
    }
  }

  /// Waits while another broker saves a key, but not while that one waits for a bridge or hangs.
  private static void lockBriefly(FileChannel channel) {
    try {
      for (int left = LOCK_ATTEMPTS; left > 0 && channel.tryLock() == null; left--) {
        Waits.sleep(LOCK_INTERVAL);
      }
    } catch (IOException _) {
      // The file system has no locks. A broker that is alone needs none.
    }
  }

  private static FileChannel openLock(Path directory) throws IOException {
    SecretFile.createDirectory(directory);
    return SecretFile.openForWriting(directory.resolve(LOCK));
  }

  /// Reads the file again, because another broker can have renewed the identity.
  private void reload(Path from) {
    state = Objects.requireNonNullElse(readOwn(from), state);
  }

  /// @return null if no file has this identity
  private @Nullable State readOwn(Path from) {
    return find(from, state.origin());
  }

  private static @Nullable State find(Path directory, String origin) {
    return Stream.of(FILE, REPLACED)
        .flatMap(file -> readIfWhole(directory, file).stream())
        .filter(saved -> saved.origin().equals(origin))
        .findFirst()
        .orElse(null);
  }

  private static Optional<State> readIfWhole(Path directory, String file) {
    try {
      return Optional.ofNullable(read(directory, file));
    } catch (PkiException _) {
      return Optional.empty(); // the next write replaces the damaged file
    }
  }

  /// Nothing changes if this fails.
  private void save(State next) throws IOException {
    if (directory != null) {
      write(directory, next);
    }
    state = next;
  }

  private static void write(Path directory, State next) throws IOException {
    State present = readIfWhole(directory, FILE).orElse(null);
    if (present != null
        && present.certificate() != null
        && !present.origin().equals(next.origin())) {
      GitIgnore.add(directory, REPLACED);
      SecretFile.write(directory.resolve(REPLACED), textOf(present));
    }
    GitIgnore.add(directory, FILE);
    SecretFile.write(directory.resolve(FILE), textOf(next));
  }

  private static String textOf(State state) {
    X509Certificate certificate = state.certificate();
    return """
    origin=%s
    enrolment=%s
    certificate=%s
    """
            .formatted(
                state.origin(),
                state.enrolment().toText(),
                certificate == null
                    ? ""
                    : base64(
                        new IssuedCertificates(state.issuedRelay(), certificate, null).toBytes()))
        + textOf("", state.keys())
        + (state.nextKeys() == null ? "" : textOf(NEXT, state.nextKeys()));
  }

  private static String textOf(String prefix, KeyPair keys) {
    return """
    %1$spublic-key=%2$s
    %1$sprivate-key=%3$s
    """
        .formatted(
            prefix, base64(keys.getPublic().getEncoded()), base64(keys.getPrivate().getEncoded()));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  // ---- the relay

  /// Options that say where the relay is: see [Invitation#relay].
  public SequencedMap<String, String> relay() {
    return state.enrolment().relay();
  }

  /// Other options that the bridge has sent, and that have not worked yet; null if there are none.
  public @Nullable SequencedMap<String, String> nextRelay() {
    return state.issuedRelay().equals(relay()) ? null : state.issuedRelay();
  }

  /// Replaces [#relay] with [#nextRelay]. Call it when those options have led to a bridge.
  ///
  /// @throws IOException if that cannot be saved; they are replaced in memory anyway
  public void useNextRelay() throws IOException {
    state = state.withIssuedRelayInUse();
    if (directory == null) {
      return;
    }
    try (FileChannel channel = openLock(directory)) {
      lock(channel);
      State saved = readOwn(directory); // another broker can have saved a newer key
      if (saved != null && saved.issuedRelay().equals(relay())) {
        write(directory, saved.withIssuedRelayInUse());
      }
    }
  }

  // ---- reusable invitations

  /// The reusable invitation in use; null if the broker has none. Any thread.
  public @Nullable X509Certificate reusableInvitation() {
    Invitation invitation = state.enrolment();
    return invitation.reusable() ? invitation.certificate() : null;
  }

  /// Offers another reusable invitation in place of [#reusableInvitation]. It may be a mistake, so
  /// it replaces that only when [#renew] has got a certificate with it. Its relay options become
  /// the [#nextRelay].
  ///
  /// @return false if it is the one in use
  /// @throws PkiException if it is not valid now, or needs a restart
  public boolean offer(Invitation invitation, Instant now) throws IOException, PkiException {
    withdrawOffer();
    if (originOf(invitation).equals(state.origin())) {
      return false;
    }
    if (!invitation.reusable() || !invitation.bridgeCa().equals(state.enrolment().bridgeCa())) {
      throw new PkiException(
          "%s. Restart the broker to use it"
              .formatted(invitation.reusable() ? "is of another bridge CA" : "works only once"));
    }
    requireValid(invitation, now);
    offered = invitation;
    relayBeforeOffer = state.issuedRelay();
    if (!invitation.relay().equals(state.issuedRelay())) {
      save(state.withIssuedRelay(invitation.relay()));
    }
    return true;
  }

  private void withdrawOffer() throws IOException {
    Invitation withdrawn = offered;
    offered = null;
    if (withdrawn != null && withdrawn.relay().equals(nextRelay())) {
      save(state.withIssuedRelay(relayBeforeOffer));
    }
  }

  // ---- certificates

  /// Whether a restart needs a new invitation.
  public boolean isLostAtEnd() {
    return directory == null && !state.enrolment().reusable();
  }

  /// A copy that can get a certificate without an effect on any broker, and that writes no file.
  ///
  /// @return null unless this is a new identity from a reusable invitation. With any other, the
  ///   bridge would see two keys, and lock the broker out.
  public @Nullable BrokerMembership disposableCopy() {
    return state.enrolment().reusable() && !isFromFile
        ? new BrokerMembership(null, false, state)
        : null;
  }

  /// The latest certificate, valid or not; null before the first one.
  public @Nullable X509Certificate certificate() {
    return state.certificate();
  }

  /// When the next certificate should be requested.
  public Instant renewalTime() {
    return offered != null ? Instant.MIN : halfTime();
  }

  /// How much of this time a renewal that is due can wait: at most a quarter of what the
  /// certificate has left, so that further tries fit in. None without a valid one, or with a new
  /// invitation.
  public Duration canWait(Duration time, Instant now) {
    X509Certificate certificate = state.certificate();
    if (certificate == null || offered != null || Validity.fault(certificate, now) != null) {
      return Duration.ZERO;
    }
    Duration most = Duration.between(now, certificate.getNotAfter().toInstant()).dividedBy(4);
    return time.compareTo(most) < 0 ? time : most;
  }

  private Instant halfTime() {
    X509Certificate certificate = state.certificate();
    return certificate == null ? Instant.MIN : Validity.halfTime(certificate);
  }

  /// The identity to connect with: it can only enrol as long as there is no valid certificate.
  public EndpointIdentity identity(Instant now) {
    X509Certificate certificate = state.certificate();
    return certificate == null || Validity.fault(certificate, now) != null
        ? enrolmentIdentity()
        : identity(certificate, state.keys());
  }

  private EndpointIdentity identity(X509Certificate certificate, KeyPair keys) {
    return new EndpointIdentity(
        state.enrolment().bridgeCa(), List.of(certificate), keys.getPrivate());
  }

  /// The identity with which a certificate is requested.
  public EndpointIdentity enrolmentIdentity() {
    return (offered != null ? offered : state.enrolment()).identity();
  }

  /// Gets the next certificate, and saves it. Blocks.
  ///
  /// @throws IOException if there is none, or it cannot be saved; then the old one stays in use
  public void renew(Bridge bridge, InstantSource clock) throws IOException {
    if (directory == null) {
      ask(bridge, clock);
      return;
    }
    try (FileChannel channel = openLock(directory)) {
      lock(channel);
      X509Certificate before = state.certificate();
      reload(directory);
      if (Objects.equals(state.certificate(), before)) {
        ask(bridge, clock);
      }
    }
  }

  /// Locks it until it is closed: two brokers with one directory must not ask with different keys.
  private static void lock(FileChannel channel) {
    try {
      channel.lock();
    } catch (IOException _) {
      // The file system has no locks. A broker that is alone needs none.
    }
  }

  private void ask(Bridge bridge, InstantSource clock) throws IOException {
    Invitation next = offered;
    if (next != null) {
      try {
        byte[] answer = bridge.certify(next.identity(), this::request);
        accept(answer, originOf(next), next.withRelay(relay()), clock.instant());
        offered = null;
        return;
      } catch (IOException e) {
        Instant now = clock.instant();
        boolean isOldOneValid = Validity.fault(state.enrolment().certificate(), now) == null;
        if (!isOldOneValid || now.isBefore(halfTime())) {
          throw new IOException("the new invitation does not work: " + e.getMessage(), e);
        }
      }
    }
    accept(bridge.certify(state.enrolment().identity(), this::request), clock.instant());
  }

  /// Creates the request for a certificate. A new key is saved before its first use, so that a
  /// broker that crashes can ask for the same again.
  ///
  /// @param acceptsNewKey see [Broker.Request]
  byte[] request(boolean acceptsNewKey) throws IOException {
    boolean mayChange = acceptsNewKey || state.enrolment().reusable();
    if (state.nextKeys() != null && !mayChange) {
      // It is unknown which key the list of brokers has. The wrong one would lock this broker out.
      throw new IOException(
          "the answer to the last request was lost, and this bridge is too old to continue. Update"
              + " all bridges, or invite this broker again");
    }
    if (state.nextKeys() == null && state.certificate() != null && mayChange) {
      save(
          new State(
              state.origin(),
              state.keys(),
              CertificateAuthority.newKeys(),
              state.enrolment(),
              state.certificate(),
              state.issuedRelay()));
    }
    return CertificateRequest.make(state.requestedKeys());
  }

  /// Takes the answer of the bridge, and saves it.
  ///
  /// @throws IOException if it cannot be used or written; then nothing has changed
  void accept(byte[] answer, Instant now) throws IOException {
    accept(answer, state.origin(), state.enrolment(), now);
  }

  /// @param old the invitation or enrolment certificate that was shown
  private void accept(byte[] answer, String origin, Invitation old, Instant now)
      throws IOException {
    IssuedCertificates issued = IssuedCertificates.parse(answer);
    KeyPair keys = state.requestedKeys();
    String fault =
        issued.certificate().getPublicKey().equals(keys.getPublic())
            ? identity(issued.certificate(), keys).fault(Role.BROKER, now)
            : "is for another key";
    if (fault != null) {
      throw new IOException("the bridge has issued a certificate that " + fault);
    }
    X509Certificate next = issued.enrolment();
    Invitation enrolment =
        next == null
            ? new Invitation(old.relay(), old.bridgeCa(), old.certificate(), old.key(), true)
            : new Invitation(old.relay(), old.bridgeCa(), next, keys.getPrivate(), false);
    save(new State(origin, keys, null, enrolment, issued.certificate(), issued.relay()));
  }
}
