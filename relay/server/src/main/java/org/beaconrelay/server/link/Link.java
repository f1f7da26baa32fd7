package org.beaconrelay.server.link;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LimitedLink;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.linux.TcpInfo;
import org.beaconrelay.server.proof.VerifiedCertificates;
import org.beaconrelay.server.teams.Team;
import org.beaconrelay.server.teams.Teams;
import org.beaconrelay.server.time.Deadline;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;

/// One endpoint's TCP connection to the relay, from accept to close. Its [Phase] holds its current
/// state.
///
/// **Thread:** confined to one shard at a time: one for its handshake, then the one that matches
/// links of its info_hash, then the shards on which its pair runs. **Owns:** its socket.
public final class Link extends LimitedLink implements ReadyListener {
  /// The events that are always reported, whatever the link waits for.
  private static final int ALWAYS = Readiness.END_OF_STREAM | Readiness.EDGE_TRIGGERED;

  private final int fd;
  private final long openedMs = System.currentTimeMillis();
  private LinkTools tools;
  private PackedAddress source;
  private @Nullable PackedAddress proxiedDestination;
  private long phaseStartNs = System.nanoTime();
  private @Nullable Phase phase;

  /// READABLE and WRITABLE fit into a byte, which makes a link 8 bytes smaller.
  private byte watchedFor = Readiness.READABLE;

  private @Nullable Watch watch;
  private @Nullable Deadline deadline;
  private VerifiedCertificates.@Nullable Entry certificates;

  /// Set while it waits or is paired, if its info_hash has fields in the list.
  private @Nullable Team team;

  // The neighbours in the shard's LinkList.
  @Nullable Link previous;
  @Nullable Link next;

  /// See [LinkList#beginTally].
  boolean tallyMark;

  /// See [Surveys].
  int surveyMarks;

  private Link(LinkTools tools, int fd, PackedAddress source) {
    this.tools = tools;
    this.fd = fd;
    this.source = source;
  }

  /// Takes over an accepted connection.
  ///
  /// @param withinLimit whether the relay has room for it; if not, the link is rejected
  public static void accept(
      LinkTools tools, OpeningTools openings, int fd, PackedAddress source, boolean withinLimit) {
    Link link = new Link(tools, fd, source);
    link.surveyMarks = tools.surveys().marksOfNewLink();
    tools.links().add(link);
    try {
      // Before Linux 5.14 this fails, and the buffer keeps its usual size.
      int _ = link.syscalls().fixReceiveBuffer(fd, Waiting.EARLY_KERNEL_BYTES);
      Opening opening = new Opening(link, openings, withinLimit);
      link.setPhase(opening);
      opening.start();
    } catch (RuntimeException | AssertionError e) {
      link.onBug(e);
    }
  }

  // ---- phases

  /// Ends the current phase and begins the next one.
  void enter(Phase following) {
    Phase current = phase;
    if (current == null || !current.mayBecome(following)) {
      throw new IllegalStateException(
          "%s cannot follow %s".formatted(nameOf(following), nameOf(current)));
    }
    beforeChange();
    unschedule();
    current.end();
    setPhase(following);
    phaseStartNs = System.nanoTime();
  }

  private void setPhase(@Nullable Phase following) {
    tools.links().onPhase(phase, following);
    if (team != null && following instanceof Paired paired) {
      team.onPaired(paired.role());
    } else {
      countFor(null);
    }
    phase = following;
  }

  private static String nameOf(@Nullable Phase phase) {
    return phase == null ? "close" : phase.getClass().getSimpleName();
  }

  /// Null if the link is closed.
  @Nullable Phase phase() {
    return phase;
  }

  /// When the current phase began, by [System#nanoTime].
  public long phaseStartNs() {
    return phaseStartNs;
  }

