package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.beaconrelay.app.options.InvitationText;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.supervisor.Hangup;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.TokenBucket;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.machines.Backoff;
import org.jspecify.annotations.Nullable;

/// The background tasks of a [KeptIdentity]. They renew its certificate at half of its life. They
/// move a broker to the relay options that came with a certificate, as soon as they work, and to a
/// reusable invitation that has replaced the one in its file.
///
/// A broker also renews *early*: on SIGHUP, and to tell its bridge that it uses other relay
/// options.
///
/// **Thread:** any. **Owns:** a virtual thread for each of these tasks.
final class IdentityKeeper implements FileWatch.Reader {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  /// The longest pause once a renewal is urgent. It is short, because callers wait without a
  /// certificate.
  private static final Duration LONGEST_FIRST_PAUSE = Duration.ofSeconds(10);

  private static final Duration SIGNAL_INTERVAL = Duration.ofMillis(50);
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(5);

  /// Spreads the renewals of brokers that started together.
  private static final double JITTER = 0.1;

  /// Early renewals without a pause: two reloads, each with the report of a move.
  static final int EARLY_BURST = 4;

  static final Duration EARLY_INTERVAL = Duration.ofSeconds(10);

  /// Well within the minute that the script behind `systemctl reload` waits.
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(20);

  private static final String RENEWAL_FAILED =
      "the broker has got no new certificate. It keeps the one that it has, and tries again. The"
          + " log says why";
  private static final String OPTIONS_UNSAVED =
      "the broker cannot save its new relay options to --identity. The log says why";
  private static final String RENEWAL_UNFINISHED =
      "the broker still waits for a new certificate, or for new relay options to work. It goes on"
          + " trying. See its log, and `beacon brokers`";

  private final KeptIdentity identity;
  private final EndpointObserver observer;
  private final ConfigInUse config;

  private final List<Thread> threads = new ArrayList<>();

  /// Taken before the monitor by a renewal, which can search a bridge for a long time.
  private final Lock renewing = new ReentrantLock();

  /// Ends the wait for the next renewal.
  private final Semaphore wakeUp = new Semaphore(0);

  private final TokenBucket earlyRenewals = new TokenBucket(EARLY_BURST, EARLY_INTERVAL);

  private volatile boolean isStopped;
  private volatile String problem = "";

  /// Whether the endpoint does not use the latest certificate or relay options yet.
  private boolean isUnused;

  /// Stays set until a renewal succeeds.
  private boolean isEarlyDue;

  /// Gets the result of the renewal that SIGHUP has asked for; null if it has one.
  private @Nullable CompletableFuture<String> reload;

  private IdentityKeeper(ConfigInUse config, KeptIdentity identity, EndpointObserver observer) {
    this.config = config;
    this.identity = identity;
    this.observer = observer;
    threads.add(Thread.ofVirtual().name("beacon-identity").unstarted(Failures.retrying(this::run)));
    if (identity instanceof EnrolledBroker broker) {
      broker.membership().setRelayInEffect(config.get().relays().passedOn());
      isEarlyDue = broker.membership().isReportWrong();
      threads.add(
          Thread.ofVirtual()
              .name("beacon-next-relay")
              .unstarted(Failures.retrying(() -> follow(broker))));
    }
  }

  /// Starts to renew the certificate.
  static IdentityKeeper start(
      CheckedEndpoint config, KeptIdentity identity, EndpointObserver observer) {
    return start(new ConfigInUse(config), identity, observer);
  }

  /// The same for a process whose relays a reload can change.
  static IdentityKeeper start(
      ConfigInUse config, KeptIdentity identity, EndpointObserver observer) {
    IdentityKeeper keeper = new IdentityKeeper(config, identity, observer);
    keeper.threads.forEach(Thread::start);
    return keeper;
  }

  KeptIdentity identity() {
    return identity;
  }

  IdentityStatus status() {
    return identity.status().withRenewalProblem(problem);
  }

  /// Watches the file of `--relay-ca`, and the files of a reusable invitation or of a broker's
  /// identity.
  List<FileWatch> watches(Terminal terminal) {
    Path relayCa = config.get().config().relayCa();
    FileWatch trust =
        new FileWatch(
            relayCa == null ? List.of() : List.of(relayCa),
            betweenRenewals(this),
            problem -> terminal.warn("the old certificates stay in use: " + problem));
    if (identity instanceof EnrolledBroker broker && broker.membership().reportsRelay()) {
      return List.of(
          trust,
          new FileWatch(
              broker.membership().files(),
              betweenRenewals(() -> followDirectory(broker)),
              problem -> terminal.warn("the old relay options stay in use: " + problem)));
    }
    String invite = config.get().identity().invitation();
    Path file = invite == null ? null : InvitationText.fileOf(invite);
    if (!(identity instanceof EnrolledBroker broker)
        || file == null
        || !Files.isRegularFile(file)) {
      return List.of(trust);
    }
    return List.of(
        trust,
        new FileWatch(
            List.of(file),
            betweenRenewals(() -> readInvitation(broker, file)),
            problem -> terminal.warn("the old invitation stays in use: --invite: " + problem)));
  }

