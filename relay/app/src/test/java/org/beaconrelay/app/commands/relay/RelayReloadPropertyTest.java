package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.reload.ReloadProperty;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.settings.RelaySettings;

final class RelayReloadPropertyTest extends ReloadProperty<RelayConfig> {
  RelayReloadPropertyTest() {
    super(new RelayCommand(), RelayOptions.ALL);
    draw(RelayOptions.LISTEN, "127.0.0.1:0");
    draw(RelayOptions.ADMIN, "off");
    draw(RelayOptions.TRANSPORT, "epoll");
    draw(RelayOptions.EVENT_LOOPS, "1");
    draw(RelayOptions.MAX_LINKS, "100", "200");
    draw(RelayOptions.DRAIN_TIMEOUT, ABSENT, "1s");

    draw(RelayOptions.ALLOW_FROM, ABSENT, "off", "10.0.0.0/8", "10.0.0.0/8,127.0.0.1,::1");
    draw(RelayOptions.DENY_FROM, ABSENT, "0", "10.1.0.0/16", "10.1.0.0/16,10.2.0.0/16");
    draw(RelayOptions.MAX_LINKS_PER_ADDRESS, ABSENT, "off", "0", "10", "20");
    draw(RelayOptions.MAX_PENDING_PER_ADDRESS, ABSENT, "off", "10", "20");
    draw(RelayOptions.ANNOUNCE_RATE_PER_ADDRESS, ABSENT, "off", "10", "20");
    draw(RelayOptions.DELAY_BURSTS, ABSENT, "off", "on", "ON");
    draw(RelayOptions.BYTE_RATE_PER_PAIR, ABSENT, "off", "1MiB", "1024KiB", "2MiB");
    draw(RelayOptions.BYTE_RATE, ABSENT, "0", "8MiB", "100Mbit");
  }

  @Override
  protected Started<RelayConfig> start(RelayConfig config, OptionReader in, Terminal terminal)
      throws Exception {
    CheckedRelay checked = RelayHostCheck.check(config, Host.read(), Purpose.START, in);
    assertThat(in.problems().lines()).isEmpty();
    Relay relay = Relay.start(checked.settings(), null);
    return new Started<>(
        new RulesReload(relay, terminal), _ -> state(relay.settings()), relay::close);
  }

  private static Map<String, ?> state(RelaySettings settings) {
    return Map.of(
        "allowed", Set.copyOf(settings.access().allowFrom()),
        "denied", Set.copyOf(settings.access().denyFrom()),
        "limits", settings.limits(),
        "timeouts", settings.timeouts());
  }
}
