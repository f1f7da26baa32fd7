package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.app.admin.metrics.Metric.counter;
import static org.beaconrelay.app.admin.metrics.Metric.gauge;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.facts.BridgeCas;
import org.beaconrelay.app.admin.facts.RelayFacts;
import org.beaconrelay.app.admin.facts.SelfAudit;
import org.beaconrelay.app.admin.metrics.Metric.Sample;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.server.Census;
import org.beaconrelay.server.LoopStatus;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.ShardTiming;

/// The metrics of a relay, in addition to [ProcessMetrics], and what they are read from.
public record RelayMetrics(
    Relay relay, Census census, BridgeCas traffic, RelayFacts facts, SelfAudit audit) {
  public static final List<Metric<RelayMetrics>> ALL =
      List.of(
          count("beacon_links_opened_total", "Accepted links.", Counter.LINKS_OPENED),
          counter(
              "beacon_links_closed_total",
              "reason",
              "Closed links.",
              now -> Sample.each(CloseReason.values(), now.relay::closedCount)),
          counter(
              "beacon_refusals_total",
              "reason",
              "Rejected links, counted when closed. Part of beacon_links_closed_total.",
              now ->
                  Sample.each(
                      RejectReason.values(),
                      reason -> now.relay.closedCount(CloseReason.of(reason)))),
          counter(
              "beacon_limited_links_total",
              "limit",
              "Links that a limit rejected or closed.",
              now -> Sample.each(LinkRefusal.values(), now.relay::count)),
          count(
              "beacon_untold_links_total",
              "Rejected links that the relay reset without sending a reject code.",
              Counter.CLOSED_UNTOLD),
          count(
              "beacon_delayed_links_total",
              "Links delayed because their source opened links too fast.",
              Counter.LINKS_DELAYED),
          gauge(
              "beacon_links",
              "state",
              "Open links: pending (announce or proof not complete), waiting, paired, or refused"
                  + " (rejected, not closed yet).",
              now ->
                  Stream.of(
                      new Sample(now.census.pendingLinks(), "pending"),
                      new Sample(now.census.waitingLinks(), "waiting"),
                      new Sample(now.census.pairedLinks(), "paired"),
                      new Sample(now.census.refusedLinks(), "refused"))),
          gauge(
              "beacon_waiting_brokers",
              "Broker links that wait for a bridge.",
              now -> now.census.waitingBrokers()),
          gauge(
              "beacon_links_limit",
              "Limit on open links.",
              now -> now.facts.settings().limits().maxLinks()),
          gauge(
              "beacon_busiest_source_links",
              "Open links of the source with the most links. Paired bridge links do not count.",
              now -> now.relay.mostLinksOfOneSource()),
          gauge(
              "beacon_source_links_limit",
              "",
              "Value of --max-links-per-address, absent if off.",
              now ->
                  Stream.ofNullable(now.facts.maxLinksPerSource()).map(most -> new Sample(most))),
          count("beacon_pairs_opened_total", "Opened pairs.", Counter.PAIRS_OPENED),
          count("beacon_pairs_closed_total", "Closed pairs.", Counter.PAIRS_CLOSED),
          gauge("beacon_pairs", "Open pairs.", now -> now.census.pairs()),
          counter(
              "beacon_bytes_total",
              "direction",
              "Delivered bytes. A byte counts when the kernel has accepted it for sending.",
              now ->
                  Stream.of(
                      new Sample(now.relay.count(Counter.BYTES_TO_BRIDGE), "to_bridge"),
                      new Sample(now.relay.count(Counter.BYTES_TO_BROKER), "to_broker"))),
          gauge(
              "beacon_ca_pairs",
              "ca, name",
              "Open pairs of each of the %d busiest bridge CAs, and of all the rest as 'other'."
                  .formatted(BridgeCas.LISTED_CAS),
              now ->
                  now.cas().map(ca -> new Sample(ca.rates().pairs(), ca.pseudonym(), ca.title()))),
          gauge(
              "beacon_ca_bytes_per_second",
              "ca, name, direction",
              "Byte rate of the bridge CAs in beacon_ca_pairs, over the last 2 to 4 s.",
              now -> now.cas().flatMap(RelayMetrics::rates)),
          counter(
              "beacon_spliced_bytes_total",
              "Bytes moved only inside the kernel.",
              now ->
                  Math.max(
                      0,
                      now.relay.count(Counter.BYTES_TO_BRIDGE)
                          + now.relay.count(Counter.BYTES_TO_BROKER)
                          - now.relay.count(Counter.BYTES_COPIED))),
          count(
              "beacon_copied_bytes_total",
              "Bytes copied through this process, with --data-path copy.",
              Counter.BYTES_COPIED),
          gauge(
              "beacon_pipes",
              "Open pipes, whether they hold bytes or not.",
              now -> now.census.held().pipes()),
          gauge(
              "beacon_pipes_leased",
              "Pipes that hold bytes.",
              now -> now.census.held().leasedPipes()),
          gauge(
              "beacon_pipes_limit",
              "Maximum number of pipes.",
              now -> now.facts.settings().engine().maxPipes()),
          gauge(
              "beacon_pipe_capacity_bytes",
              "Total capacity that the kernel has granted to the pipes.",
              now -> now.census.held().pipeCapacityBytes()),
          gauge(
              "beacon_pipe_budget_bytes",
              "Limit on the total capacity of the pipes.",
              now -> now.facts.settings().engine().pipeBudgetBytes()),
          count(
              "beacon_pipe_waits_total",
              "How often a direction of a pair has waited for a free pipe.",
              Counter.PIPE_WAITS),
          count(
              "beacon_rate_waits_total",
              "How often a direction of a pair has waited because of a byte rate limit.",
              Counter.RATE_WAITS),
          count(
              "beacon_accept_pauses_total",
              "Pauses in accepting links, for lack of file descriptors.",
              Counter.ACCEPT_PAUSES),
          timing(
              "beacon_handshake_seconds",
              "Time from accept to the complete ANNOUNCE, including outer TLS and proof.",
              ShardTiming.HANDSHAKE),
          timing("beacon_wait_seconds", "Time from WAITING to PAIRED.", ShardTiming.WAIT),
          timing(
              "beacon_pairing_seconds",
              "Time from the complete ANNOUNCE of a pair's second link until both get PAIRED.",
              ShardTiming.PAIRING),
          timing(
              "beacon_event_loop_delay_seconds",
              "Time that a new task waits for an event loop, sampled every 5 s and at each scrape.",
              ShardTiming.LOOP_DELAY),
          gauge(
              "beacon_event_loops",
              "Event loops, each with one thread.",
              now -> now.facts.settings().engine().eventLoops()),
          counter(
              "beacon_event_loop_cpu_seconds_total",
              "loop",
              "User and system CPU time. At 1 s per second, the event loop is saturated.",
              now -> now.eachLoop(loop -> loop.cpuNs() / 1e9)),
          gauge(
              "beacon_event_loop_pairs",
              "loop",
              "Open pairs.",
              now -> now.eachLoop(LoopStatus::pairs)),
          counter(
              "beacon_event_loop_bytes_total",
              "loop",
              "Delivered bytes, in both directions.",
              now -> now.eachLoop(loop -> (double) loop.movedBytes())),
          count(
              "beacon_pair_moves_total",
              "Moves of busy pairs to a less loaded event loop.",
              Counter.PAIRS_MOVED),
          gauge(
              "beacon_replicas",
              "Connected replicas, including this one.",
              now -> 1 + now.facts.members().size()),
          gauge(
              "beacon_replicas_absent",
              "Replicas in --cluster-peers or --cluster-dns that are not connected.",
              now -> now.facts.absentMembers().size()),
          gauge(
              "beacon_replicas_enabled",
              "1 if --cluster-listen is set.",
              now -> now.facts.cluster() == null ? 0 : 1),
          counter(
              "beacon_replica_changes_total",
              "How often another replica has joined or left.",
              now -> now.facts.cluster() == null ? 0 : now.facts.cluster().changes()),
          counter(
              "beacon_replica_strangers_total",
              "port",
              "Connections closed because they did not authenticate as a replica.",
              now ->
                  Stream.of(
                      new Sample(
                          now.facts.cluster() == null ? 0 : now.facts.cluster().strangers(),
                          "cluster"),
                      new Sample(now.relay.count(Counter.HOPS_REFUSED), "hops"))),
          gauge(
              "beacon_remote_bridges",
              "Bridge links known to wait at other replicas.",
              now -> now.census.held().remoteBridges()),
          counter(
              "beacon_hops_total",
              "result",
              "Attempts to pair a broker here with a bridge at another replica. The result is"
                  + " paired, late (the bridge's link was no longer waiting), or failed.",
              now ->
                  Stream.of(
                      new Sample(now.relay.count(Counter.HOPS_PAIRED), "paired"),
                      new Sample(now.relay.count(Counter.HOPS_LATE), "late"),
                      new Sample(now.relay.count(Counter.HOPS_FAILED), "failed"))),
          timing(
              "beacon_hop_seconds",
              "Time from choosing a bridge at another replica until the broker gets PAIRED.",
              ShardTiming.HOP),
          gauge(
              "beacon_certificate_expiry_timestamp_seconds",
              "",
              "Unix time when the relay's certificate expires. Absent with --tls off.",
              now ->
                  Stream.ofNullable(now.facts.certificate().get())
                      .map(own -> new Sample(own.getNotAfter().toInstant().getEpochSecond()))),
          gauge(
              "beacon_certificate_lifetime_seconds",
              "",
              "Total lifetime of the relay's certificate.",
              now ->
                  Stream.ofNullable(now.facts.certificate().get())
                      .map(own -> new Sample(Validity.lifetime(own).toSeconds()))),
          counter(
              "beacon_log_records_written_total",
              "Records written to the connection log.",
              now -> now.facts.log().written()),
          counter(
              "beacon_log_records_dropped_total",
              "Records lost because the log was slow, full or unwritable.",
              now -> now.facts.log().dropped()),
          gauge(
              "beacon_self_audit_ok",
              "1 if the counters match the actual links, pairs and pipes.",
              now -> now.audit.isOk() ? 1 : 0),
          counter("beacon_self_audits_total", "Completed self-audits.", now -> now.audit.audits()),
          counter(
              "beacon_self_audit_failures_total",
              "Self-audits that found a difference.",
              now -> now.audit.failures()),
          count("beacon_bugs_total", "Links closed because of a bug in Beacon.", Counter.BUGS));

  private Stream<BridgeCas.Ca> cas() {
    return Stream.concat(
        traffic.busiest().stream(),
        Stream.of(new BridgeCas.Ca("other", null, traffic.other().rates())));
  }

  private static Stream<Sample> rates(BridgeCas.Ca ca) {
    return Stream.of(
        new Sample(ca.rates().toBridgeBytesPerSecond(), ca.pseudonym(), ca.title(), "to_bridge"),
        new Sample(ca.rates().toBrokerBytesPerSecond(), ca.pseudonym(), ca.title(), "to_broker"));
  }

  private Stream<Sample> eachLoop(ToDoubleFunction<LoopStatus> value) {
    List<LoopStatus> loops = census.loops();
    return IntStream.range(0, loops.size())
        .mapToObj(i -> new Sample(value.applyAsDouble(loops.get(i)), String.valueOf(i)));
  }

  private static Metric<RelayMetrics> count(String key, String doc, Counter counter) {
    return counter(key, doc, now -> now.relay.count(counter));
  }

  private static Metric<RelayMetrics> timing(String key, String doc, ShardTiming timing) {
    return Metric.histogram(key, doc, now -> now.relay.timing(timing));
  }
}
