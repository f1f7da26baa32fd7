package org.beaconrelay.perf.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.curves.NativeCurves;
import org.beaconrelay.app.endpoint.SwarmBroker;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.invitation.Invitation;

/// Runs many brokers on shared event loops, until its input ends. `tools/lib/swarm.py` controls it.
///
/// Its arguments are:
///
/// 1. the `--identity` of the bridge
/// 2. the lifetime of certificates in seconds
/// 3. `enrolled`, `invited`, or the file of a reusable invitation that all brokers share
/// 4. a file with a line for each broker: its name, `--listen` and `--relay`
///
/// It prints `ready` when the brokers are configured. Then it takes orders, one a line:
///
/// | order | answer |
/// |---|---|
/// | `start` | `started`, when all brokers listen |
/// | `certificates` | `certificates`, and when each broker's certificate ends, in seconds since 1970 |
/// | `offers` | `offers`, and for each broker the numbers of services that its bridges offer, as in `1,2`; or `-` |
public final class Swarm implements EndpointObserver {
  private final List<SwarmBroker> brokers = new ArrayList<>();

  private Swarm() {}

  public static void main(String[] args) throws IOException, PkiException {
    NativeCurves.install(System.err::println); // as `beacon broker` does
    Inviter inviter = new Inviter(Path.of(args[0]), Duration.ofSeconds(Long.parseLong(args[1])));
    Swarm swarm = new Swarm();
    for (String line : Files.readAllLines(Path.of(args[3]))) {
      String[] words = line.split(" ", 3);
      Map<Option<?>, String> options = new HashMap<>(identity(inviter, args[2], words[0]));
      options.put(BrokerOptions.LISTEN, words[1]);
      options.put(EndpointOptions.RELAYS, words[2]);
      options.put(EndpointOptions.PROXY, "off");
      swarm.brokers.add(new SwarmBroker(options));
    }
    System.out.println("ready brokers=" + swarm.brokers.size());
    BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String order = orders.readLine(); order != null; order = orders.readLine()) {
      System.out.println(swarm.answer(order));
    }
  }

  private static Map<Option<?>, String> identity(Inviter inviter, String kind, String name)
      throws IOException, PkiException {
    return switch (kind) {
      case "enrolled" -> {
        inviter.enrol(inviter.invite(name), Path.of(name));
        yield Map.of(EndpointOptions.KEPT_IDENTITY, name);
      }
      case "invited" -> {
        Invitation invitation = inviter.invite(name);
        yield Map.of(
            EndpointOptions.KEPT_IDENTITY, name, BrokerOptions.INVITE, invitation.toText());
      }
      default -> Map.of(BrokerOptions.INVITE, Files.readString(Path.of(kind)).strip());
    };
  }

  private String answer(String order) throws IOException {
    return switch (order) {
      case "start" -> {
        IoLoops loops = IoLoops.start("swarm");
        for (SwarmBroker broker : brokers) {
          broker.start(loops.next(), this);
        }
        yield "started";
      }
      case "certificates" ->
          brokers.stream()
              .map(broker -> Long.toString(broker.certifiedUntil().getEpochSecond()))
              .collect(joining(" ", "certificates ", ""));
      case "offers" -> brokers.stream().map(Swarm::offers).collect(joining(" ", "offers ", ""));
      default -> throw new IllegalArgumentException("unknown order: " + order);
    };
  }

  private static String offers(SwarmBroker broker) {
    String counts =
        broker.bridges().stream()
            .map(bridge -> Integer.toString(bridge.services().size()))
            .distinct()
            .collect(joining(","));
    return counts.isEmpty() ? "-" : counts;
  }

  @Override
  public void onReady() {}

  @Override
  public void onChange(boolean isLost, String change) {
    if (isLost) {
      onProblem(change);
    }
  }

  @Override
  public void onProblem(String problem) {
    System.out.println("beacon: " + problem);
  }
}
