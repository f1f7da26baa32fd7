package org.beaconrelay.app.commands.relay;

import java.util.List;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.app.reload.WithdrawalNotice;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.RelaySettings;

/// The part of a relay that a reload changes: its access lists and limits.
record RulesReload(Relay relay, Terminal terminal) implements Reloadable<RelayConfig> {
  @Override
  public RelayConfig parse(OptionReader in) {
    return RelayConfig.parse(in);
  }

  /// Only the word `off` opens a relay. A template writes nothing or `0` for an empty list.
  @Override
  public void requireWhole(OptionValues inUse, OptionValues next) throws BadValueException {
    if (!inUse.isOverridden(RelayOptions.ALLOW_FROM)
        && inUse.isGiven(RelayOptions.ALLOW_FROM)
        && !inUse.text(RelayOptions.ALLOW_FROM).matches("(?i)0|off")
        && (!next.isGiven(RelayOptions.ALLOW_FROM)
            || next.text(RelayOptions.ALLOW_FROM).equals("0"))) {
      throw new BadValueException(
          "it has no network in \"allow-from\" any more, so the relay would accept everybody. If"
              + " you want that, write allow-from=off");
    }
  }

  @Override
  public List<Preparation> check(RelayConfig inUse, RelayConfig next, Findings findings) {
    RelaySettings now = relay.settings();
    AccessSettings access = next.access(now.access().allowedHashes());
    LimitSettings limits = next.limits(now.limits().maxLinks());
    if (access.equals(now.access()) && limits.equals(now.limits())) {
      return List.of();
    }
    RelayHostCheck.warnOfOpenProxies(next, findings);
    return List.of(
        change -> {
          change.onCommit(() -> relay.use(access, limits));
          if (!access.equals(now.access())) {
            change.afterCommit(
                () ->
                    WithdrawalNotice.log(
                        relay.pairsWithoutAccess(), "pair", now.timeouts().removal(), terminal));
          }
        });
  }
}
