package org.beaconrelay.app.admin.http;

import java.net.InetAddress;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The sender of a request to the admin port. Only a client on loopback gets all pages. The others
/// get a fixed list of them, because any error text or status can quote an address.
enum Peer {
  LOCAL,
  REMOTE;

  private static final Set<String> PUBLIC_PATHS = Set.of("/livez", "/readyz", "/metrics");

  /// Istio's sidecar passes on the connections of other pods from this address.
  private static final InetAddress SIDECAR = InetAddress.ofLiteral("127.0.0.6");

  private static final Pattern FORWARDED = Pattern.compile("(?i)\r\n(forwarded|x-forwarded-for):");

  /// The hosts that a web page cannot point at loopback: see [AdminRequest#isForLoopback].
  private static final Pattern FIXED_HOST =
      Pattern.compile("(?i)(localhost|[0-9.]+|\\[[0-9a-f:.]+\\])(:[0-9]{0,5})?");

  /// Only the socket can show that a peer is local. The headers of a request can only show the
  /// opposite: a proxy on this host speaks for somebody else.
  ///
  /// @param source the address of the socket's other end
  /// @param head the request line and the header fields
  /// @param host its Host header
  static Peer of(InetAddress source, boolean hasProxyHeader, String head, @Nullable String host) {
    boolean isForwarded =
        hasProxyHeader || source.equals(SIDECAR) || FORWARDED.matcher(head).find();
    return source.isLoopbackAddress()
            && !isForwarded
            && (host == null || FIXED_HOST.matcher(host).matches())
        ? LOCAL
        : REMOTE;
  }

  boolean mayRead(String path) {
    return this == LOCAL || PUBLIC_PATHS.contains(path);
  }
}
