package org.beaconrelay.base.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;

/// Resolves the host names of a process, all through one [NameCache].
///
/// The methods with `OrLast` are only for a peer that proves who it is by TLS before it gets
/// anything of worth, because another program can have its last address by now.
///
/// **Thread:** any; blocks.
public final class HostNames {
  private static final List<InetAddress> LOOPBACK =
      List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"));

  private static final Pattern IPV4 =
      Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)(?:\\.(?!$)|$)){4}");

  private static final Duration REFRESH_PAUSE = Duration.ofSeconds(2);

  /// getaddrinfo(3) would block the carrier of a virtual thread, and a small host has only one. One
  /// thread stays, so that callers are still served when the process may start no more.
  private static final Executor THREADS =
      new ThreadPoolExecutor(
          1,
          Integer.MAX_VALUE,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("beacon-lookup").factory());

  private static final NameCache CACHE =
      new NameCache(InetAddress::getAllByName, THREADS, System::nanoTime);

  private static final AtomicBoolean IS_REFRESHING = new AtomicBoolean();

  private HostNames() {}

  /// Logs when DNS fails, and switches off the JDK's own cache, which would hide a new address for
  /// 30 s. Call it before any name is resolved.
  public static void prepare(Messages log) {
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    CACHE.reportTo(log);
  }

  /// Describes the lookups that fail or are slow; empty if none is.
  public static String problem() {
    return CACHE.problem();
  }

  /// Whether [#resolve] is known to need no DNS lookup for this host.
  public static boolean isKnown(String host) {
    return host.equalsIgnoreCase("localhost") || isAddress(host);
  }

  /// Whether [#resolve] would return an address without a wait. Does not block.
  public static boolean hasAnswer(String host) {
    return isKnown(host) || CACHE.hasAnswer(host);
  }

  private static boolean isAddress(String host) {
    return host.contains(":") || IPV4.matcher(host).matches();
  }

  /// Resolves a name or an address. `localhost` is both loopback addresses, whatever /etc/hosts
  /// says.
  ///
  /// @return at least one address
  public static List<InetAddress> resolve(String host) throws UnknownHostException {
    return host.equalsIgnoreCase("localhost") ? LOOPBACK : lookUp(host);
  }

  /// Like [#resolve], but a time limit or an interrupt ends the wait.
  ///
  /// @throws IOException see [Waits#await]
  public static List<InetAddress> resolve(String host, Duration atMost) throws IOException {
    if (isKnown(host)) {
      return resolve(host);
    }
    FutureTask<List<InetAddress>> result = new FutureTask<>(() -> resolve(host));
    Thread.ofVirtual().name("beacon-lookup-wait").start(result);
    return Waits.await(result, atMost);
  }

  /// Like [#resolve], but the last answer serves while lookups are slow or fail.
  public static List<InetAddress> resolveOrLast(String host) throws UnknownHostException {
    return host.equalsIgnoreCase("localhost") ? LOOPBACK : lookUpOrLast(host);
  }

  /// Like [#resolve], but `localhost` is a name like any other.
  public static List<InetAddress> lookUp(String host) throws UnknownHostException {
    return isAddress(host) ? List.of(InetAddress.getAllByName(host)) : cache().resolve(host);
  }

  /// Like [#resolveOrLast], but `localhost` is a name like any other.
  public static List<InetAddress> lookUpOrLast(String host) throws UnknownHostException {
    return isAddress(host) ? lookUp(host) : cache().resolveOrLast(host);
  }

  private static NameCache cache() {
    if (!IS_REFRESHING.getAndSet(true)) {
      Thread.ofVirtual().name("beacon-names").start(Failures.retrying(HostNames::refreshRegularly));
    }
    return CACHE;
  }

  private static void refreshRegularly() {
    while (Waits.sleep(REFRESH_PAUSE)) {
      CACHE.refresh();
    }
  }
}
