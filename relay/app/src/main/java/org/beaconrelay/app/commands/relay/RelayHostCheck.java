package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.options.LogOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.values.ListenAddresses;
import org.beaconrelay.app.values.Sizes;
import org.beaconrelay.server.DescriptorPlan;
import org.beaconrelay.server.HeapNeeds;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.ListenSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.settings.TimeoutSettings;
import org.beaconrelay.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/// The reader that makes a [CheckedRelay] from the values of the options.
final class RelayHostCheck {
  private static final long MIN_BUDGET_BYTES_PER_LOOP = 65_536;

  private final OptionValues values;
  private final Host host;

  private RelayHostCheck(OptionValues values, Host host) {
    this.values = values;
    this.host = host;
  }

  /// @return usable only if `values` has no problems afterwards
  static CheckedRelay read(OptionValues values, Host host) {
    return new RelayHostCheck(values, host).read();
  }

  private CheckedRelay read() {
    List<InetSocketAddress> addresses =
        values.get(RelayOptions.LISTEN, ListenAddresses.everywhere(host.ipv6()));
    RelayTls tls = RelayTls.read(values);
    TransportChoice choice = transport();
    int eventLoops =
        values.get(RelayOptions.EVENT_LOOPS, Math.min(host.cores(), RelayOptions.MAX_EVENT_LOOPS));
    DescriptorPlan plan = descriptorPlan(eventLoops);
    EngineSettings engine = engine(choice.transport(), eventLoops, plan);
    RelayRules rules = new RelayRules(values);
    LimitSettings limits = rules.limits(maxLinks(plan, eventLoops));
    TimeoutSettings timeouts = timeouts();
    HashList hashes = hashes(timeouts.removal());
    boolean requireProof = values.get(RelayOptions.REQUIRE_PROOF);
    CheckedCluster cluster = CheckedCluster.read(values, requireProof);
    return new CheckedRelay(
        new RelaySettings(
            new ListenSettings(addresses, tls.identity(), requireProof),
            rules.access(hashes),
            engine,
            limits,
            timeouts,
            cluster == null ? null : cluster.hops()),
        tls,
        hashes,
        values.get(RelayOptions.ADMIN),
        LogOptions.ofRelay(values),
        cluster,
        choice.reason(),
        host,
        values);
  }

  private @Nullable HashList hashes(Duration removalDelay) {
    Path file = values.get(RelayOptions.ALLOW_HASH_FILE).orElse(null);
    if (file == null) {
      return null;
    }
    HashList hashes =
        values.read(RelayOptions.ALLOW_HASH_FILE, _ -> new HashList(file, removalDelay));
    if (hashes != null && hashes.size() == 0) {
      values.warn("allow-hash-file %s is empty: every announce is rejected".formatted(file));
    }
    if (hashes != null && !hashes.warning().isEmpty()) {
      values.warn("allow-hash-file %s %s".formatted(file, hashes.warning()));
    }
    return hashes;
  }

  private TimeoutSettings timeouts() {
    return new TimeoutSettings(
        values.get(RelayOptions.HANDSHAKE_TIMEOUT),
        values.get(RelayOptions.MAX_WAIT),
        values.get(RelayOptions.IDLE_TIMEOUT),
        values.get(RelayOptions.HALF_CLOSE_TIMEOUT),
        values.get(RelayOptions.KEEPALIVE),
        values.get(RelayOptions.USER_TIMEOUT),
        values.get(RelayOptions.DRAIN_TIMEOUT));
  }

  /// Does not try io_uring if epoll is wanted.
  private TransportChoice transport() {
    String wanted = values.get(RelayOptions.TRANSPORT, "auto");
    if (wanted.equals(Transport.EPOLL.label())) {
      return new TransportChoice(Transport.EPOLL, "configured");
    }
    String fault = host.ioUringProbe().get();
    if (wanted.equals(Transport.IO_URING.label())) {
      if (fault != null) {
        values.refuseUnavailable(
            RelayOptions.TRANSPORT,
            "io_uring cannot be used here (%s); write auto or epoll".formatted(fault));
      }
      return new TransportChoice(Transport.IO_URING, "configured");
    }
    TransportChoice choice =
        fault == null
            ? new TransportChoice(Transport.IO_URING, "io_uring is available")
            : new TransportChoice(Transport.EPOLL, "io_uring is not available: " + fault);
    values.show(RelayOptions.TRANSPORT, choice.transport().label());
    return choice;
  }

