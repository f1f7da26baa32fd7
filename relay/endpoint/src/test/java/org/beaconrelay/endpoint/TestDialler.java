package org.beaconrelay.endpoint;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.dial.LinkDialler;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.Role;

/// Dials relays, with the endpoints' own links or with those of the client library.
public final class TestDialler {
  private static final IoLoops LOOPS = IoLoops.start("test-link");

  private TestDialler() {}

  public static DialledLink dial(
      String host,
      InetSocketAddress address,
      RelayTrust trust,
      Role role,
      EndpointIdentity identity)
      throws IOException {
    return new LinkDialler(LOOPS, trust, role, identity)
        .dial(new Replica(new HostPort(host, address.getPort()), address, null));
  }

  /// The steps of a link from its announce on.
  interface Announcing<T> {
    T run(Runnable onWaiting) throws Exception;
  }

  /// Lets a link announce on another thread, and returns when it waits at the relay.
  ///
  /// @throws ExecutionException if the link has failed before that
  static <T> Future<T> whenWaiting(Announcing<T> link)
      throws ExecutionException, InterruptedException {
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                result.complete(link.run(() -> waiting.complete(null)));
              } catch (Exception | AssertionError e) {
                result.completeExceptionally(e);
              }
            });
    CompletableFuture.anyOf(waiting, result).get();
    return result;
  }

  /// Opens a link that a test uses byte by byte.
  static RelayLink connect(RelayFixture relay) throws Exception {
    RelayLink link = new RelayLink(new Socket(InetAddress.getLoopbackAddress(), relay.port()));
    if (relay.trust() instanceof RelayTrust.Pins(Set<String> _)) {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, new TrustManager[] {relay.trust().manager()}, null);
      link.secure(context, "relay", false);
    }
    return link;
  }
}
