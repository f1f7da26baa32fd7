package org.beaconrelay.cluster;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.server.Addresses;

/// Reports each problem with a member once, until the member connects. An unreachable member is
/// reported only after 5 s, because it may be starting or stopping.
///
/// **Thread:** any.
final class MemberProblems {
  private static final long TOLERATED_NS = Duration.ofSeconds(5).toNanos();

  private final Messages log;
  private final Map<InetSocketAddress, Problem> problems = new HashMap<>();

  private record Problem(long sinceNs, String reported, String latest) {}

  MemberProblems(Messages log) {
    this.log = log;
  }

  void unreachable(InetSocketAddress member, String why) {
    report(member, why, TOLERATED_NS);
  }

  void unfit(InetSocketAddress member, String why) {
    report(member, why, 0);
  }

  private void report(InetSocketAddress member, String why, long toleratedNs) {
    long nowNs = System.nanoTime();
    synchronized (this) {
      Problem known = problems.getOrDefault(member, new Problem(nowNs, "", why));
      boolean isNews = nowNs - known.sinceNs() >= toleratedNs && !known.reported().equals(why);
      problems.put(member, new Problem(known.sinceNs(), isNews ? why : known.reported(), why));
      if (!isNews) {
        return;
      }
    }
    log.warn("cluster: replica %s: %s".formatted(Addresses.format(member), why));
  }

  /// Why there is no connection to a member.
  synchronized String latest(InetSocketAddress member) {
    Problem known = problems.get(member);
    return known == null ? "not connected yet" : known.latest();
  }

  synchronized void solved(InetSocketAddress member) {
    problems.remove(member);
  }
}
