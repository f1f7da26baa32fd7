package org.beaconrelay.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.app.commands.relay.BenchRelay;
import org.beaconrelay.bench.RelayRole;
import org.beaconrelay.server.link.Link;
import org.jspecify.annotations.NullUnmarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;

/// A relay's own work for 100,000 idle links. TCP's keepalive probes never wake it: the kernel
/// sends and answers them.
@NullUnmarked
public class KeepaliveBenchmark extends RelayRole {
  /// A frame of 8 bytes in a TLS record.
  private static final int PING_BYTES = 30;

  private final ByteBuffer message = ByteBuffer.allocateDirect(PING_BYTES);
  private BenchShard loop;
  private BenchShard.Wire wire;
  private List<Link> brokers;
  private int next;

  @Setup
  public void open() throws IOException, InterruptedException {
    loop = new BenchShard(BenchRelay.of(false, "epoll").settings(), null);
    wire = loop.new Wire();
    brokers = wire.openManyPairs();
  }

  /// The PING of an idle tunnel passes its pair. The time includes the endpoints' write and read.
  @Benchmark
  public ByteBuffer ping() throws IOException, InterruptedException {
    next = (next + 1) % brokers.size();
    wire.send(brokers.get(next), message.clear());
    return wire.receive(brokers.get(next), PING_BYTES);
  }

  /// The self-audit, which is the only recurring work that visits all links.
  @Benchmark
  public void audit() throws InterruptedException {
    CompletableFuture<Census> census = new CompletableFuture<>();
    loop.shard.census(census);
    while (!census.isDone()) {
      loop.runAction();
    }
    if (census.join().links() != BenchShard.MANY_LINKS || !census.join().faults().isEmpty()) {
      throw new IllegalStateException("the audit has found " + census.join());
    }
  }
}
