package org.beaconrelay.identity;

import java.io.IOException;
import java.io.StringReader;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.identity.invitation.Login;
import org.beaconrelay.identity.invitation.OptionsReport;
import org.jspecify.annotations.Nullable;

/// The identity of a bridge: the bridge CA with its key, the invited brokers, and how they reach
/// the relay. Subclasses keep it somewhere. Several bridges and commands can use it at the same
/// time.
///
/// **Thread:** any; blocks.
public abstract class BridgeIdentity {
  /// How often a bridge has to call [#refresh].
  public static final Duration REFRESH_INTERVAL = Duration.ofSeconds(4);

  /// The longest time until a revocation takes effect: the [#REFRESH_INTERVAL], a second for the
  /// read, and a second until the bridge checks its tunnels.
  public static final Duration REVOCATION_TIME = Duration.ofSeconds(6);

  /// The name of the saved text with the [#relay] options.
  public static final String RELAY = "relay";

  /// The name of the saved text with the [#offered] services.
  public static final String SERVICES = "services";

  /// In that text, it marks a service that may be gone: see `OfferedServices`.
  static final String ASKED = "?";

  public static final String CA_NAME = "Beacon bridge CA";
  public static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /// The first line of the saved relay options, until a bridge has connected with them.
  private static final String UNTRIED = "# no bridge has connected yet\n";

  /// A suffix of the id in the certificate of a join invitation. With it, a bridge requires a token
  /// even if the record has lost its login.
  private static final String JOIN_MARK = "01";

  private static final Pattern MARKED_ID = Pattern.compile(ID.pattern() + JOIN_MARK);

  private static final String NO_REUSABLE =
      "there is no valid reusable invitation of this name: see beacon brokers";

  public final Timing clock;

  /// Subclasses pass each record that they read through it.
  protected final Revocations revocations = new Revocations();

  private final CertificateAuthority authority;
  private volatile long readNs;

  protected BridgeIdentity(KeyedCertificate ca, InstantSource clock) throws PkiException {
    if (!ca.key().getAlgorithm().equals("EC")) {
      throw new PkiException(
          "has a bridge CA without an EC key, so Beacon cannot issue certificates with it. Use an"
              + " empty identity, or give your own certificates with --ca, --cert and --key");
    }
    this.authority = new CertificateAuthority(ca, clock);
    this.clock = Timing.of(clock);
    this.readNs = this.clock.nanoTime();
  }

  // ---- what subclasses keep

  /// Reads a text that the bridges share. It costs no request to a store.
  ///
  /// @param name [#RELAY] or [#SERVICES]
  /// @return empty if no bridge has saved it
  public abstract String readText(String name) throws IOException;

  /// Changes such a text. It writes nothing if the text stays the same.
  ///
  /// @param change can be called several times, also with its own result
  protected abstract void changeText(String name, UnaryOperator<String> change) throws IOException;

  /// @return null if this identity has not invited it, or does not know it any more
  public abstract @Nullable InvitedBroker find(String id) throws IOException;

  /// All brokers that have been invited, sorted by name.
  public abstract List<InvitedBroker> all() throws IOException;

  /// Adds each broker in place of one of the same name, unless that is active.
  ///
  /// @param brokers with different names
  /// @param onAdded gets each as soon as it is saved, because a later one can fail
  public abstract void add(List<InvitedBroker> brokers, Consumer<InvitedBroker> onAdded)
      throws IOException;

  /// Changes what is known of a broker.
  ///
  /// @param change can be called several times, also with its own result
  /// @return the changed broker; null if it is unknown
  public abstract @Nullable InvitedBroker change(String id, UnaryOperator<InvitedBroker> change)
      throws IOException;

  /// Like [#change] for all brokers of these names, with few writes. Bridges learn of it as fast as
  /// of a revocation.
  protected abstract void changeNamed(Set<String> names, UnaryOperator<InvitedBroker> change)
      throws IOException;

  /// Like [#awaitRevocation], after [#changeServices].
  ///
  /// @return false if a bridge may still allow the earlier services
  public abstract boolean awaitChange(Duration atMost, Messages messages);

  /// See [InvitedBroker#seen].
  public abstract void recordSeen(String id, Instant minute) throws IOException;

  /// Locks a broker out permanently. A bridge that can read this identity ends its tunnels within
  /// [#REVOCATION_TIME].
  ///
  /// @return whether there is such a broker
  /// @throws IOException if that cannot be saved; the broker may still have access then
  public abstract boolean revoke(String name) throws IOException;

