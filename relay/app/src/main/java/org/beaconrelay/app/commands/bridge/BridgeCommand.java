package org.beaconrelay.app.commands.bridge;

import java.util.List;
import org.beaconrelay.app.endpoint.BufferMemory;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.ServiceCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.UsageMessageSpec;

/// `beacon bridge`: runs a bridge until SIGTERM or SIGINT.
public final class BridgeCommand extends ServiceCommand<BridgeConfig> {
  public BridgeCommand() {
    super("bridge", BridgeOptions.ALL);
  }

  @Override
  protected List<String> describe(UsageMessageSpec usage) {
    usage
        .header("Run a bridge: make a service reachable through the relay.")
        .description(
            "Keeps links waiting at the relay, and connects each broker to the service. It",
            "listens on no port.");
    return List.of(
        "  beacon bridge --relay relay.example.com:443 --service 127.0.0.1:8200 \\",
        "    --identity /var/lib/beacon-bridge",
        "  beacon invite cluster-eu-1 --identity /var/lib/beacon-bridge > invitation");
  }

  @Override
  public BridgeConfig parse(OptionReader in) {
    return BridgeConfig.parse(in);
  }

  @Override
  protected @Nullable CheckedRole check(BridgeConfig config, Purpose purpose, Findings findings) {
    BufferMemory.apply(config.atRestart().endpoint(), findings);
    return CheckedBridge.check(config, purpose, findings);
  }
}
