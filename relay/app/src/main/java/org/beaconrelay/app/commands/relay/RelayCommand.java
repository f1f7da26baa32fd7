package org.beaconrelay.app.commands.relay;

import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.options.ServiceCommand;
import picocli.CommandLine.Model.UsageMessageSpec;

/// `beacon relay`: runs the relay until SIGTERM or SIGINT.
public final class RelayCommand extends ServiceCommand<RelayConfig> {
  public static final String NAME = "relay";

  public RelayCommand() {
    super(NAME, RelayOptions.ALL);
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
  public RelayConfig parse(OptionReader in) {
    return RelayConfig.parse(in);
  }

  @Override
  protected CheckedRole check(RelayConfig config, Purpose purpose, Findings findings) {
    CheckedRelay checked = RelayHostCheck.check(config, Host.read(), purpose, findings);
    if (findings.problems().isEmpty()) {
      RelayStartFaults.find(checked, purpose, findings);
    }
    return checked;
  }

  @Override
  protected int wantedEventLoops(RelayConfig config) {
    return Objects.requireNonNullElse(
        config.atRestart().engine().eventLoops(), super.wantedEventLoops(config));
  }
}
