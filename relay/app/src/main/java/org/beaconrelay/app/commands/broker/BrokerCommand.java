package org.beaconrelay.app.commands.broker;

import java.util.List;
import org.beaconrelay.app.endpoint.BufferMemory;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.ServiceCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.UsageMessageSpec;

/// `beacon broker`: runs a broker until SIGTERM or SIGINT.
public final class BrokerCommand extends ServiceCommand<BrokerConfig> {
  public BrokerCommand() {
    super("broker", BrokerOptions.ALL);
  }

  @Override
  protected List<String> describe(UsageMessageSpec usage) {
    usage
        .header("Run a broker: connect local clients to the service.")
        .description(
            "Accepts local connections, and connects each to the service through the relay and",
            "a bridge.");
    return List.of(
        "  beacon broker --invite @invitation --listen 127.0.0.1:8200 \\",
        "    --identity /var/lib/beacon-broker");
  }

  @Override
  public BrokerConfig parse(OptionReader in) {
    return BrokerConfig.parse(in);
  }

  @Override
  protected @Nullable CheckedRole check(BrokerConfig config, Purpose purpose, Findings findings) {
    BufferMemory.apply(config.atRestart().endpoint(), findings);
    return CheckedBroker.check(config, purpose, findings);
  }
}