  private FileWatch.Reader betweenRenewals(FileWatch.Reader reader) {
    return () -> {
      if (lockUnlessSignalled()) { // else the signal reads all files again
        try {
          reader.read();
        } finally {
          renewing.unlock();
        }
      }
    };
  }

  /// Waits for the end of a renewal. SIGHUP ends the wait, because this thread has to apply it, and
  /// it can mend the relay at which the renewal searches in vain.
  private boolean lockUnlessSignalled() {
    while (!renewing.tryLock()) {
      if (Hangup.isPending() || !Waits.sleep(SIGNAL_INTERVAL)) {
        return false;
      }
    }
    return true;
  }

  private synchronized void followDirectory(EnrolledBroker broker) throws BadValueException {
    isUnused |= broker.membership().followDirectory();
    if (isUnused) {
      notifyAll();
      read();
      if (broker.membership().isReportWrong()) {
        renewEarly();
      }
    }
  }

  private synchronized void readInvitation(EnrolledBroker broker, Path file)
      throws BadValueException {
    try {
      if (!isStopped
          && broker
              .membership()
              .offer(Invitation.parse(InvitationText.read(file)), Instant.now())) {
        observer.onChange(false, "--invite has a new invitation, which this broker tries now");
        wakeUp.release();
        notifyAll();
      }
    } catch (PkiException e) {
      throw new BadValueException(e.problem());
    } catch (IOException e) {
      throw new BadValueException("cannot write to --identity: " + IoProblems.text(e));
    }
  }

  /// Makes a broker renew its certificate, and waits until it uses the relay options that come with
  /// it, and has told its bridge.
  ///
  /// @return the work that is still undone, and continues in the background; empty on success
  String renewNow() throws InterruptedException {
    if (isStopped || !(identity instanceof EnrolledBroker) || !lockUnlessSignalled()) {
      return "";
    }
    CompletableFuture<String> result;
    try {
      result = requestRenewal();
    } finally {
      renewing.unlock();
    }
    // The next signal must not wait, because it can withdraw access. Its answer replaces this one.
    Waits.until(() -> result.isDone() || Hangup.isPending(), RELOAD_TIMEOUT);
    return result.getNow(Hangup.isPending() ? "" : RENEWAL_UNFINISHED);
  }

  /// Asks for a new renewal. One that is under way does not count: it can bring outdated options.
  synchronized CompletableFuture<String> requestRenewal() {
    if (reload == null || !isEarlyDue) { // else signals could put it off for ever
      renewEarly();
    }
    if (reload == null) {
      reload = new CompletableFuture<>();
    }
    return reload;
  }

  private synchronized void renewEarly() {
    isEarlyDue = true;
    wakeUp.release();
  }

  private synchronized void answerReload(String result) {
    if (reload != null) {
      reload.complete(result);
      reload = null;
    }
  }

  private synchronized void answerReloadIfDone() {
    if (!isEarlyDue && !identity.hasNextRelay()) {
      answerReload("");
    }
  }

  /// Stops renewing the certificate, because another process does that now.
  void stop() {
    isStopped = true;
    threads.forEach(Thread::interrupt);
  }

