package org.beaconrelay.perf.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.pairs.PairSockets;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.results.Figure;
import org.jspecify.annotations.Nullable;

/// Opens pairs that carry random numbers of bytes and end in different ways, and compares every
/// byte count of the relay with what was sent and received: in its connection log, in its metrics,
/// and in its disclosure while links are open.
///
/// Everything has arrived before a pair ends, also by a reset. Otherwise only the relay could know
/// how much it has delivered.
///
/// @param log the relay's connection log, with whole pair_ids
/// @param admin the address of its admin port
/// @param left the number of pairs that are not open yet
/// @param carried the bytes that each pair has carried, by pair_id
record Accounting(
    PairSource source, Path log, String admin, AtomicInteger left, Map<Long, Carried> carried) {
  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LOG_START_TIMEOUT = Duration.ofSeconds(5);
  private static final int PROGRESS_PAIRS = 100;
  private static final int SMALL_BYTES = 200;
  private static final int MEDIUM_BYTES = 20_000;
  private static final int LARGE_BYTES = 2_000_000;

  record Carried(long fromBridge, long fromBroker) {}

  /// The bytes of one link: at its endpoint, and as the relay has counted them.
  private record LinkBytes(
      String pairId, boolean isBridge, long sent, long received, long countedFrom, long countedTo) {
    static final String CSV_HEADER =
        "pair_id,role,sent_bytes,logged_bytes_from,received_bytes,logged_bytes_to\n";

    String toCsv() {
      return String.format(
          Locale.ROOT,
          "%s,%s,%d,%d,%d,%d\n",
          pairId,
          isBridge ? "bridge" : "broker",
          sent,
          countedFrom,
          received,
          countedTo);
    }
  }

  /// @param csv gets a row for each link
  /// @throws IOException if a count is wrong or missing
  static Map<Figure, Double> check(
      PairSource source, int pairs, int callers, Path log, String admin, @Nullable Path csv)
      throws IOException, InterruptedException {
    // A relay opens its log a moment after it is ready.
    if (!Load.await(LOG_START_TIMEOUT, () -> Files.exists(log))) {
      throw new IOException(
          "there is no %s: start the relay with --connection-log %s".formatted(log, log));
    }
    Accounting accounting =
        new Accounting(source, log, admin, new AtomicInteger(pairs), new ConcurrentHashMap<>());
    long countedBefore = accounting.countedBytes();
    long startNs = System.nanoTime();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Void>> all =
          IntStream.range(0, callers)
              .mapToObj(seed -> threads.submit(() -> accounting.run(new SplittableRandom(seed))))
              .toList();
      try {
        for (Future<Void> each : all) {
          each.get();
        }
      } finally {
        accounting.left.set(0);
        threads.shutdownNow();
      }
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new IOException(cause.getMessage(), cause);
    }
    double seconds = (System.nanoTime() - startNs) / 1e9;
    accounting.compareDisclosure(callers);
    long loggedBytes = accounting.compareLog(csv);
    long countedBytes = accounting.compareMetrics(countedBefore);
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    figures.put(Figure.PER_SECOND, pairs / seconds);
    figures.put(Figure.COUNTED, 2.0 * accounting.carried.size());
    figures.put(Figure.SENT_BY_BRIDGES, (double) accounting.sum(Carried::fromBridge));
    figures.put(Figure.SENT_BY_BROKERS, (double) accounting.sum(Carried::fromBroker));
    figures.put(Figure.SENT, (double) accounting.sentBytes());
    figures.put(Figure.IN_LOG, (double) loggedBytes);
    figures.put(Figure.IN_METRICS, (double) countedBytes);
    return figures;
  }

  private long sum(ToLongFunction<Carried> bytes) {
    return carried.values().stream().mapToLong(bytes).sum();
  }

  private long sentBytes() {
    return sum(Carried::fromBridge) + sum(Carried::fromBroker);
  }

  private Void run(SplittableRandom random) throws IOException {
    while (left.getAndDecrement() > 0) {
      if (left.get() % PROGRESS_PAIRS == 0) {
        Progress.update("%d pairs left".formatted(left.get()));
      }
      try (PairSockets pair = source.open()) {
        exchange(pair, random);
        end(pair, random.nextInt(4));
      }
    }
    return null;
  }

  private void exchange(PairSockets pair, SplittableRandom random) throws IOException {
    int fromBridge = length(random);
    int fromBroker = length(random);
    transfer(pair.bridge(), pair.broker(), fromBridge);
    transfer(pair.broker(), pair.bridge(), fromBroker);
    carried.put(pair.id(), new Carried(fromBridge, fromBroker));
  }

  /// Mostly small, sometimes more than the buffers on the way.
  private static int length(SplittableRandom random) {
    return switch (random.nextInt(100)) {
      case 0 -> random.nextInt(LARGE_BYTES);
      case 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 -> random.nextInt(MEDIUM_BYTES);
      case 11, 12, 13, 14, 15 -> 0;
      default -> random.nextInt(SMALL_BYTES);
    };
  }

  private static void transfer(SocketChannel from, SocketChannel to, int length)
      throws IOException {
    Thread sender =
        Thread.startVirtualThread(
            () -> {
              try {
                ByteBuffer sent = ByteBuffer.allocate(length);
                while (sent.hasRemaining()) {
                  from.write(sent);
                }
              } catch (IOException _) {
                // The receiver notices it.
              }
            });
    ByteBuffer received = ByteBuffer.allocate(length);
    while (received.hasRemaining()) {
      if (to.read(received) < 0) {
        throw new EOFException("a pair ended before its bytes had arrived");
      }
    }
    try {
      sender.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void end(PairSockets pair, int way) throws IOException {
    switch (way) {
      case 0 -> pair.bridge().setOption(StandardSocketOptions.SO_LINGER, 0).close();
      case 1 -> pair.broker().setOption(StandardSocketOptions.SO_LINGER, 0).close();
      case 2 -> pair.bridge().shutdownOutput();
      default -> {
        pair.broker().shutdownOutput();
        requireEnd(pair.bridge());
        pair.bridge().shutdownOutput();
        requireEnd(pair.broker());
      }
    }
  }

  private static void requireEnd(SocketChannel channel) throws IOException {
    if (channel.read(ByteBuffer.allocate(1)) >= 0) {
      throw new IOException("a pair delivered more than was sent");
    }
  }

  // ---- the admin port

  private String get(String path) throws IOException {
    try (InputStream answer = URI.create("http://" + admin + path).toURL().openStream()) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// All bytes that the relay has delivered, by its metrics.
  private long countedBytes() throws IOException {
    return get("/metrics")
        .lines()
        .filter(line -> line.startsWith("beacon_bytes_total{"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(" ") + 1)))
        .sum();
  }

  /// @return the bytes that the metrics have counted since then
  private long compareMetrics(long countedBefore) throws IOException {
    long sent = sentBytes();
    long counted = countedBytes() - countedBefore;
    if (counted != sent) {
      throw new IOException(
          "the metrics say %d bytes, but %d were sent. Nobody else may use the relay"
              .formatted(counted, sent));
    }
    return counted;
  }

  private void compareDisclosure(int pairs) throws IOException {
    List<PairSockets> open = new ArrayList<>();
    try {
      while (open.size() < pairs) {
        open.add(source.open());
        exchange(open.getLast(), new SplittableRandom(open.size()));
      }
      int found = 0;
      for (JsonNode link : new ObjectMapper().readTree(get("/disclose")).get("links")) {
        found += compare(link) == null ? 0 : 1;
      }
      if (found != 2 * pairs) {
        throw new IOException("the relay discloses %d of %d links".formatted(found, 2 * pairs));
      }
    } finally {
      IdleLinks.close(open);
    }
  }

  // ---- the log

  /// @return the bytes that the relay has logged
  private long compareLog(@Nullable Path csv) throws IOException, InterruptedException {
    if (!Load.await(LOG_TIMEOUT, () -> missing() == 0)) {
      throw new IOException("%d links are missing in %s".formatted(missing(), log));
    }
    try (Writer rows = csv == null ? Writer.nullWriter() : Files.newBufferedWriter(csv)) {
      rows.write(LinkBytes.CSV_HEADER);
      return readLog(rows).getSum();
    }
  }

  /// The number of links that are not logged yet.
  private long missing() throws IOException {
    return 2L * carried.size() - readLog(Writer.nullWriter()).getCount();
  }

  /// @return the logged bytes from each link
  private LongSummaryStatistics readLog(Writer rows) throws IOException {
    LongSummaryStatistics found = new LongSummaryStatistics();
    try (Stream<Path> files = Files.list(log.toAbsolutePath().getParent())) {
      String name = log.getFileName().toString();
      for (Path file :
          files.filter(each -> each.getFileName().toString().startsWith(name)).toList()) {
        read(file, found, rows);
      }
    }
    return found;
  }

  private void read(Path file, LongSummaryStatistics found, Writer rows) throws IOException {
    ObjectMapper json = new ObjectMapper();
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        // The relay can still be writing the last line.
        LinkBytes link = line.endsWith("}") ? compare(json.readTree(line)) : null;
        if (link != null) {
          found.accept(link.countedFrom());
          rows.write(link.toCsv());
        }
      }
    }
  }

  /// @return null if this is not one of the links
  private @Nullable LinkBytes compare(JsonNode link) throws IOException {
    JsonNode id = link.get("pair_id");
    Carried pair = id.isNull() ? null : carried.get(Long.parseUnsignedLong(id.asText(), 16));
    if (pair == null) {
      return null;
    }
    boolean isBridge = link.get("role").asText().equals("bridge");
    long from = isBridge ? pair.fromBridge() : pair.fromBroker();
    long to = isBridge ? pair.fromBroker() : pair.fromBridge();
    long countedFrom = link.get("bytes_from").asLong();
    long countedTo = link.get("bytes_to").asLong();
    if (countedFrom != from || countedTo != to) {
      throw new IOException(
          "the relay has counted wrong: %d bytes from this link and %d to it were sent, but it says %s"
              .formatted(from, to, link));
    }
    return new LinkBytes(id.asText(), isBridge, from, to, countedFrom, countedTo);
  }
}
