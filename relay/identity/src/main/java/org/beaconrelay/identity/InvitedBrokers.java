package org.beaconrelay.identity;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.beaconrelay.base.files.FileRights;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.threads.TokenBucket;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.identity.invitation.CertificateRequest;
import org.beaconrelay.identity.invitation.IssuedCertificates;
import org.beaconrelay.identity.invitation.OptionsReport;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.protocol.EnrolmentMark;
import org.jspecify.annotations.Nullable;

/// The access rules of a bridge that invites brokers. They admit brokers, and issue their
/// certificates.
///
/// An invitation belongs to the first key that uses it. After that, only the latest key can bring
/// in the next one. Any other key means that somebody has copied the invitation or the broker. The
/// bridge cannot know which key is the right one, so it locks out both.
///
/// With a `Login`, each certificate also needs a token. Its end is not recorded, so a broker's
/// connections end with its own certificate, whatever other brokers of the invitation do.
///
/// **Thread:** any; blocks.
public final class InvitedBrokers implements BrokerRules {
  /// How many new keys and options reports a broker can send without a pause. Each one is a write.
  static final int KEY_BURST = 10;

  /// See [#step].
  private static final int STEPS_PER_LIFETIME = 10;

  private static final Duration MAX_STEP = Duration.ofHours(1);

  private final BridgeIdentity identity;
  private final TokenChecks tokens;
  private final Duration lifetime;

  /// The minimum average time between two writes that one broker causes. A healthy one renews far
  /// less often.
  private final Duration step;

  private final Map<String, TokenBucket> newKeys = new ConcurrentHashMap<>();
  private final InstantSource clock;
  private final Consumer<String> log;
  private final Executor background;

  /// The last minute in which [InvitedBroker#seen] was written, or could not be.
  private final Map<String, Instant> seen = new ConcurrentHashMap<>();

  private final AtomicBoolean isReadOnly = new AtomicBoolean();

  /// @param lifetime of the certificates that it issues
  /// @param log gets a line for each
  public InvitedBrokers(
      BridgeIdentity identity,
      Logins logins,
      Duration lifetime,
      InstantSource clock,
      Consumer<String> log) {
    this(
        identity,
        logins,
        lifetime,
        clock,
        log,
        task -> Thread.ofVirtual().name("beacon-bridge-seen").start(task));
  }

  /// @param background writes when a broker was seen. A slow disk must not delay a revocation.
  InvitedBrokers(
      BridgeIdentity identity,
      Logins logins,
      Duration lifetime,
      InstantSource clock,
      Consumer<String> log,
      Executor background) {
    this.log = log;
    this.identity = identity;
    this.tokens = new TokenChecks(logins, clock);
    this.lifetime = lifetime;
    this.step = Collections.min(List.of(lifetime.dividedBy(STEPS_PER_LIFETIME), MAX_STEP));
    this.clock = clock;
    this.background = background;
  }

  @Override
  public boolean issuesCertificates() {
    return true;
  }

  // ---- access

  @Override
  public boolean servesNobody() {
    return identity.isTooOld();
  }

  @Override
  public long revision() throws IOException {
    return 2 * identity.withdrawals() + (identity.isTooOld() ? 1 : 0);
  }

  @Override
  public AdmittedBroker admit(X509Certificate certificate) throws IOException {
    InvitedBroker broker = requireAccess(certificate);
    return new AdmittedBroker(broker.name(), broker.serviceList().allowed());
  }

  private InvitedBroker requireAccess(X509Certificate certificate) throws IOException {
    InvitedBroker broker = identity.find(BridgeIdentity.idOf(certificate));
    if (broker == null) {
      throw new DeniedException("a broker", DenyReason.UNKNOWN);
    }
    DenyReason reason = broker.denied();
    if (reason == null && isExpired(broker, certificate)) {
      reason = DenyReason.EXPIRED;
    }
    if (reason == null && identity.isTooOld()) {
      reason = DenyReason.OLD_LIST;
    }
    if (reason != null) {
      throw DeniedException.of(broker.name(), reason);
    }
    if (identity.isInStore() && !broker.laterFields().isEmpty()) { // it could be a restriction
      throw new IOException(
          "the record of broker %s has a field of a later version. Upgrade Beacon"
              .formatted(broker.name()));
    }
    if (!EnrolmentMark.isOn(certificate) && broker.isSeenDue(clock.instant())) {
      recordSeen(broker.id());
    }
    return broker;
  }

