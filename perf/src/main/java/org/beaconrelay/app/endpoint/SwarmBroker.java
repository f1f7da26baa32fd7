package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.beaconrelay.app.commands.broker.BrokerConfig;
import org.beaconrelay.app.commands.broker.CheckedBroker;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An invited broker as `beacon broker` runs it, but without a process of its own. It is in the
/// package of that command, so that it has the same defaults, and renews in the same way.
@NullMarked
public final class SwarmBroker {
  private final CheckedBroker config;
  private final BrokerMembership membership;
  private @Nullable Broker running;

  /// @param options of `beacon broker`, with `--invite` or `--identity`
  /// @throws IllegalArgumentException if the command would refuse them
  public SwarmBroker(Map<Option<?>, String> options) {
    // As variables, because a flag takes no reusable invitation.
    Map<String, String> variables = new HashMap<>();
    options.forEach((option, value) -> variables.put(option.variable(), value));
    OptionReader in = OptionReader.load(BrokerOptions.ALL, Map.of(), variables);
    CheckedBroker read = CheckedBroker.check(BrokerConfig.parse(in), Purpose.START, in);
    if (read == null || !in.problems().isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", in.problems().lines()));
    }
    config = read;
    membership = Objects.requireNonNull(read.membership());
  }

  /// Listens when this method returns, and runs until the process ends.
  ///
  /// @return where it listens
  public InetSocketAddress start(IoLoop loop, EndpointObserver observer) throws IOException {
    membership.keep();
    Broker broker = Broker.startOn(loop, config.settings(), observer);
    IdentityKeeper.start(config.endpoint(), new EnrolledBroker(broker, membership), observer);
    running = broker;
    return broker.address();
  }

  /// The bridges with which it shares tunnels; none before [#start].
  public List<BridgeStatus> bridges() {
    return running == null ? List.of() : running.status().bridges();
  }

  /// When its latest certificate ends; the epoch if it has none yet.
  public Instant certifiedUntil() {
    X509Certificate certificate = membership.certificate();
    return certificate == null ? Instant.EPOCH : certificate.getNotAfter().toInstant();
  }
}
