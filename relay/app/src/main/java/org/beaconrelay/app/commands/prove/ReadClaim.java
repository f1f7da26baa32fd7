package org.beaconrelay.app.commands.prove;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The relay reads only the bytes that endpoints send to the relay itself (relay/CLAIMS.md, rule
/// 7). As a control, the same count must see a relay that copies read everything.
///
/// It runs only with epoll: with io_uring, the kernel could read without a system call.
final class ReadClaim extends Claim {
  /// strace slows down every call, so larger transfers would take long.
  private static final long MAX_BYTES = 16L << 20;

  private static final String TRANSPORT = "epoll";

  private final byte[] canary;
  private final long minBytes;

  ReadClaim(Program program, LinkMode mode, byte[] canary, long minBytes) {
    super(
        program,
        mode,
        "reads",
        "The relay does not read the bytes that it relays",
        "strace records every call that could copy bytes from a socket or a pipe into the memory of"
            + " the relay (read, recv and similar), from start to exit. Over the whole life of a"
            + " pair, these calls must return exactly the bytes that both ends sent to the relay"
            + " itself (outer TLS, announce, close_notify). As a control, the same count must see"
            + " everything with --data-path copy.");
    this.canary = canary;
    this.minBytes = Math.min(minBytes, MAX_BYTES);
  }

  /// @param openingBytes number of bytes that both ends sent to the relay itself
  private record Run(CallCount calls, long openingBytes, long relayedBytes) {}

  @Override
  void measure() throws IOException, InterruptedException {
    Run splicing = trace("splice");
    Run copying = trace("copy");
    CallCount calls = splicing.calls();
    add("transport", TRANSPORT);
    add("relayed_bytes", splicing.relayedBytes());
    add("sent_to_relay_itself_bytes", splicing.openingBytes());
    add("read_calls", calls.reads().getCount());
    add("read_bytes", calls.reads().getSum());
    add("splice_calls", calls.splices().getCount());
    add("spliced_bytes", calls.splices().getSum());
    add("control_relayed_bytes", copying.relayedBytes());
    add("control_read_bytes", copying.calls().reads().getSum());

    if (calls.hasIoUring()) {
      conclude(
          ClaimVerdict.UNPROVEN,
          "The relay created an io_uring, so it could read without a system call.");
    } else if (calls.reads().getSum() != splicing.openingBytes()
        || calls.splices().getSum() != splicing.relayedBytes()) {
      conclude(
          ClaimVerdict.BROKEN,
          "The relay did not read exactly the bytes sent to it, or did not splice exactly the"
              + " relayed bytes.");
    } else if (copying.calls().reads().getSum()
        != copying.openingBytes() + copying.relayedBytes()) {
      conclude(
          ClaimVerdict.UNPROVEN,
          "The count does not see everything that a relay that copies reads.");
    } else {
      conclude(
          ClaimVerdict.HELD,
          "The relay read exactly the bytes sent to it, and spliced all others. The same count sees"
              + " a relay that copies read everything.");
    }
  }

  private Run trace(String dataPath) throws IOException, InterruptedException {
    Path log = Files.createTempFile("beacon-prove", ".strace");
    try (RelayRun relay = start(CallCount.launcher(log), dataPath, TRANSPORT)) {
      long openingBytes;
      long relayedBytes;
      try (CanaryPair pair =
          CanaryPair.start(relay, mode(), CanaryPair.randomInfoHash(), canary, minBytes)) {
        openingBytes = pair.openingBytes();
        relayedBytes = pair.finish();
      }
      relay.stop();
      return new Run(CallCount.of(log), openingBytes, relayedBytes);
    } finally {
      Files.deleteIfExists(log);
    }
  }
}
