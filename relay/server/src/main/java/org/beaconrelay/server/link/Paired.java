package org.beaconrelay.server.link;

import java.util.Objects;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The phase of a link that has received PAIRED: it is one end of a [Pair] until it is closed.
public final class Paired implements Phase, PairEnd {
  private final Link link;
  private final Role role;
  private @Nullable Pair pair;

  private Paired(Link link, Role role) {
    this.link = link;
    this.role = role;
  }

  /// Begins the phase after PAIRED was sent.
  public static Paired begin(Waiting waiting) {
    Paired paired = new Paired(waiting.link(), waiting.role());
    waiting.link().enter(paired);
    return paired;
  }

  void setPair(Pair joined) {
    pair = joined;
  }

  Link link() {
    return link;
  }

  Pair pair() {
    return Objects.requireNonNull(pair);
  }

  /// Bytes that came from the link and were delivered to the other end.
  long bytesFrom() {
    return pair().flowFrom(role).deliveredBytes();
  }

  /// Bytes of the other end that were delivered to the link.
  long bytesTo() {
    return pair().flowFrom(role.counterpart()).deliveredBytes();
  }

  @Override
  public void onReady(int readiness) {
    pair().onReady(role, readiness);
  }

  @Override
  public void onDeadline() {
    throw new IllegalStateException("a pair has its own deadline");
  }

  @Override
  public void abort(CloseReason reason) {
    pair().end(reason);
  }

  @Override
  public Role role() {
    return role;
  }

  @Override
  public InfoHash infoHash() {
    return pair().infoHash();
  }

  // ---- as an end of the pair

  @Override
  public void startWatching() {
    link.startWatching();
  }

  @Override
  public void leave() {
    link.leave();
  }

  @Override
  public void join(LinkTools shard) {
    link.join(shard);
  }

  @Override
  public int fd() {
    return link.fd();
  }

  @Override
  public int watchedFor() {
    return link.watchedFor();
  }

  @Override
  public void watchFor(int readiness) {
    link.watchFor(readiness);
  }

  @Override
  public void close(CloseReason reason) {
    link.close(reason);
  }

  @Override
  public void reset(CloseReason reason) {
    link.reset(reason);
  }
}
