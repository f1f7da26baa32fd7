package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.beaconrelay.app.commands.bridge.BridgeConfig;
import org.beaconrelay.app.commands.bridge.BridgeGrants;
import org.beaconrelay.app.commands.broker.BrokerConfig;
import org.beaconrelay.app.commands.broker.BrokerGrants;
import org.beaconrelay.app.endpoint.IdentityConfig;
import org.beaconrelay.app.values.BadValueException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Changes one option at a time, and looks at which part of the role's record changes.
final class OptionPlaceTest {
  /// The parts that a reload applies. All others need a restart.
  private static final Set<String> AT_RELOAD =
      Set.of("atReload", "access.services", "access.listeners");

  /// Two valid configurations that differ in the value of one option.
  private record Pair(RoleConfig one, RoleConfig other) {
    boolean differsIn(Function<RoleConfig, ?> view) {
      return !Objects.equals(view.apply(one), view.apply(other));
    }
  }

  @ParameterizedTest
  @MethodSource("org.beaconrelay.app.options.SampleRole#all")
  void eachOptionHasAPlaceThatSaysWhenItApplies(SampleRole role) {
    for (Option<?> option : role.options().own()) {
      List<Pair> pairs = pairs(role, option);
      assertThat(pairs).as("two valid values of %s in SampleRole", option.key()).isNotEmpty();
      Set<String> places = places(pairs);
      assertThat(places).as("the place of %s in the record", option.key()).isNotEmpty();
      boolean isReloadable = role.command().reloadable().contains(option);
      assertThat(places)
          .as("the place of %s, which %s", option.key(), isReloadable ? "reloads" : "is fixed")
          .allMatch(place -> AT_RELOAD.contains(place) == isReloadable);
    }
  }

  @Test
  void theAccessOfABridgeDecidesItsGrants() {
    assertGrants(
        SampleRole.OF_BRIDGE,
        config -> {
          BridgeConfig.Access access = ((BridgeConfig) config).access();
          return BridgeGrants.of(access, List.of(bridgeCa(access.identity()))).all();
        },
        """
        service caller-addresses require-post-quantum ca identity
        identity-store store-namespace store-mount store-path
        """,
        // These say how the bridge proves itself, and how it reaches the store and the services.
        """
        cert key show-names health-check service-test send-proxy
        store-token-file store-role store-jwt-file store-login store-ca store-server-name
        """);
  }

  @Test
  void theAccessOfABrokerDecidesItsGrants() {
    SampleRole role = SampleRole.OF_BROKER;
    assertGrants(
        new SampleRole(
            role.command(),
            role.options(),
            role.bases().stream()
                .map(base -> SampleRole.with(base, BrokerOptions.LISTEN, "127.0.0.1:1000"))
                .toList()),
        config -> {
          BrokerConfig.Access access = ((BrokerConfig) config).access();
          Findings ignored = role.reader(Map.of());
          return BrokerGrants.of(
                  access,
                  access.listeners().addresses().get(ignored),
                  bridgeCa(access.identity()),
                  List.of())
              .all();
        },
        "listen require-post-quantum ca invite",
        // The grants of a Unix socket come from its file, and the directory only keeps the CA of
        // the invitation.
        "cert key show-names socket-mode socket-group identity");
  }

  /// Stands for the info_hash, which a running process has from the content of these files.
  private static String bridgeCa(IdentityConfig identity) {
    return identity.invitation() + identity.files().stream().map(each -> each.ca()).toList();
  }

  /// @param granting the keys of all options that change the grants
  /// @param others the keys of the other options in `Access`
  private static void assertGrants(
      SampleRole role, Function<RoleConfig, ?> grants, String granting, String others) {
    List<String> inAccess = new ArrayList<>();
    List<String> changing = new ArrayList<>();
    for (Option<?> option : role.options().own()) {
      List<Pair> pairs = pairs(role, option);
      if (places(pairs).stream().anyMatch(place -> place.startsWith("access."))) {
        inAccess.add(option.key());
      }
      if (pairs.stream().anyMatch(pair -> pair.differsIn(grants))) {
        changing.add(option.key());
      }
    }
    assertThat(changing)
        .as("the options that change the grants")
        .containsExactlyInAnyOrder(granting.split("\\s+"));
    assertThat(inAccess)
        .as("the options in Access")
        .containsExactlyInAnyOrder((granting + " " + others).split("\\s+"));
  }

  /// If any two valid values give different results, so do two neighbours.
  private static List<Pair> pairs(SampleRole role, Option<?> option) {
    List<String> values = SampleRole.VALUES.stream().filter(text -> fits(option, text)).toList();
    List<Pair> pairs = new ArrayList<>();
    for (Map<String, String> base : role.bases()) {
      RoleConfig last = null;
      for (String value : values) {
        OptionReader in = role.reader(SampleRole.with(base, option, value));
        RoleConfig config = role.command().parse(in);
        if (in.problems().isEmpty()) {
          if (last != null) {
            pairs.add(new Pair(last, config));
          }
          last = config;
        }
      }
    }
    return pairs;
  }

  private static boolean fits(Option<?> option, String text) {
    try {
      option.type().parse(text);
      return true;
    } catch (BadValueException _) {
      return false;
    }
  }

  /// The names of the parts that differ in any pair.
  private static Set<String> places(List<Pair> pairs) {
    Set<String> places = new TreeSet<>();
    for (Pair pair : pairs) {
      parts("", pair.one()).keySet().stream()
          .filter(
              name -> pair.differsIn(config -> Optional.ofNullable(parts("", config).get(name))))
          .forEach(places::add);
    }
    return places;
  }

  /// The components of a record by name, with those of `access` in place of it.
  private static Map<String, Object> parts(String prefix, Object record) {
    Map<String, Object> parts = new HashMap<>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        Object part = component.getAccessor().invoke(record);
        if (component.getName().equals("access")) {
          parts.putAll(parts("access.", part));
        } else {
          parts.put(prefix + component.getName(), part);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
    return parts;
  }
}
