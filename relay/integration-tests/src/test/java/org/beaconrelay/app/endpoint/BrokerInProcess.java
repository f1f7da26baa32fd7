package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.beaconrelay.app.commands.broker.BrokerConfig;
import org.beaconrelay.app.commands.broker.CheckedBroker;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.jspecify.annotations.Nullable;

/// A broker that joins with a token as `beacon broker` does, but without a process of its own.
public final class BrokerInProcess implements EndpointObserver, AutoCloseable {
  private final CheckedBroker config;
  private final BrokerMembership membership;
  private final Broker broker;
  private final Consumer<String> said;
  private @Nullable IdentityKeeper keeper;

  /// It asks for no certificate yet.
  public BrokerInProcess(String invitation, Path token, IoLoops loops, Consumer<String> said)
      throws IOException {
    this.said = said;
    OptionReader values =
        OptionReader.load(
            BrokerOptions.ALL,
            Map.of(
                BrokerOptions.INVITE,
                invitation,
                BrokerOptions.TOKEN_FILE,
                token.toString(),
                BrokerOptions.LISTEN,
                "127.0.0.1:0=count",
                EndpointOptions.PROXY,
                "off"),
            Map.of());
    config =
        Objects.requireNonNull(
            CheckedBroker.check(BrokerConfig.parse(values), Purpose.START, values));
    membership = Objects.requireNonNull(config.membership());
    broker = Broker.startOn(loops.next(), config.settings(), this);
  }

  /// Asks until it has a certificate, and renews that.
  public void join() {
    keeper = IdentityKeeper.start(config.endpoint(), new EnrolledBroker(broker, membership), this);
  }

  public boolean hasJoined() {
    return membership.certificate() != null;
  }

  public InetSocketAddress address() {
    return broker.address();
  }

  /// Asks once, with any text in place of the token in its file.
  public void ask(String token) throws IOException {
    membership.setToken(() -> token);
    membership.renew(broker.enroller()::certify, InstantSource.system());
  }

  @Override
  public void onReady() {}

  @Override
  public void onChange(boolean isLost, String change) {
    said.accept(change);
  }

  @Override
  public void onProblem(String problem) {
    said.accept(problem);
  }

  @Override
  public void close() {
    if (keeper != null) {
      keeper.stop();
    }
    broker.close();
  }
}
