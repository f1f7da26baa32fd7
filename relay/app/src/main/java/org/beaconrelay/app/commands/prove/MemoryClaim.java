package org.beaconrelay.app.commands.prove;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.protocol.InfoHash;

/// Relayed bytes are never in the memory of the relay (relay/CLAIMS.md, rule 7). As a control, the
/// same search must find them in a relay that copies.
final class MemoryClaim extends Claim {
  private static final Path PTRACE_SCOPE = Path.of("/proc/sys/kernel/yama/ptrace_scope");

  private final String transport;
  private final byte[] canary;
  private final long minBytes;
  private final InfoHash infoHash = CanaryPair.randomInfoHash();

  MemoryClaim(Program program, LinkMode mode, String transport, byte[] canary, long minBytes) {
    super(
        program,
        mode,
        "memory",
        "Relayed bytes are never in the memory of the relay",
        ("A pair relays a canary of %d random bytes repeatedly, in both directions. All readable"
             + " memory of the relay is searched for it through /proc/PID/mem: during the transfer,"
             + " after it, and after the links are closed. As a control, the searches must also"
             + " find the info_hash, which the relay knows, and the canary in a relay with"
             + " --data-path copy.")
            .formatted(canary.length));
    this.transport = transport;
    this.canary = canary;
    this.minBytes = minBytes;
  }

  @Override
  void measure() throws IOException, InterruptedException {
    List<MemorySearch> searches = search("splice", "relayed_bytes");
    List<String> places = places(searches, canary);
    boolean isKnownFound = !places(searches, MemorySearch.ofObject(infoHash)).isEmpty();
    add("searches", (long) searches.size());
    add("searched_bytes_each", searchedBytes(searches));
    add(
        "unreadable_bytes_each",
        searches.stream().mapToLong(MemorySearch::unreadableBytes).max().orElse(0));
    add("canary_found_times", (long) places.size());
    add("info_hash_found", isKnownFound ? "yes" : "no");

    List<MemorySearch> controls = search("copy", "control_relayed_bytes");
    List<String> controlPlaces = places(controls, canary);
    add("control_searched_bytes_each", searchedBytes(controls));
    add("control_canary_found_times", (long) controlPlaces.size());

    if (!places.isEmpty()) {
      conclude(ClaimVerdict.BROKEN, "The canary is in the relay's memory, at " + places.getFirst());
    } else if (controlPlaces.isEmpty()) {
      conclude(
          ClaimVerdict.UNPROVEN,
          "The search did not find the canary in a relay that copies either.");
    } else if (!isKnownFound) {
      conclude(
          ClaimVerdict.UNPROVEN, "The searches did not find the info_hash, which the relay knows.");
    } else {
      conclude(
          ClaimVerdict.HELD,
          "The canary was not found. The same searches found the info_hash, and the canary in a"
              + " relay that copies.");
    }
  }

  /// Searches up to three times, until the canary is found.
  private List<MemorySearch> search(String dataPath, String relayedBytes)
      throws IOException, InterruptedException {
    List<MemorySearch> searches = new ArrayList<>();
    try (RelayRun relay = start(List.of(), dataPath, transport)) {
      add("transport", relay.transport());
      try (CanaryPair pair = CanaryPair.start(relay, mode(), infoHash, canary, minBytes)) {
        searches.add(search(relay));
        add(relayedBytes, pair.finish());
        if (places(searches, canary).isEmpty()) {
          searches.add(search(relay));
        }
      }
      if (places(searches, canary).isEmpty()) {
        searches.add(search(relay));
      }
    }
    return searches;
  }

  private MemorySearch search(RelayRun relay) throws IOException {
    try {
      return MemorySearch.of(relay.pid(), canary, MemorySearch.ofObject(infoHash));
    } catch (AccessDeniedException e) {
      throw new IOException(
          "cannot read the memory of the relay: permission denied%s. Run this as root, or allow"
                  .formatted(ptraceScope())
              + " ptrace(2) of child processes",
          e);
    }
  }

  private static String ptraceScope() {
    try {
      return " (kernel.yama.ptrace_scope=" + Files.readString(PTRACE_SCOPE).strip() + ")";
    } catch (IOException _) {
      return "";
    }
  }

  /// The mappings that contained a pattern, once per search.
  private static List<String> places(List<MemorySearch> searches, byte[] pattern) {
    return searches.stream().flatMap(search -> search.places(pattern).stream()).toList();
  }

  /// Number of bytes read by the smallest search.
  private static long searchedBytes(List<MemorySearch> searches) {
    return searches.stream().mapToLong(MemorySearch::searchedBytes).min().orElse(0);
  }
}
