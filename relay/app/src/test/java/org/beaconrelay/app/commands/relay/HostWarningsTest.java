package org.beaconrelay.app.commands.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.commands.doctor.KernelLimits;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.server.HostLimits;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class HostWarningsTest {
  private static final HostLimits GOOD = new HostLimits(1 << 20, 1 << 20, 0, false, 8L << 30);
  private static final HostLimits POOR = new HostLimits(4096, 1 << 16, 16_384, false, 128L << 20);

  private @Nullable Long epollWatches;
  private @Nullable Long trackedConnections;

  private List<String> warnings(HostLimits limits, @Nullable Integer somaxconn, String... flags) {
    Host host = new Host(limits, 192L << 20, 2, false, () -> null);
    OptionReader values = Flags.values(RelayOptions.ALL, flags);
    Long acceptQueue = somaxconn == null ? null : Long.valueOf(somaxconn);
    return HostWarnings.of(
        RelayHostCheck.check(RelayConfig.parse(values), host, Purpose.START, values),
        new KernelLimits(acceptQueue, null, null, epollWatches, trackedConnections, null, 4096));
  }

  @Test
  void doesNotWarnOnAGoodHost() {
    assertThat(warnings(GOOD, 4096)).isEmpty();
  }

  /// The configuration has its own warning about the pipe size.
  @Test
  void warnsLikeDoctorExceptOfThePipeSize() {
    assertThat(warnings(POOR, 128))
        .containsExactly(
            "host: descriptor limit is 4096: enough for 3444 links. To allow 181888, set"
                + " LimitNOFILE=1048576 (ulimit -n)",
            "host: net.core.somaxconn is 128: the kernel may drop new connections when many come"
                + " at once. Set the sysctl net.core.somaxconn=4096",
            "host: memory is 128MiB: too little for a busy relay: use at least 256MiB");
  }

  @Test
  void warnsIfThePipePagesAreTooFewForTheBudget() {
    HostLimits limits = new HostLimits(1 << 20, 1 << 20, 16_384, false, 8L << 30);
    String pages =
        "host: fs.pipe-user-pages-soft is 16384 pages: enough for 48MiB of pipes. Set the sysctl"
            + " fs.pipe-user-pages-soft=";
    assertThat(warnings(limits, 4096)).containsExactly(pages + "87384 to allow 256MiB");
    assertThat(warnings(limits, 4096, "--pipe-budget", "65MiB"))
        .as("more than the pages allow")
        .containsExactly(pages + "22188 to allow 65MiB");
    assertThat(warnings(limits, 4096, "--pipe-budget", "64MiB")).as("the exact limit").isEmpty();
  }

  @Test
  void doesNotWarnOfDescriptorsWithExplicitMaxLinks() {
    HostLimits limits = new HostLimits(4096, 1 << 20, 0, false, 8L << 30);
    assertThat(warnings(limits, 4096, "--max-links", "100")).isEmpty();
  }

  @Test
  void comparesTheKernelsLimitsWithMaxLinks() {
    epollWatches = 100_000L;
    trackedConnections = 65_536L;
    assertThat(warnings(GOOD, 4096, "--max-links", "150000", "--transport", "epoll"))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("host: fs.epoll.max_user_watches is 100000: "),
            second -> assertThat(second).endsWith("nf_conntrack_max=300000, or --max-links 58255"));
    assertThat(warnings(GOOD, 4096)).singleElement().asString().contains("nf_conntrack_max");
    assertThat(warnings(GOOD, 4096, "--max-links", "58255", "--transport", "epoll")).isEmpty();
  }

  @Test
  void warnsOfTheMemoryForLinksOnlyIfTheirNumberIsSet() {
    HostLimits small = new HostLimits(1 << 20, 1 << 20, 0, false, 512L << 20);
    assertThat(warnings(small, 4096)).isEmpty();
    assertThat(warnings(small, 4096, "--max-links", "150000"))
        .singleElement()
        .asString()
        .startsWith("host: memory for links is 829MiB: ");
  }

  @Test
  void comparesKeepaliveWithLoadBalancers() {
    assertThat(warnings(GOOD, 4096, "--keepalive", "5m,10s,3"))
        .containsExactly(
            "host: keepalive is 5m: Azure LB drops connections that are idle for 240s. Set a"
                + " shorter --keepalive",
            "host: keepalive is 5m: OCI NLB drops connections that are idle for 300s. Set a"
                + " shorter --keepalive");
  }

  @Test
  void doesNotWarnIfSomaxconnIsUnknown() {
    assertThat(warnings(GOOD, null)).isEmpty();
  }
}
