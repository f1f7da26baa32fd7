package org.beaconrelay.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.identity.IdentityStatus.InvitationEnd;
import org.beaconrelay.machines.Backoff;
import org.jspecify.annotations.Nullable;

/// The thread that refreshes a bridge's list of brokers. It logs when that fails, and when it works
/// again.
///
/// **Thread:** any. **Owns:** a thread, until the process ends.
public final class BrokerListWatch {
  /// The first pause after a failure. It is short, because most failures are brief, as when an
  /// agent replaces a token. It doubles up to the usual interval.
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);

  /// After a store has refused this process for so long, the refusal counts as deliberate.
  private static final Duration MAX_REFUSED_TIME = Duration.ofSeconds(10);

  private static final Duration MAX_LEAVE_TIME = Duration.ofSeconds(1);

  /// Waiting for the bridge's checks must not delay the next read.
  private static final Duration MAX_APPLY_TIME = Duration.ofSeconds(2);

  private static final Duration CONFIRM_INTERVAL = Duration.ofMillis(500);

  /// If so many reads in a row need a write as their proof, the cause is not a failover.
  private static final int LASTING_WRITES = 2;

  private final BridgeIdentity identity;
  private final Object place;
  private final Messages messages;
  private final OutageLog log;
  private final OutageLog confirmLog;
  private volatile List<InvitationEnd> invitations = List.of();
  private volatile String problem = "";

  /// The age of the list when the store began to refuse this process; negative if it does not.
  private volatile Duration ageAtRefusal = Duration.ofNanos(-1);

  private interface Upkeep {
    void run(List<InvitedBroker> latest) throws IOException;
  }

  private volatile Upkeep upkeep = _ -> {};
  private List<String> undone = List.of();
  private int provenByWrites;

  /// The list from which [#invitations] was computed.
  private List<InvitedBroker> brokers = List.of();

  private Instant firstEnd = Instant.MAX;

  /// @param place the name of the identity in messages
  public BrokerListWatch(BridgeIdentity identity, Object place, Messages messages) {
    this.identity = identity;
    this.place = place;
    this.messages = messages;
    this.log = new OutageLog(place, messages);
    this.confirmLog = new OutageLog(place, messages);
  }

  /// Keeps the services of this bridge in the identity from now on.
  public void keepUp(Bridge bridge, OfferedServices offered) {
    upkeep =
        latest -> {
          if (!bridge.isStopping()) { // its successor can have other services
            offered.keepUp(latest);
          }
        };
  }

  public void start(Bridge bridge) {
    identity.register(
        hostName() + "/" + ProcessHandle.current().pid(), () -> bridge.applyRules(MAX_APPLY_TIME));
    confirm(); // before any broker is served
    if (identity.isTooOld()) { // or the bridge would begin without its relays
      refresh();
    }
    // A virtual thread would queue behind all handshakes after each answer of the store.
    Thread.ofPlatform().daemon().name("beacon-broker-list").start(Failures.retrying(this::run));
  }

  /// The name of this host. It asks the kernel, because the JDK would ask DNS.
  public static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException _) { // a unit can hide it
      return System.getenv().getOrDefault("HOSTNAME", "unknown-host");
    }
  }

  /// Tells the identity that `beacon revoke` need not wait for this process any more.
  public void onStop() throws InterruptedException {
    Thread.ofVirtual().name("beacon-leave").start(this::leave).join(MAX_LEAVE_TIME);
  }

  private void leave() {
    try {
      identity.unregister();
    } catch (IOException e) {
      messages.warn(
          "%s: %s. `beacon revoke` will name this process, although it has stopped"
              .formatted(place, IoProblems.text(e)));
    }
  }

  public IdentityStatus status() {
    Duration age = identity.age();
    boolean isTooOld = identity.isTooOld();
    String why = problem;
    String cause = identity.isOverMaxAge() ? " (--store-max-age)" : "";
    String text =
        age.compareTo(BridgeIdentity.REVOCATION_TIME) <= 0
            ? ""
            : "the list of brokers is %d s old, so %s: %s%s"
                .formatted(
                    age.toSeconds(),
                    isTooOld
                        ? "no broker is served" + cause
                        : "revoked brokers may still be served",
                    why.isEmpty() ? "reading it takes too long" : why,
                    isTooOld ? "" : noticeOfEnd(age));
    return new IdentityStatus(
        new IdentityStatus.BrokerList(age, identity.maxAge(), text, isTooOld),
        invitations,
        identity.caEnd());
  }

  private String noticeOfEnd(Duration age) {
    Duration maxAge = identity.maxAge();
    return maxAge.isZero()
        ? ""
        : ". In %d s, this bridge stops serving all brokers (--store-max-age)"
            .formatted(maxAge.minus(age).toSeconds());
  }

  /// Whether the store works, but no longer for this process. Then others can revoke brokers, and
  /// this one does not learn of it.
  public boolean isRefused() {
    Duration then = ageAtRefusal;
    return !then.isNegative() && identity.age().minus(then).compareTo(MAX_REFUSED_TIME) > 0;
  }

  private void run() {
    Backoff backoff = new Backoff(FIRST_PAUSE, BridgeIdentity.REFRESH_INTERVAL);
    Duration pause;
    long begunNs;
    do {
      begunNs = System.nanoTime();
      if (refresh()) {
        backoff.afterSuccess();
        pause = BridgeIdentity.REFRESH_INTERVAL;
      } else {
        pause = backoff.afterFailure();
      }
    } while (confirmUntil(begunNs + pause.toNanos()));
  }

  /// @return false if the thread is interrupted
  private boolean confirmUntil(long endNs) {
    do {
      confirm();
      long pauseNs = Math.min(endNs - System.nanoTime(), CONFIRM_INTERVAL.toNanos());
      if (!Waits.sleep(Duration.ofNanos(pauseNs))) {
        return false;
      }
    } while (endNs - System.nanoTime() > 0);
    return true;
  }

  private void confirm() {
    try {
      identity.confirm();
      confirmLog.onSuccess();
    } catch (IOException e) {
      confirmLog.onFailure(
          "cannot register this bridge: %s. It applies revocations, but `beacon revoke` may not wait for it"
              .formatted(IoProblems.text(e)));
    }
  }

  /// @return whether the list was read, even if a write has failed
  private boolean refresh() {
    long begunNs = System.nanoTime();
    Exception failure = null;
    try {
      List<InvitedBroker> latest = List.copyOf(identity.refresh());
      use(latest, Instant.now());
      upkeep.run(latest);
    } catch (IOException e) {
      failure = e;
    } catch (UncheckedIOException e) {
      failure = e.getCause();
    } catch (RuntimeException e) { // the status has to say that no revocation arrives
      failure = e;
    }
    boolean isRead = identity.age().toNanos() <= System.nanoTime() - begunNs;
    boolean isRefusal = !isRead && failure instanceof IOException e && identity.isRefusal(e);
    if (!isRefusal) {
      ageAtRefusal = Duration.ofNanos(-1);
    } else if (ageAtRefusal.isNegative()) {
      ageAtRefusal = identity.age();
    }
    identity.tellOfUpgrade(messages);
    warnOfUndone();
    tellOfWrites(isRead);
    report(failure, isRead);
    return isRead;
  }

  /// Updates [#invitations]. While nothing changes, the list is the same object, so this is cheap.
  void use(List<InvitedBroker> latest, Instant now) {
    if (!latest.equals(brokers) || !now.isBefore(firstEnd)) {
      brokers = latest;
      invitations = invitationsOf(latest, now);
      firstEnd =
          invitations.stream().map(InvitationEnd::end).min(Instant::compareTo).orElse(Instant.MAX);
    }
  }

  private void report(@Nullable Exception failure, boolean isRead) {
    if (failure == null) {
      problem = "";
      log.onSuccess();
      return;
    }
    String why =
        failure instanceof IOException e ? IoProblems.text(e) : failure.getClass().getName();
    problem = why;
    if (isRead) {
      log.onFailure("cannot write to the list of brokers: " + why);
    } else if (identity.isInStore()) {
      log.onFailure(
          why + ". This bridge learns of no revocation, and issues no certificates. " + effect());
    } else {
      log.onFailure(why);
    }
  }

  /// The effect of an unreadable store on the brokers.
  private String effect() {
    if (identity.isOverMaxAge()) {
      return "Its list is older than --store-max-age, so it serves no broker";
    }
    return identity.isTooOld()
        ? "It serves no broker"
        : "It goes on with the list of brokers that it has read last"
            + (identity.maxAge().isPositive() ? ", until that is older than --store-max-age" : "");
  }

  /// Reports once that each read needs a write, because these writes fill the store's audit log.
  private void tellOfWrites(boolean isRead) {
    if (isRead && provenByWrites < LASTING_WRITES) {
      provenByWrites = identity.isVouchedFor() ? 0 : provenByWrites + 1;
      if (provenByWrites == LASTING_WRITES) {
        messages.inform(
            "%s: no node of the store says in sys/health that it is active, on a connection that stays open. So this bridge tests its copy of the list with a write every %d s. See \"Standbys\" in the manual's page on the store"
                .formatted(place, BridgeIdentity.REFRESH_INTERVAL.toSeconds()));
      }
    }
  }

  private void warnOfUndone() {
    List<String> losses = identity.takeUndone();
    for (String loss : losses) {
      if (!undone.contains(loss)) {
        messages.warn(
            "%s: the list has lost %s, as after a restore. This bridge keeps it, and writes it back"
                .formatted(place, loss));
      }
    }
    undone = losses;
  }

  /// The reusable invitations that a broker has used, one for each name. A restored directory can
  /// have a name twice.
  static List<InvitationEnd> invitationsOf(Collection<InvitedBroker> brokers, Instant now) {
    return brokers.stream()
        .filter(broker -> broker.reusable() && broker.isActive(now))
        .filter(broker -> broker.certifiedUntil() != null || broker.seen() != null)
        .collect(
            Collectors.toMap(
                InvitedBroker::name, BrokerListWatch::endOf, (one, _) -> one, TreeMap::new))
        .values()
        .stream()
        .sorted(Comparator.comparing(InvitationEnd::nearFrom))
        .toList();
  }

  private static InvitationEnd endOf(InvitedBroker broker) {
    Instant end = broker.invitedUntil();
    return new InvitationEnd(
        broker.name(),
        end,
        broker.invited() == null ? InvitationEnd.LONG : Duration.between(broker.invited(), end));
  }
}
