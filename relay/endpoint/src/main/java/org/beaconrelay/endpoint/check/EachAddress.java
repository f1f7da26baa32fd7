package org.beaconrelay.endpoint.check;

import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.dial.HttpProxy;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.Replica;
import org.jspecify.annotations.Nullable;

/// The loop over all addresses of all relays. Each address gets a section of the report.
///
/// @param hops the hops that `walk` tests behind TCP
record EachAddress(RelayRoute route, List<PathHop> hops, Walk walk) {
  static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(15);

  /// Tests the hops behind the name.
  interface Walk {
    void through(Replica replica, Lines lines) throws BrokenHop;
  }

  List<Section> sections() {
    return route.relays().stream().flatMap(relay -> sectionsOf(relay).stream()).toList();
  }

  private List<Section> sectionsOf(HostPort relay) {
    HttpProxy proxy = route.proxies().get(relay);
    HostPort target = proxy == null ? relay : proxy.address();
    String name = proxy == null ? target.host() : "the proxy " + target.host();
    String option = proxy == null ? "--relay" : "--proxy or HTTPS_PROXY";
    Lines lines = new Lines();
    List<InetAddress> addresses;
    try {
      addresses =
          BrokenHop.unless(
              PathHop.NAME,
              "Check %s in %s, and the DNS of this host".formatted(target.host(), option),
              () -> HostNames.resolve(target.host(), LOOKUP_TIMEOUT));
    } catch (BrokenHop e) {
      lines.fail(e);
      lines.skipRest(planned(proxy), "");
      return List.of(new Section("relay " + relay, lines.toList()));
    }
    Map<Replica, List<Line>> walked = new LinkedHashMap<>();
    for (InetAddress address : addresses) {
      String ip = NetUtil.toAddressString(address);
      String among = addresses.size() == 1 ? "" : ", one of %d".formatted(addresses.size());
      lines.ok(PathHop.NAME, name.equals(ip) ? "is an address" : name + " is " + ip + among);
      Replica replica = new Replica(relay, new InetSocketAddress(address, target.port()), proxy);
      try {
        walk.through(replica, lines);
      } catch (BrokenHop e) {
        lines.fail(e);
      }
      lines.skipRest(planned(proxy), "");
      walked.put(replica, lines.toList());
      lines = new Lines();
    }
    return withOneFamilyExcused(walked);
  }

  private List<PathHop> planned(@Nullable HttpProxy proxy) {
    List<PathHop> all =
        new ArrayList<>(proxy == null ? List.of(PathHop.TCP) : List.of(PathHop.PROXY, PathHop.TCP));
    all.addAll(hops);
    return all;
  }

  /// A name often has addresses of IPv4 and IPv6, and a host has a route for only one of them.
  private static List<Section> withOneFamilyExcused(Map<Replica, List<Line>> walked) {
    Set<String> reached =
        walked.entrySet().stream()
            .filter(each -> each.getValue().stream().anyMatch(EachAddress::isConnected))
            .map(each -> familyOf(each.getKey()))
            .collect(Collectors.toSet());
    List<Section> sections = new ArrayList<>();
    walked.forEach(
        (replica, lines) -> {
          String family = familyOf(replica);
          boolean isExcused = !reached.isEmpty() && !reached.contains(family);
          String why = "No address of %s answers. Endpoints use the others".formatted(family);
          sections.add(
              new Section(
                  titleOf(replica),
                  isExcused ? lines.stream().map(line -> line.excused(why)).toList() : lines));
        });
    return sections;
  }

  private static String titleOf(Replica replica) {
    String ip = NetUtil.toAddressString(replica.address().getAddress());
    if (replica.proxy() != null) {
      return "relay %s through the proxy at %s".formatted(replica.relay(), ip);
    }
    return "relay " + replica.relay() + (ip.equals(replica.relay().host()) ? "" : " at " + ip);
  }

  private static boolean isConnected(Line line) {
    return line.hop() == PathHop.TCP && line.status() == Status.OK;
  }

  private static String familyOf(Replica replica) {
    return replica.address().getAddress() instanceof Inet4Address ? "IPv4" : "IPv6";
  }
}
