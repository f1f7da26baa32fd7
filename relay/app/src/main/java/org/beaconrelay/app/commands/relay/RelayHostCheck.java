package org.beaconrelay.app.commands.relay;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.app.values.ListenAddresses;
import org.beaconrelay.app.values.Sizes;
import org.beaconrelay.server.DescriptorPlan;
import org.beaconrelay.server.HeapNeeds;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.ListenSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/// The check of a [RelayConfig] against the host. It derives defaults, and reads files.
final class RelayHostCheck {
  private static final long MIN_BUDGET_BYTES_PER_LOOP = 65_536;

  private final RelayConfig config;
  private final RelayConfig.AtRestart fixed;
  private final Host host;
  private final Findings findings;

  private RelayHostCheck(RelayConfig config, Host host, Findings findings) {
    this.config = config;
    this.fixed = config.atRestart();
    this.host = host;
    this.findings = findings;
  }

  /// @return usable only if `findings` has no problems afterwards
  static CheckedRelay check(RelayConfig config, Host host, Purpose purpose, Findings findings) {
    return new RelayHostCheck(config, host, findings).check(purpose);
  }

  private CheckedRelay check(Purpose purpose) {
    List<InetSocketAddress> addresses =
        findings.orDerived(
            RelayOptions.LISTEN,
            fixed.listen().find(findings),
            ListenAddresses.everywhere(host.ipv6()));
    RelayTls tls = RelayTls.load(fixed.tls(), findings);
    TransportChoice choice = transport();
    int eventLoops =
        findings.orDerived(
            RelayOptions.EVENT_LOOPS,
            fixed.engine().eventLoops(),
            Math.min(host.cores(), RelayOptions.MAX_EVENT_LOOPS));
    DescriptorPlan plan = descriptorPlan(eventLoops);
    EngineSettings engine = engine(choice.transport(), eventLoops, plan);
    LimitSettings limits = config.limits(maxLinks(plan, eventLoops));
    HashList hashes = fixed.hashFile().map(this::hashes).orElse(null);
    CheckedCluster cluster = CheckedCluster.check(fixed.cluster(), fixed.requireProof(), findings);
    warnOfOpenProxies(config, findings);
    return new CheckedRelay(
        config,
        new RelaySettings(
            new ListenSettings(addresses, tls.identity(), fixed.requireProof()),
            config.access(hashes),
            engine,
            limits,
            fixed.timeouts(),
            cluster == null ? null : cluster.hops()),
        tls,
        hashes,
        fixed.admin().get(findings),
        fixed.log().check(purpose, findings),
        cluster,
        choice.reason(),
        host);
  }

  static void warnOfOpenProxies(RelayConfig config, Findings findings) {
    if (config.atRestart().proxies().stream().anyMatch(range -> range.prefixLength() == 0)) {
      findings.warn(
          "proxy-protocol-from contains all addresses: every client can claim any source address."
              + " Name only your proxies");
    }
  }

  private @Nullable HashList hashes(Path file) {
    HashList hashes =
        findings.read(
            RelayOptions.ALLOW_HASH_FILE,
            file,
            _ -> new HashList(file, fixed.timeouts().removal()));
    if (hashes != null && hashes.size() == 0) {
      findings.warn("allow-hash-file %s is empty: every announce is rejected".formatted(file));
    }
    if (hashes != null && !hashes.warning().isEmpty()) {
      findings.warn("allow-hash-file %s %s".formatted(file, hashes.warning()));
    }
    return hashes;
  }

  /// Does not try io_uring if epoll is wanted.
  private TransportChoice transport() {
    String wanted = findings.orDerived(RelayOptions.TRANSPORT, fixed.engine().transport(), "auto");
    if (wanted.equals(Transport.EPOLL.label())) {
      return new TransportChoice(Transport.EPOLL, "configured");
    }
    String fault = host.ioUringProbe().get();
    if (wanted.equals(Transport.IO_URING.label())) {
      if (fault != null) {
        findings.refuseUnavailable(
            RelayOptions.TRANSPORT,
            "io_uring cannot be used here (%s); write auto or epoll".formatted(fault));
      }
      return new TransportChoice(Transport.IO_URING, "configured");
    }
    TransportChoice choice =
        fault == null
            ? new TransportChoice(Transport.IO_URING, "io_uring is available")
            : new TransportChoice(Transport.EPOLL, "io_uring is not available: " + fault);
    findings.show(RelayOptions.TRANSPORT, choice.transport().label());
    return choice;
  }

  private record TransportChoice(Transport transport, String reason) {}

  private EngineSettings engine(Transport transport, int eventLoops, DescriptorPlan plan) {
    long minBudgetBytes = MIN_BUDGET_BYTES_PER_LOOP * eventLoops;
    long budgetBytes =
        findings.orDerived(
            RelayOptions.PIPE_BUDGET,
            fixed.engine().pipeBudgetBytes(),
            Math.max(minBudgetBytes, host.limits().defaultPipeBudgetBytes()));
    if (budgetBytes < minBudgetBytes) {
      findings.refuse(
          RelayOptions.PIPE_BUDGET,
          "too small: at least %s for %d event loops"
              .formatted(Sizes.format(minBudgetBytes), eventLoops));
      budgetBytes = minBudgetBytes;
    }
    return new EngineSettings(
        transport,
        eventLoops,
        fixed.engine().dataPath(),
        pipeSizeBytes(budgetBytes / eventLoops),
        budgetBytes,
        plan.maxPipes());
  }

  private int pipeSizeBytes(long budgetBytesPerLoop) {
    int bytes = fixed.engine().pipeSizeBytes();
    if (bytes > budgetBytesPerLoop) {
      findings.refuse(
          RelayOptions.PIPE_SIZE,
          "larger than the pipe budget of one event loop, %s: lower it, or raise --pipe-budget"
              .formatted(Sizes.format(budgetBytesPerLoop)));
    }
    int kernelMaxBytes = host.limits().pipeMaxSizeBytes();
    if (bytes > kernelMaxBytes && !host.limits().privileged()) {
      findings.warn(
          "the kernel allows no pipes of %s, so they get 64KiB. Set the sysctl fs.pipe-max-size=%d, or use --pipe-size %s"
              .formatted(Sizes.format(bytes), bytes, Sizes.format(kernelMaxBytes)));
    }
    return bytes;
  }

  private DescriptorPlan descriptorPlan(int eventLoops) {
    try {
      return DescriptorPlan.of(host.limits().openFiles(), eventLoops);
    } catch (IllegalArgumentException e) {
      findings.problems().add("descriptor limit", String.valueOf(e.getMessage()));
      return DescriptorPlan.of(Integer.MAX_VALUE, eventLoops); // to check the other values too
    }
  }

  private int maxLinks(DescriptorPlan plan, int eventLoops) {
    int withinHeap = HeapNeeds.maxLinks(host.heapBytes());
    int withinMemory = HeapNeeds.defaultMaxLinks(host.heapBytes(), host.limits().memoryBytes());
    int maxLinks =
        findings.orDerived(
            RelayOptions.MAX_LINKS, fixed.maxLinks(), Math.min(plan.maxLinks(), withinMemory));
    if (maxLinks > plan.maxLinks()) {
      findings.refuse(RelayOptions.MAX_LINKS, tooManyLinks(maxLinks, plan, eventLoops));
    } else if (maxLinks > withinHeap) {
      findings.warn(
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
