package org.beaconrelay.app.endpoint;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The options that say who a bridge or broker is, and whom it accepts at the other end.
///
/// @param isKept whether the program creates and renews the certificates itself
/// @param directory of `--identity`
/// @param invitation of a broker: its text, or its file
/// @param files one set for each bridge CA; none if the identity is kept
public record IdentityConfig(
    Role role,
    boolean isKept,
    @Nullable Path directory,
    @Nullable String invitation,
    List<PemFiles> files,
    boolean showNames,
    boolean requirePostQuantum) {

  /// The old bridge CA, and the one that replaces it.
  private static final int MAX_CAS_OF_BRIDGE = 2;

  /// The files of `--ca`, `--cert` and `--key` that belong together. An option with a problem has
  /// none.
  public record PemFiles(@Nullable Path ca, @Nullable Path chain, @Nullable Path key) {
    Stream<Path> all() {
      return Stream.of(ca, chain, key).filter(Objects::nonNull);
    }
  }

  public static IdentityConfig parse(OptionReader in, Role role) {
    List<Option<?>> ofFiles =
        List.of(EndpointOptions.CA, EndpointOptions.CERT, EndpointOptions.KEY);
    boolean hasStore = role == Role.BRIDGE && in.isGiven(StoreOptions.ADDRESS);
    boolean isKept =
        hasStore || in.isGiven(EndpointOptions.KEPT_IDENTITY) || in.isGiven(BrokerOptions.INVITE);
    if (isKept) {
      String other = hasStore ? "--identity-store" : "--identity or --invite";
      ofFiles.forEach(
          option ->
              in.refuse(option, "cannot be combined with %s: remove one of them".formatted(other)));
    } else if (ofFiles.stream().noneMatch(in::isGiven)) {
      in.miss(
          EndpointOptions.KEPT_IDENTITY,
          "the identity is missing",
          (role == Role.BRIDGE
                  ? "add --identity DIR, which creates one"
                  : "add --invite with what `beacon invite` prints at the bridge")
              + ", or --ca, --cert and --key");
    }
    return new IdentityConfig(
        role,
        isKept,
        in.find(EndpointOptions.KEPT_IDENTITY),
        role == Role.BROKER ? in.find(BrokerOptions.INVITE) : null,
        isKept ? List.of() : parseFiles(in, role),
        !isKept && in.get(EndpointOptions.SHOW_NAMES),
        in.get(EndpointOptions.REQUIRE_POST_QUANTUM));
  }

  private static List<PemFiles> parseFiles(OptionReader in, Role role) {
    List<Path> cas = in.list(EndpointOptions.CA);
    List<Path> chains = in.list(EndpointOptions.CERT);
    List<Path> keys = in.list(EndpointOptions.KEY);
    in.requireTogether(EndpointOptions.CA, EndpointOptions.CERT);
    in.requireTogether(EndpointOptions.CERT, EndpointOptions.KEY);
    int count = Math.max(1, cas.size());
    if (count > (role == Role.BRIDGE ? MAX_CAS_OF_BRIDGE : 1)) {
      in.refuse(
          EndpointOptions.CA,
          role == Role.BRIDGE ? "a bridge serves at most two CAs" : "a broker uses only one CA");
      return List.of();
    }
    if (Stream.of(chains, keys).anyMatch(files -> !files.isEmpty() && files.size() != count)) {
      in.refuse(EndpointOptions.CA, "give as many --cert and --key as --ca, and in the same order");
      return List.of();
    }
    return IntStream.range(0, count)
        .mapToObj(i -> new PemFiles(at(cas, i), at(chains, i), at(keys, i)))
        .toList();
  }

  private static @Nullable Path at(List<Path> files, int index) {
    return files.isEmpty() ? null : files.get(index);
  }

  /// The access that `--require-post-quantum` leaves.
  public List<Grant> keyExchangeGrants() {
    return requirePostQuantum
        ? List.of()
        : List.of(new Grant(EndpointOptions.REQUIRE_POST_QUANTUM.flag(), "any key exchange"));
  }

  /// Without the invitation, which is a secret.
  @Override
  public String toString() {
    return "the identity of a " + Enums.word(role);
  }
}