  /// The time since the link was accepted, by the wall clock.
  public long ageNs() {
    return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - openedMs);
  }

  /// Call it before anything changes that a [LinkTally] counts.
  void beforeChange() {
    tools.links().count(this);
  }

  /// Stops watching the socket, so that another shard can take the link over. It must have no
  /// deadline.
  public void leave() {
    assert deadline == null;
    beforeChange();
    stopWatching();
    tools.links().remove(this);
  }

  /// Takes the link over from another shard.
  public void join(LinkTools owner) {
    tools = owner;
    owner.links().add(this);
    owner.surveys().onMoved(this);
  }

  // ---- its team

  /// Counts a link that waits for its team, unless that has no room for it.
  ///
  /// @param next null if its info_hash has no fields
  public boolean tryCountFor(@Nullable Team next, Role role) {
    if (next == null || team != null) {
      countFor(next);
      return true;
    }
    team = next.admit(role) ? next : null;
    return team != null;
  }

  /// Counts the link for a team, even beyond its limit, and no longer for an earlier one.
  public void countFor(@Nullable Team next) {
    if (next == team) {
      return;
    }
    Role waitingAs = phase instanceof Waiting waiting ? waiting.role() : null;
    if (team != null) {
      team.addLinks(waitingAs, -1);
    }
    if (next != null) {
      next.addLinks(waitingAs, 1);
    }
    team = next;
  }

  /// Applies the teams and byte rates of now to the link and its pair.
  public void useTeam(Teams teams) {
    if (phase instanceof Waiting waiting) {
      countFor(teams.listed(waiting.infoHash()));
    } else if (phase instanceof Paired paired && paired.pair().isCountedBy(paired)) {
      paired.pair().useTeam();
    }
  }

  // ---- ending

  /// Sends a REJECTED frame, and closes the link when the endpoint has closed it, or after a
  /// second.
  public void reject(RejectReason reason) {
    if (send(new Frame.Rejected(reason))) {
      awaitEnd(CloseReason.of(reason));
    } else {
      close(CloseReason.of(reason));
    }
  }

  /// Half-closes the link and gives the endpoint a second to close it: a reset could destroy the
  /// last frame (docs/protocol.md, section 4).
  void awaitEnd(CloseReason reason) {
    Rejection rejection = new Rejection(this, tools.io(), reason, phase);
    enter(rejection);
    rejection.start();
  }

  /// Ends the link with a reset.
  public void reset(CloseReason reason) {
    syscalls().lingerZero(fd);
    close(reason);
  }

  /// Closes the link. Bytes that were sent before are still delivered, followed by a FIN.
  public void close(CloseReason reason) {
    Phase last = phase;
    if (last == null) {
      throw new IllegalStateException("the link is closed already");
    }
    beforeChange();
    LinkObserver observer = tools.observer();
    LinkRecord record =
        observer == null ? null : toRecord(last, System.currentTimeMillis(), reason);
    unschedule();
    last.end();
    setPhase(null);
    if (watch != null) {
      watch.close();
    } else {
      syscalls().close(fd);
    }
    if (certificates != null) {
      certificates.leave();
    }
    tools.links().remove(this);
    tools.owner().onClosed(this, reason);
    if (observer != null && record != null) {
      observer.onClosed(record);
    }
  }

  /// If the link is paired, ends the direction from broker to bridge.
  public void endToBridge() {
    if (phase instanceof Paired paired) {
      paired.pair().endToBridge();
    }
  }

  /// Rejects the link if a counterpart could find it, because the relay drains. One that is being
  /// paired with a link at another replica is rejected if that fails.
  public void drain() {
    if (phase instanceof Waiting waiting && waiting.place().isWaiting()) {
      reject(RejectReason.DRAINING);
    }
  }

  /// Ends the link, and its counterpart's if it has one, because the relay stops.
  public void stop() {
    if (phase != null) {
      phase.abort(CloseReason.STOPPED);
    }
  }

  // ---- events

  @Override
  public void onReady(int readiness) {
    if (phase != null) {
      phase.onReady(readiness);
    }
  }

  private void onDeadline() {
    if (phase != null) {
      phase.onDeadline();
    }
  }

  @Override
  public void onBug(Throwable bug) {
    tools.owner().onBug(bug);
    if (phase != null) {
      phase.abort(CloseReason.BUG);
    }
  }

  // ---- operations for the phases

  int fd() {
    return fd;
  }

  /// The shard that the link belongs to now.
  LinkOwner owner() {
    return tools.owner();
  }

  Syscalls syscalls() {
    return tools.io().syscalls();
  }

  /// Sends a frame. It always fits in the send buffer: the link was sent a challenge and one other
  /// frame at most.
  ///
  /// @return false if the connection is broken
  boolean send(Frame frame) {
    return send(frame.toBytes());
  }

  /// The same for an encoded frame.
  boolean send(byte[] frame) {
    return syscalls().send(fd, frame) == frame.length;
  }

  /// How the kernel sees the connection.
  public TcpInfo tcpInfo() {
    return syscalls().tcpInfo(fd);
  }

  void startWatching() {
    if (watch == null) {
      watch = tools.io().loop().watch(fd, watchedFor | ALWAYS, this);
    }
  }

  void stopWatching() {
    if (watch != null) {
      watch.release();
      watch = null;
    }
  }

  int watchedFor() {
    return watchedFor;
  }

  /// Changes which events are reported, in addition to the end of the stream and errors.
  void watchFor(int readiness) {
    if (readiness != watchedFor && watch != null) {
      watch.watchFor(readiness | ALWAYS);
      watchedFor = (byte) readiness;
    }
  }

  /// Calls the phase's [Phase#onDeadline] after `delayNs`, unless another phase follows before.
  ///
  /// @param delayNs 0 = never
  void schedule(long delayNs) {
    if (delayNs > 0) {
      if (deadline == null) {
        deadline = new Deadline(this::onDeadline);
      }
      tools.io().deadlines().schedule(deadline, delayNs);
    }
  }

  private void unschedule() {
    if (deadline != null) {
      tools.io().deadlines().cancel(deadline);
      deadline = null;
    }
  }

  /// Holds the cache entry of its certificates until the link closes. Call it once at most.
  void setCertificates(VerifiedCertificates.Entry shown) {
    certificates = shown;
  }

  // ---- the record of the link

  PackedAddress source() {
    return source;
  }

  /// Takes over the addresses that a PROXY header gave.
  void setProxied(PackedAddress proxiedSource, @Nullable PackedAddress destination) {
    source = proxiedSource;
    proxiedDestination = destination;
  }

  /// The address that the endpoint dialled: the relay's, or the address of the proxy in front of
  /// it.
  private InetSocketAddress destination() {
    return (proxiedDestination == null ? syscalls().localAddress(fd) : proxiedDestination).unpack();
  }

  /// The current record of the link, or null if it is closed.
  public @Nullable LinkRecord toRecord() {
    return phase == null ? null : toRecord(phase, 0, null);
  }

  private LinkRecord toRecord(Phase current, long closedMs, @Nullable CloseReason reason) {
    Paired paired = current instanceof Paired it ? it : null;
    return new LinkRecord(
        current.role(),
        current.infoHash(),
        source.unpack(),
        destination(),
        openedMs,
        paired == null ? 0 : paired.pair().pairedMs(),
        closedMs,
        paired == null ? 0 : paired.pair().id(),
        paired == null ? 0 : paired.bytesFrom(),
        paired == null ? 0 : paired.bytesTo(),
        reason,
        reason == null && current instanceof Waiting waiting ? waiting.place().tag() : 0);
  }
}