  /// Call it after [#revoke]. It waits for the bridges, and tells what they do.
  ///
  /// @param atMost how long to wait for bridges that confirm; zero to ask only once
  /// @return false if a bridge may still serve the broker
  public abstract boolean awaitRevocation(String name, Duration atMost, Messages messages);

  /// Registers this process as a bridge, from the next [#confirm] or [#refresh] on. In a store, it
  /// [#isTooOld] until a [#refresh] has succeeded.
  ///
  /// @param apply ends the access of brokers that are revoked by now; false if it is not done yet
  public abstract void register(String hostAndProcess, BooleanSupplier apply);

  /// Answers the commands that wait for this bridge, unless [#refresh] does that. A bridge calls it
  /// twice a second, so it must cost no request to a store.
  public void confirm() throws IOException {}

  /// Call it when this process serves no broker any more.
  public abstract void unregister() throws IOException;

  public boolean isInStore() {
    return false;
  }

  /// Prints a message if this process has upgraded the format of the list since the last call.
  ///
  /// @return whether it has
  public boolean tellOfUpgrade(Messages messages) {
    return false;
  }

  /// A counter that grows when a broker may have lost its access. A bridge polls it every second,
  /// so it must cost no request to a store, and no work for each broker.
  public abstract long withdrawals() throws IOException;

  /// Reads the list of brokers again, and writes back the revocations that it has lost.
  ///
  /// @return all brokers, in any order
  public abstract Collection<InvitedBroker> refresh() throws IOException;

  // ---- the age of the list

  /// @param begunNs when a read of the whole list began that has succeeded
  protected synchronized void onRead(long begunNs) {
    if (begunNs - readNs > 0) {
      readNs = begunNs;
    }
  }

  /// The time since the list was read. Later revocations may be missing here.
  public Duration age() {
    return Duration.ofNanos(clock.nanoTime() - readNs);
  }

  /// The [#age] at which the list [#isTooOld]; zero for no limit.
  public Duration maxAge() {
    return Duration.ZERO;
  }

  protected final boolean isOverMaxAge() {
    return maxAge().isPositive() && age().compareTo(maxAge()) > 0;
  }

  /// Whether no broker is served, because the list may lack revocations.
  public boolean isTooOld() {
    return false;
  }

  /// Whether the store has guaranteed that the last read found the latest list. If not, only a
  /// write can prove that.
  public boolean isVouchedFor() {
    return true;
  }

  /// Whether a failed [#refresh] means that others can still revoke brokers, unseen by this
  /// process.
  protected boolean isRefusal(IOException failure) {
    return false;
  }

  /// The revocations and changes that the list was found to have lost since the last call.
  public List<String> takeUndone() {
    return revocations.takeUndone();
  }

  // ---- the bridge

  /// The certificate of the bridge CA in PEM form, without its key.
  public String caPem() {
    return authority.own().certificatePem();
  }

  /// When the bridge CA expires.
  public Instant caEnd() {
    return authority.own().certificate().getNotAfter().toInstant();
  }

  public String infoHash() {
    return Sha256.of(authority.own().certificate());
  }

  /// Issues a certificate for a bridge, with a new key that exists only in memory.
  public EndpointIdentity newBridgeIdentity(Duration lifetime) {
    KeyedCertificate own = authority.issueBridge(lifetime);
    return new EndpointIdentity(authority.own().certificate(), own.chain(), own.key());
  }

  public CertificateAuthority authority() {
    return authority;
  }

  /// Saves how brokers reach the relay: see [Invitation#relay]. Writes nothing if that is known.
  ///
  /// @param settings with which a bridge has connected
  public void setRelay(Map<String, String> settings) throws IOException {
    changeText(RELAY, _ -> textOf(settings));
  }

  /// Saves untried settings, unless a bridge of this identity has ever connected. So brokers can be
  /// invited before the relay runs.
  public void proposeRelay(Map<String, String> settings) throws IOException {
    String text = UNTRIED + textOf(settings);
    changeText(RELAY, saved -> saved.isEmpty() || saved.startsWith(UNTRIED) ? text : saved);
  }

