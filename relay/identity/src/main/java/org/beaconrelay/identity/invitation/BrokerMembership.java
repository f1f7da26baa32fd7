package org.beaconrelay.identity.invitation;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.base.threads.Spans;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The identity of a broker that was invited: its own key, the certificate for it, and the
/// invitation or enrolment certificate with which it gets the next one. If there is a directory, it
/// is also saved in a file there. Several brokers can use the same directory.
///
/// Each renewal uses a new key, so that the bridge notices a copy: see `InvitedBrokers`. Save the
/// first key with [#keep] before its first use, because an invitation belongs to the first key that
/// uses it.
///
/// Relay options that come with a certificate can be wrong. They replace the old ones only with
/// [#useNextRelay].
///
/// **Thread:** confined to one at a time.
public final class BrokerMembership {
  /// Asks a bridge for certificates: see [Broker#enroller].
  public interface Bridge {
    byte[] certify(EndpointIdentity shown, Broker.Request request) throws IOException;
  }

  /// The token of a pod or a CI job, for an invitation that needs one.
  public interface Token {
    /// The space that a frame has left after the request.
    int MAX_BYTES = 3_800;

    /// Called for each request.
    ///
    /// @return printable ASCII, at most [#MAX_BYTES]
    String read() throws IOException;
  }

  /// A bridge accepts a new key this often in the long run: see [#renewEarly].
  private static final Duration KEY_INTERVAL = Duration.ofHours(1);

  private final @Nullable BrokerFolder folder;
  private final boolean isFromFile;
  private volatile MembershipState state;

  private Token token = () -> "";

  /// See [#setRelayInEffect].
  private @Nullable Map<String, String> relayInEffect;

  /// See [#offer].
  private @Nullable Invitation offered;

  private SequencedMap<String, String> relayBeforeOffer;

