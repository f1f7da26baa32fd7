package org.beaconrelay.app.commands.relay;

import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.options.ServiceCommand;
import picocli.CommandLine.Model.UsageMessageSpec;

/// `beacon relay`: runs the relay until SIGTERM or SIGINT.
public final class RelayCommand extends ServiceCommand {
  public static final String NAME = "relay";

  public RelayCommand() {
    super(NAME, RelayOptions.ALL, RelayOptions.CONNECTION_LOG);
  }

  @Override
  protected List<String> describe(UsageMessageSpec usage) {
    usage.header("Run the relay.");
    return List.of(
        "  beacon relay",
        "  beacon relay --tls-cert relay.pem --tls-key relay.key",
        "  beacon relay --tls off --listen 127.0.0.1:8443 --listen [::1]:8443",
        "  BEACON_MAX_WAIT=5m beacon relay --config relay.properties --check-config");
  }

  @Override
  protected CheckedRole configure(OptionValues values) {
    CheckedRelay config = RelayHostCheck.read(values, Host.read());
    if (values.problems().isEmpty()) {
      RelayStartFaults.find(config);
    }
    return config;
  }

  @Override
  protected int wantedEventLoops(OptionValues values) {
    return Objects.requireNonNullElse(
        values.find(RelayOptions.EVENT_LOOPS), super.wantedEventLoops(values));
  }
}