  private record TransportChoice(Transport transport, String reason) {}

  private EngineSettings engine(Transport transport, int eventLoops, DescriptorPlan plan) {
    long minBudgetBytes = MIN_BUDGET_BYTES_PER_LOOP * eventLoops;
    long budgetBytes =
        values.get(
            RelayOptions.PIPE_BUDGET,
            Math.max(minBudgetBytes, host.limits().defaultPipeBudgetBytes()));
    if (budgetBytes < minBudgetBytes) {
      values.refuse(
          RelayOptions.PIPE_BUDGET,
          "too small: at least %s for %d event loops"
              .formatted(Sizes.format(minBudgetBytes), eventLoops));
      budgetBytes = minBudgetBytes;
    }
    return new EngineSettings(
        transport,
        eventLoops,
        values.get(RelayOptions.DATA_PATH),
        pipeSizeBytes(budgetBytes / eventLoops),
        budgetBytes,
        plan.maxPipes());
  }

  private int pipeSizeBytes(long budgetBytesPerLoop) {
    int bytes = Math.toIntExact(values.get(RelayOptions.PIPE_SIZE));
    if (bytes > budgetBytesPerLoop) {
      values.refuse(
          RelayOptions.PIPE_SIZE,
          "larger than the pipe budget of one event loop, %s: lower it, or raise --pipe-budget"
              .formatted(Sizes.format(budgetBytesPerLoop)));
    }
    int kernelMaxBytes = host.limits().pipeMaxSizeBytes();
    if (bytes > kernelMaxBytes && !host.limits().privileged()) {
      values.warn(
          "the kernel allows no pipes of %s, so they get 64KiB. Set the sysctl fs.pipe-max-size=%d, or use --pipe-size %s"
              .formatted(Sizes.format(bytes), bytes, Sizes.format(kernelMaxBytes)));
    }
    return bytes;
  }

  private DescriptorPlan descriptorPlan(int eventLoops) {
    try {
      return DescriptorPlan.of(host.limits().openFiles(), eventLoops);
    } catch (IllegalArgumentException e) {
      values.problems().add("descriptor limit", String.valueOf(e.getMessage()));
      return DescriptorPlan.of(Integer.MAX_VALUE, eventLoops); // to check the other values too
    }
  }

  private int maxLinks(DescriptorPlan plan, int eventLoops) {
    int withinHeap = HeapNeeds.maxLinks(host.heapBytes());
    int withinMemory = HeapNeeds.defaultMaxLinks(host.heapBytes(), host.limits().memoryBytes());
    int maxLinks = values.get(RelayOptions.MAX_LINKS, Math.min(plan.maxLinks(), withinMemory));
    if (maxLinks > plan.maxLinks()) {
      values.refuse(RelayOptions.MAX_LINKS, tooManyLinks(maxLinks, plan, eventLoops));
    } else if (maxLinks > withinHeap) {
      values.warn(
          "max-links %d: the heap of %dMiB has room for about %d links, and a relay that runs out of heap ends. Start the JVM with -Xmx%dm"
              .formatted(
                  maxLinks,
                  host.heapBytes() >> 20,
                  withinHeap,
                  (HeapNeeds.heapBytesFor(maxLinks) >> 20) + 1));
    }
    return maxLinks;
  }

  private String tooManyLinks(int maxLinks, DescriptorPlan plan, int eventLoops) {
    String allowed =
        "%d file descriptors are enough for %d links"
            .formatted(host.limits().openFiles(), plan.maxLinks());
    long needed = DescriptorPlan.openFilesFor(maxLinks, eventLoops);
    return needed > Integer.MAX_VALUE
        ? allowed
        : "%s: lower it, or raise the limit (ulimit -n, LimitNOFILE) to %d"
            .formatted(allowed, needed);
  }
}