  private void run() {
    Backoff backoff = new Backoff(new SplittableRandom(), FIRST_PAUSE, LONGEST_PAUSE);
    try {
      while (true) {
        if (sleep(untilRenewal())) {
          continue;
        }
        while (sleep(jitter())) {
          // A signal to a whole fleet must not end all these waits at once.
        }
        try {
          renewInTurn();
          problem = "";
          backoff.afterSuccess();
          answerReloadIfDone();
        } catch (IOException | BadValueException | RuntimeException e) {
          Instant now = Instant.now();
          problem =
              (identity.hasExpired(now) ? "the certificate has expired, so callers fail: " : "")
                  + "cannot get a new certificate: "
                  + textOf(e);
          observer.onProblem(problem);
          answerReload(RENEWAL_FAILED);
          sleep(limit(backoff.afterFailure(), now, identity.urgentTime()));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Shortens the pause after a failure, so that it ends soon after [KeptIdentity#urgentTime].
  static Duration limit(Duration pause, Instant now, Instant urgent) {
    Duration untilUrgent = Duration.ofSeconds(urgent.getEpochSecond() - now.getEpochSecond());
    Duration longest = Collections.max(List.of(untilUrgent, LONGEST_FIRST_PAUSE));
    return Collections.min(List.of(pause, longest, LONGEST_PAUSE));
  }

  /// @return whether it was woken up
  private boolean sleep(Duration time) throws InterruptedException {
    return wakeUp.tryAcquire(time.toMillis(), TimeUnit.MILLISECONDS) && wakeUp.drainPermits() >= 0;
  }

  private synchronized Duration untilRenewal() {
    Instant due = isUnused ? Instant.MIN : identity.renewalTime();
    Instant now = Instant.now();
    if (isEarlyDue && !isUnused) {
      return earlyRenewals.delay(now);
    }
    if (!due.isAfter(now)) {
      return Duration.ZERO;
    }
    double factor = 1 - JITTER * ThreadLocalRandom.current().nextDouble();
    return Duration.ofMillis((long) (Duration.between(now, due).toMillis() * factor));
  }

  /// A random wait before each try, so that the brokers of a fleet do not all renew at once. It is
  /// chosen late, because a broker that has just started does not know the spread yet.
  private synchronized Duration jitter() {
    long spreadMs = isUnused ? 0 : identity.renewalSpread().toMillis();
    return Duration.ofMillis(ThreadLocalRandom.current().nextLong(spreadMs + 1));
  }

  private void renewInTurn() throws IOException, BadValueException {
    renewing.lock();
    try {
      renew();
    } finally {
      renewing.unlock();
    }
  }

  private synchronized void renew() throws IOException, BadValueException {
    if (!isUnused) {
      Map<String, String> relay = identity.relay();
      try {
        if (isEarlyDue) {
          earlyRenewals.take(Instant.now());
        }
        identity.renew(config.get(), isEarlyDue);
        isEarlyDue = false;
        isUnused = true;
      } finally {
        // Even a failed renewal loads the options that another broker has saved in the directory.
        isUnused |= !relay.equals(identity.relay());
        notifyAll();
      }
    }
    read();
  }

  private void follow(EnrolledBroker broker) {
    try {
      while (true) {
        try {
          moveToNextRelay(broker);
        } catch (IOException | BadValueException | RuntimeException e) {
          observer.onProblem(
              "the new relay options from the bridge do not work, so the old ones stay in use: "
                  + textOf(e));
          Thread.sleep(PROBE_PAUSE);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for new relay options, and uses them if they lead to a bridge.
  private synchronized void moveToNextRelay(EnrolledBroker broker)
      throws IOException, BadValueException, InterruptedException {
    Map<String, String> next = broker.membership().nextRelay();
    while (next == null) {
      wait();
      next = broker.membership().nextRelay();
    }
    broker.probe(configWith(config.get(), next));
    try {
      broker.membership().useNextRelay();
      if (broker.membership().reportsRelay()) {
        renewEarly();
      }
    } catch (IOException e) {
      answerReload(OPTIONS_UNSAVED);
      observer.onProblem("cannot save the new relay options to --identity: " + IoProblems.text(e));
    }
    read();
    observer.onChange(
        false, "the new relay options work, and are in use: " + config.get().relays().text());
    answerReloadIfDone();
  }

  private static String textOf(Exception e) {
    return e instanceof UncheckedIOException problem
        ? IoProblems.text(problem)
        : Objects.requireNonNullElse(e.getMessage(), e.toString());
  }

  private CheckedEndpoint configWith(CheckedEndpoint inUse, Map<String, String> relay)
      throws BadValueException {
    return inUse.readAgain(
        relay,
        warning -> {
          if (!inUse.warnings().contains(warning)) {
            observer.onProblem(warning);
          }
        });
  }

  /// Reads the relay options from the bridge and the file of `--relay-ca` again, and uses the
  /// changes.
  @Override
  public synchronized void read() throws BadValueException {
    config.update(this::use);
    isUnused = false;
  }

  private CheckedEndpoint use(CheckedEndpoint inUse) throws BadValueException {
    CheckedEndpoint next = configWith(inUse, identity.relay());
    try {
      identity.use(next);
    } catch (IOException | IllegalArgumentException e) {
      throw new BadValueException(Objects.requireNonNullElse(e.getMessage(), "it cannot be used"));
    }
    return next;
  }
}