  private BrokerMembership(
      @Nullable BrokerFolder folder, boolean isFromFile, MembershipState state) {
    this.folder = folder;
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
    BrokerFolder folder = directory == null ? null : new BrokerFolder(directory);
    MembershipState kept = folder == null ? null : folder.read(); // reports a damaged file
    if (folder != null && invitation != null) {
      kept = folder.find(originOf(invitation));
    }
    if (kept != null) {
      return new BrokerMembership(folder, true, kept);
    }
    if (invitation == null) {
      throw new PkiException("has no identity of a broker yet: add --invite");
    }
    requireValid(invitation, now);
    return new BrokerMembership(
        folder,
        false,
        new MembershipState(
            originOf(invitation),
            CertificateAuthority.newKeys(),
            Instant.EPOCH,
            null,
            invitation,
            null,
            invitation.relay(),
            false));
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

  // ---- the directory

  /// Writes the file, if there is a directory and it has no such identity yet.
  ///
  /// @throws IOException if the directory cannot be written
  public void keep() throws IOException {
    if (folder == null) {
      return;
    }
    try (BrokerFolder.Lock lock = folder.openLock()) { // fails now, and not only at a renewal
      lock.takeBriefly();
      reload(folder);
      if (!folder.isCurrent(state.origin())) {
        save(state);
      }
    }
  }

  /// Reads the file again, because another broker can have renewed the identity.
  private void reload(BrokerFolder from) {
    state = Objects.requireNonNullElse(from.find(state.origin()), state);
  }

  /// The file in the directory; none without one.
  public List<Path> files() {
    return folder == null ? List.of() : List.of(folder.file());
  }

  /// Loads the state of another broker of the directory that has moved to other relay options, or
  /// has reported them. The bridge has one record for both.
  ///
  /// @return whether anything has changed
  public boolean followDirectory() {
    MembershipState saved = folder == null ? null : folder.find(state.origin());
    boolean isBehind =
        saved != null
            && !saved.enrolment().relay().equals(saved.issuedRelay())
            && saved.issuedRelay().equals(relay());
    if (saved == null
        || isBehind
        || (saved.enrolment().relay().equals(relay())
            && saved.isReported() == state.isReported())) {
      return false;
    }
    state = saved;
    return true;
  }

  /// Saves the state, and uses it. If the write fails, the old state stays in use.
  private void save(MembershipState next) throws IOException {
    if (folder != null) {
      folder.write(next);
    }
    state = next;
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
    if (folder == null) {
      return;
    }
    try (BrokerFolder.Lock lock = folder.openLock()) {
      lock.take();
      MembershipState saved =
          folder.find(state.origin()); // another broker can have saved a newer key
      if (saved != null && saved.issuedRelay().equals(relay())) {
        folder.write(saved.withIssuedRelayInUse());
      }
    }
  }

  /// Makes each request report to the bridge which options the broker really uses.
  ///
  /// @param options [#relay], but with the broker's own configuration applied
  public void setRelayInEffect(Map<String, String> options) {
    relayInEffect = options;
  }

  /// Whether it has a record of its own at the bridge. Brokers of a reusable invitation share one,
  /// and start again with the options in the invitation.
  public boolean reportsRelay() {
    return !state.enrolment().reusable();
  }

  /// Whether the bridge may have on record that this broker uses its relay options, although the
  /// broker's own configuration overrides them now.
  public boolean isReportWrong() {
    return state.isReported() && optionsReport().equals(OptionsReport.OWN);
  }

  private String optionsReport() {
    if (relayInEffect == null || !reportsRelay()) {
      return OptionsReport.NONE;
    }
    String report = OptionsReport.of(relay());
    if (!report.equals(OptionsReport.of(relayInEffect))) {
      return OptionsReport.OWN;
    }
    return nextRelay() == null ? report : OptionsReport.OLD;
  }

  // ---- tokens

  /// Whether the bridge wants a token with each request: see [#setToken].
  public boolean needsToken() {
    return state.enrolment().kind() == Invitation.Kind.JOIN;
  }

  /// See [Login#audienceOf].
  public String audience() {
    return Login.audienceOf(Sha256.of(state.enrolment().bridgeCa()));
  }

  /// Call it before the first request.
  public void setToken(Token source) {
    token = source;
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
    String difference = differenceOf(invitation);
    if (difference != null) {
      throw new PkiException(difference + ". Restart the broker to use it");
    }
    requireValid(invitation, now);
    offered = invitation;
    relayBeforeOffer = state.issuedRelay();
    if (!invitation.relay().equals(state.issuedRelay())) {
      save(state.withIssuedRelay(invitation.relay()));
    }
    return true;
  }

  /// @return null if a running broker can change to it
  private @Nullable String differenceOf(Invitation invitation) {
    if (invitation.kind() != state.enrolment().kind()) {
      return switch (invitation.kind()) {
        case ONE_TIME -> "works only once";
        case REUSABLE -> "needs no token";
        case JOIN -> "needs --token-file";
      };
    }
    return invitation.bridgeCa().equals(state.enrolment().bridgeCa())
        ? null
        : "is of another bridge CA";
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
    return folder == null && !state.enrolment().reusable();
  }

  /// A copy that can get a certificate without an effect on any broker, and that writes no file.
  ///
  /// @return null unless it needs a token, or is a new identity from a reusable invitation. With
  ///   any other, the bridge could see two keys, and lock the broker out.
  public @Nullable BrokerMembership disposableCopy() {
    if (!needsToken() && (!state.enrolment().reusable() || isFromFile)) {
      return null;
    }
    BrokerMembership copy = new BrokerMembership(null, false, state);
    copy.setToken(token);
    return copy;
  }

  /// The latest certificate, valid or not; null before the first one.
  public @Nullable X509Certificate certificate() {
    return state.certificate();
  }

  /// When the next certificate should be requested.
  public Instant renewalTime() {
    return offered != null ? Instant.MIN : halfTime();
  }

  /// How much of `time` a due renewal may be delayed: at most a quarter of what the certificate has
  /// left, so that retries fit in. Zero without a valid certificate, or with a new invitation.
  public Duration canWait(Duration time, Instant now) {
    X509Certificate certificate = state.certificate();
    if (certificate == null || offered != null || Validity.fault(certificate, now) != null) {
      return Duration.ZERO;
    }
    Duration most =
        Spans.dividedBy(Duration.between(now, certificate.getNotAfter().toInstant()), 4);
    return time.compareTo(most) < 0 ? time : most;
  }

  /// The time from which a failed request is retried soon. Once the certificate has expired,
  /// callers are waiting, and an operator can fix the token or its role at any moment.
  public Instant urgentTime() {
    X509Certificate certificate = state.certificate();
    if (certificate == null || offered != null) {
      return Instant.MIN;
    }
    return needsToken() ? certificate.getNotAfter().toInstant() : Instant.MAX;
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
    renew(bridge, clock, false);
  }

  /// Like [#renew], but also if another broker of the directory has just done that. It keeps a key
  /// that is still new, so that any number of calls stay within the bridge's limit on writes. A
  /// request that a slow bridge still holds would also lock the broker out after a further key.
  public void renewEarly(Bridge bridge, InstantSource clock) throws IOException {
    renew(bridge, clock, true);
  }

  private void renew(Bridge bridge, InstantSource clock, boolean isEarly) throws IOException {
    if (folder == null) {
      ask(bridge, isEarly, clock);
      return;
    }
    try (BrokerFolder.Lock lock = folder.openLock()) {
      lock.take();
      X509Certificate before = state.certificate();
      reload(folder);
      if (isEarly || Objects.equals(state.certificate(), before)) {
        ask(bridge, isEarly, clock);
      }
    }
  }

  private final class Request implements Broker.Request {
    private final boolean keepsKey;
    private String report = OptionsReport.NONE;

    Request(boolean keepsKey) {
      this.keepsKey = keepsKey;
    }

    /// Saves a new key before its first use, so that a broker that crashes can ask for it again.
    @Override
    public byte[] create() throws IOException {
      report = optionsReport();
      if (report.equals(OptionsReport.of(relay())) && !state.isReported()) {
        save(state.asReported()); // first, because the answer can get lost
      }
      if (!keepsKey && state.nextKeys() == null && state.certificate() != null) {
        save(state.withNextKeys(CertificateAuthority.newKeys()));
      }
      byte[] request =
          CertificateRequest.make(state.requestedKeys(), needsToken() ? token.read() : "");
      return report.equals(OptionsReport.NONE)
          ? request
          : CertificateRequest.withReport(request, report);
    }
  }

  private void ask(Bridge bridge, boolean isEarly, InstantSource clock) throws IOException {
    Duration keyAge = Duration.between(state.keyTime(), clock.instant()).abs(); // a clock can jump
    Request request = new Request(isEarly && keyAge.compareTo(KEY_INTERVAL) < 0);
    Invitation next = offered;
    if (next != null) {
      try {
        byte[] answer = bridge.certify(next.identity(), request);
        accept(answer, originOf(next), next.withRelay(relay()), request.report, clock.instant());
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
    byte[] answer = bridge.certify(state.enrolment().identity(), request);
    accept(answer, state.origin(), state.enrolment(), request.report, clock.instant());
  }

  /// Takes the answer of the bridge, and saves it.
  ///
  /// @param old the invitation or enrolment certificate that was shown
  /// @param report the one in the request
  /// @throws IOException if it cannot be used or written; then nothing has changed
  private void accept(byte[] answer, String origin, Invitation old, String report, Instant now)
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
            ? old
            : new Invitation(
                old.relay(), old.bridgeCa(), next, keys.getPrivate(), Invitation.Kind.ONE_TIME);
    Instant keyTime =
        state.nextKeys() != null || state.certificate() == null ? now : state.keyTime();
    // After a request without a report, the bridge's record can still have the earlier one.
    boolean isReported =
        report.equals(OptionsReport.NONE)
            ? state.isReported()
            : report.equals(OptionsReport.of(issued.relay()));
    save(
        new MembershipState(
            origin,
            keys,
            keyTime,
            null,
            enrolment,
            issued.certificate(),
            issued.relay(),
            isReported));
  }
}