  private static String textOf(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> setting + "\n")
        .sorted()
        .collect(Collectors.joining());
  }

  /// How brokers reach the relay; empty if no bridge has started yet.
  public SequencedMap<String, String> relay() throws IOException {
    Properties settings = new Properties();
    settings.load(new StringReader(readText(RELAY)));
    SequencedMap<String, String> sorted = new TreeMap<>();
    settings.forEach((key, value) -> sorted.put((String) key, (String) value));
    return sorted;
  }

  /// The services that the bridges have recorded, in the form of [ServiceList#allowed]; empty if no
  /// bridge has recorded any.
  public SortedSet<String> offered() throws IOException {
    return ServiceList.wordsOf(readText(SERVICES).replace(ASKED, ""))
        .filter(ServiceList::isEntry)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  // ---- the brokers

  /// Invites one broker that needs no token: see [Terms].
  public Invitation invite(
      String name, @Nullable Set<String> services, boolean reusable, Duration valid)
      throws IOException, PkiException {
    List<Invitation> made = new ArrayList<>();
    invite(List.of(name), new Terms(services, reusable, null, valid), (_, one) -> made.add(one));
    return made.getFirst();
  }

  /// The terms of an invitation.
  ///
  /// @param services see [ServiceList#allowed]; null for those that are [#offered] now. If none
  ///   are, the broker [InvitedBroker#awaitsServices].
  /// @param reusable see [InvitedBroker#reusable]. An invitation with a login always is.
  /// @param login that the token of each broker has to pass; null if it needs no token
  /// @param valid how long the invitation can be used
  public record Terms(
      @Nullable Set<String> services, boolean reusable, @Nullable Login login, Duration valid) {
    public Terms {
      reusable |= login != null;
    }
  }

  /// Invites several brokers, with few writes. If a name is invalid or taken, it invites none,
  /// unless another process takes the name at the same time.
  ///
  /// @param onSaved gets each name with its invitation, in any order. These are valid even if the
  ///   call fails later.
  /// @throws PkiException if a name is invalid or taken, or if a login has no store to check it
  public void invite(List<String> names, Terms terms, BiConsumer<String, Invitation> onSaved)
      throws IOException, PkiException {
    if (terms.login() != null && !isInStore()) {
      throw new PkiException(
          "--login needs the identity in OpenBao or Vault: see beacon store import --help");
    }
    requireValid(names);
    SequencedMap<String, String> relay = relay();
    if (relay.isEmpty()) {
      throw new PkiException("no bridge has used this identity yet. Start the bridge first");
    }
    if (names.size() > 1) { // for one name, the write decides alone
      requireFree(Set.copyOf(names));
    }
    Map<String, Invitation> unsaved = new LinkedHashMap<>();
    List<InvitedBroker> brokers = new ArrayList<>();
    Set<String> services = terms.services() == null ? offered() : terms.services();
    boolean awaitsServices = terms.services() == null && services.isEmpty();
    for (String name : names) {
      Invitation invitation = newInvitation(InvitedBroker.newId(awaitsServices), terms, relay);
      X509Certificate certificate = invitation.certificate();
      Instant end = certificate.getNotAfter().toInstant();
      brokers.add(
          new InvitedBroker(
              idOf(certificate),
              name,
              ServiceList.of(services).words(),
              terms.reusable(),
              clock.instant(),
              end,
              "",
              null,
              null,
              null,
              terms.login(),
              OptionsReport.NONE,
              ""));
      unsaved.put(name, invitation);
    }
    add(
        brokers,
        broker ->
            onSaved.accept(broker.name(), Objects.requireNonNull(unsaved.remove(broker.name()))));
    if (!unsaved.isEmpty()) {
      throw taken(unsaved.keySet().iterator().next());
    }
  }

  private Invitation newInvitation(String id, Terms terms, SequencedMap<String, String> relay) {
    Invitation.Kind kind =
        terms.login() != null
            ? Invitation.Kind.JOIN
            : terms.reusable() ? Invitation.Kind.REUSABLE : Invitation.Kind.ONE_TIME;
    KeyPair keys = CertificateAuthority.newKeys();
    X509Certificate certificate =
        authority.issueEnrolment(
            terms.login() == null ? id : id + JOIN_MARK, keys.getPublic(), terms.valid());
    return new Invitation(
        relay, authority.own().certificate(), certificate, keys.getPrivate(), kind);
  }

  private static void requireValid(List<String> names) throws PkiException {
    Set<String> earlier = new HashSet<>();
    for (String name : names) {
      if (!NAME.matcher(name).matches()) {
        throw new PkiException(
            "a name has 1 to 64 letters, digits, dots, hyphens and underscores, and begins with a"
                + " letter or digit"
                + (names.size() == 1 ? "" : ". Check name number " + (earlier.size() + 1)));
      }
      if (!earlier.add(name)) {
        throw new PkiException("the name %s is given twice".formatted(name));
      }
    }
  }

  private void requireFree(Set<String> names) throws IOException, PkiException {
    for (InvitedBroker broker : all()) {
      if (names.contains(broker.name()) && broker.isActive(clock.instant())) {
        throw taken(broker.name());
      }
    }
  }

  private PkiException taken(String name) throws IOException {
    return new PkiException(
        (findReusable(name) == null
                ? "there is a broker %s already. To invite it again, revoke it first: beacon"
                    + " revoke %1$s"
                : "there is a reusable invitation %s already. To extend it: beacon invite %1$s"
                    + " --again --valid 365d. To replace it, revoke it first, which cuts off"
                    + " its brokers")
            .formatted(name));
  }

  /// Issues a reusable invitation again, with the present relay options. Earlier copies stay valid
  /// until their own end.
  ///
  /// @param valid how long this copy can be used; null to end with the copy that lasts longest
  public Invitation inviteAgain(String name, @Nullable Duration valid)
      throws IOException, PkiException {
    Instant now = clock.instant();
    InvitedBroker broker = findReusable(name);
    if (broker == null) {
      throw new PkiException(NO_REUSABLE);
    }
    if (valid == null && !broker.isActive(now)) {
      throw new PkiException("this invitation has ended. To extend it, add --valid");
    }
    Duration left = valid == null ? Duration.between(now, broker.invitedUntil()) : valid;
    Invitation invitation =
        newInvitation(
            broker.id(), new Terms(broker.services(), true, broker.login(), left), relay());
    if (valid != null) {
      extend(broker.id(), invitation.certificate().getNotAfter().toInstant());
    }
    return invitation;
  }

  private @Nullable InvitedBroker findReusable(String name) throws IOException {
    return all().stream()
        .filter(broker -> broker.name().equals(name) && broker.reusable())
        .filter(broker -> broker.denied() == null)
        .findAny()
        .orElse(null);
  }

  private void extend(String id, Instant end) throws IOException, PkiException {
    InvitedBroker extended =
        change(id, each -> end.isAfter(each.invitedUntil()) ? each.withInvitedUntil(end) : each);
    if (extended == null || extended.denied() != null) { // revoked meanwhile
      throw new PkiException(NO_REUSABLE);
    }
  }

  /// Replaces the services of brokers. Call [#awaitChange] next.
  ///
  /// @param allowed see [ServiceList#allowed]
  /// @return the changed brokers
  /// @throws PkiException if one is unknown or locked out. Then none is changed, unless that
  ///   happens to it at the same time.
  /// @throws IOException if it is not known which ones are changed
  public List<InvitedBroker> changeServices(List<String> names, Set<String> allowed)
      throws IOException, PkiException {
    requireNamed(names);
    long nowMs = clock.millis();
    changeNamed(
        Set.copyOf(names),
        broker ->
            broker.denied() == null
                ? broker.withServices(broker.serviceList().changedTo(allowed, nowMs))
                : broker);
    return requireNamed(names);
  }

  private List<InvitedBroker> requireNamed(List<String> names) throws IOException, PkiException {
    Set<String> wanted = Set.copyOf(names);
    List<InvitedBroker> named =
        all().stream()
            .filter(broker -> broker.denied() == null && wanted.contains(broker.name()))
            .toList();
    Set<String> found = named.stream().map(InvitedBroker::name).collect(Collectors.toSet());
    for (int i = 0; i < names.size(); i++) {
      if (!found.contains(names.get(i))) {
        throw new PkiException(
            "there is no such broker, or it is locked out. `beacon brokers` lists them"
                + (names.size() == 1 ? "" : ". Check name number " + (i + 1)));
      }
    }
    return named;
  }

  /// The id in a certificate that this identity has issued to a broker.
  public static String idOf(X509Certificate certificate) {
    String name = commonNameOf(certificate);
    return isToJoin(certificate) ? name.substring(0, name.length() - JOIN_MARK.length()) : name;
  }

  /// Whether it is the certificate of an invitation that needs a token.
  static boolean isToJoin(X509Certificate certificate) {
    return MARKED_ID.matcher(commonNameOf(certificate)).matches();
  }

  private static String commonNameOf(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
  }
}