  /// An open connection continues after its certificate if the broker has renewed that. A later end
  /// of the certificate counts too, because the list can come from a backup.
  private boolean isExpired(InvitedBroker broker, X509Certificate shown) {
    Instant now = clock.instant();
    Instant renewed = EnrolmentMark.isOn(shown) ? null : broker.certifiedUntil();
    return now.isAfter(shown.getNotAfter().toInstant())
        && (renewed == null || now.isAfter(renewed));
  }

  private void recordSeen(String id) {
    Instant minute = clock.instant().truncatedTo(ChronoUnit.MINUTES);
    if (minute.equals(seen.put(id, minute))) {
      return;
    }
    background.execute(
        () -> {
          try {
            identity.recordSeen(id, minute);
            if (isReadOnly.getAndSet(false)) {
              log.accept("the list of brokers can be written again");
            }
          } catch (IOException e) {
            if (!isReadOnly.getAndSet(true)) {
              log.accept(
                  unwritable(e).getMessage() + ". Until then, no broker gets a new certificate");
            }
          }
        });
  }

  private @Nullable InvitedBroker change(String id, UnaryOperator<InvitedBroker> change)
      throws IOException {
    try {
      return identity.change(id, change);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private static IOException unwritable(IOException e) {
    String reason =
        e instanceof AccessDeniedException denied ? FileRights.explain(denied) : e.getMessage();
    return new IOException("cannot write to the list of brokers: " + reason, e);
  }

  // ---- certificates

  @Override
  public Issued certify(X509Certificate shown, byte[] payload) throws IOException {
    InvitedBroker invited = requireAccess(shown);
    boolean needsToken = invited.login() != null || BridgeIdentity.isToJoin(shown);
    // Any other certificate gets none, so that a stolen one cannot outlive itself.
    CertificateRequest request =
        EnrolmentMark.isOn(shown) ? CertificateRequest.parse(payload) : null;
    if (request == null || !(needsToken || request.token().isEmpty())) {
      throw DeniedException.of(invited.name(), DenyReason.BAD_REQUEST);
    }
    SortedMap<String, String> login =
        needsToken ? tokens.check(invited, request.token()) : Collections.emptySortedMap();
    SequencedMap<String, String> relay;
    InvitedBroker broker;
    do { // the write can find newer options, and the record has to fit those in the answer
      relay = identity.relay();
      String report =
          invited.reusable()
              ? OptionsReport.NONE
              : OptionsReport.afterAnswer(request.optionsReport(), relay);
      broker = record(invited, shown, request.key(), report);
    } while (!relay.equals(identity.relay()));
    return issue(broker, shown, request.key(), relay, login);
  }

  /// @return the broker as the list has it now
  /// @throws IOException if it may not get a certificate for this key
  private InvitedBroker record(
      InvitedBroker invited, X509Certificate shown, PublicKey key, String report)
      throws IOException {
    String id = invited.id();
    TokenBucket allowance = newKeys.computeIfAbsent(id, _ -> new TokenBucket(KEY_BURST, step));
    boolean mayChange = allowance.delay(clock.instant()).isZero();
    AtomicBoolean hasChanged = new AtomicBoolean();
    InvitedBroker broker =
        change(
            id,
            before -> {
              InvitedBroker after = use(before, shown, key);
              boolean isSameKey = after.key().equals(before.key());
              boolean isSameReport = report.equals(before.optionsReport());
              if (after.denied() != null || (isSameKey && isSameReport)) {
                return after;
              }
              hasChanged.set(mayChange);
              if (mayChange) {
                return after.withOptionsReport(report);
              }
              // Over the limit, only clear an outdated report. That costs at most one more write
              // for each write that was allowed.
              return (isSameKey ? after : before)
                  .withOptionsReport(isSameReport ? report : OptionsReport.NONE);
            });
    if (hasChanged.get()) {
      allowance.take(clock.instant());
    }
    if (broker == null || broker.denied() != null) {
      throw DeniedException.of(
          invited.name(),
          broker == null || broker.denied() == null ? DenyReason.UNKNOWN : broker.denied());
    }
    if (!broker.reusable() && !broker.key().equals(hashOf(key))) {
      throw new IOException(
          "broker %s asks for new certificates too often, and has to wait. Check its clock, or revoke it"
              .formatted(invited.name()));
    }
    return broker;
  }

  /// Records the use before the certificate exists, so that a crash in between changes nothing.
  private InvitedBroker use(InvitedBroker broker, X509Certificate shown, PublicKey key) {
    if (broker.denied() != null) {
      return broker;
    }
    String hash = broker.reusable() ? "" : hashOf(key);
    if (!broker.reusable() && !mayUse(broker, shown, hash)) {
      return broker.withDenied(DenyReason.TWO_KEYS);
    }
    Instant shownEnd = shown.getNotAfter().toInstant();
    if (broker.reusable() && shownEnd.isAfter(broker.invitedUntil())) {
      return use(broker.withInvitedUntil(shownEnd), shown, key); // a restore has lost its extension
    }
    Instant wanted = wantedEnd(broker, shown);
    return broker.key().equals(hash) && isLateEnough(broker.certifiedUntil(), wanted)
        ? broker
        : broker.withCertificate(hash, wanted);
  }

  /// Each copy of a reusable invitation has its own end, and its certificates do not outlast it.
  private Instant wantedEnd(InvitedBroker broker, X509Certificate shown) {
    Instant end = clock.instant().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
    return broker.reusable() ? earlier(end, shown.getNotAfter().toInstant()) : end;
  }

  /// Whether the recorded end is late enough. Then a repeated request, or a further pod, needs no
  /// write.
  private boolean isLateEnough(@Nullable Instant recorded, Instant wanted) {
    return recorded != null
        && !recorded.isBefore(earlier(wanted, clock.instant().plus(lifetime).minus(step)));
  }

  private static boolean mayUse(InvitedBroker broker, X509Certificate shown, String key) {
    return broker.key().isEmpty()
        || broker.key().equals(key) // the answer was lost, or the broker never changes its key
        || broker.key().equals(hashOf(shown.getPublicKey()))
        || isUnknown(shown, broker);
  }

  /// Whether the certificate is newer than the list, which then comes from a backup.
  private static boolean isUnknown(X509Certificate enrolment, InvitedBroker broker) {
    Instant end = enrolment.getNotAfter().toInstant();
    boolean isInvitation = end.equals(broker.invitedUntil()); // older than all others
    Instant latest = broker.certifiedUntil();
    return !isInvitation && latest != null && end.minus(InvitedBroker.MAX_ABSENCE).isAfter(latest);
  }

  private static String hashOf(PublicKey key) {
    return Sha256.hex(key.getEncoded());
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  private Issued issue(
      InvitedBroker broker,
      X509Certificate shown,
      PublicKey key,
      SequencedMap<String, String> relay,
      SortedMap<String, String> login)
      throws IOException {
    CertificateAuthority authority = identity.authority();
    Instant wanted = wantedEnd(broker, shown);
    Instant until = earlier(Objects.requireNonNullElse(broker.certifiedUntil(), wanted), wanted);
    Duration valid = Duration.between(clock.instant(), until);
    X509Certificate certificate = authority.issueBroker(broker.id(), key, valid);
    X509Certificate enrolment =
        broker.reusable()
            ? null
            : authority.issueEnrolment(broker.id(), key, valid.plus(InvitedBroker.MAX_ABSENCE));
    log.accept("broker %s has a certificate until %s".formatted(broker.name(), until));
    byte[] answer = new IssuedCertificates(relay, certificate, enrolment).toBytes();
    return new Issued(answer, certificate, login);
  }
}
