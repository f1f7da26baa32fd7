package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.beaconrelay.perf.fleet.Transfer;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;

/// Measures how long a [Transfer] on a new connection takes, beside idle or busy connections.
///
/// **Owns:** the idle or busy connections.
final class Transfers implements Closeable {
  private static final int MIB = 1 << 20;
  private static final Transfer REQUEST = Transfer.of(0, 500);
  private static final int MAX_OTHERS = 100_000;

  /// Less than the backlog of a listener.
  private static final int OPENED_AT_ONCE = 40;

  private record Size(Figure download, Figure upload, int bytes, int repeats) {}

  private static final List<Size> SIZES =
      List.of(
          new Size(Figure.DOWNLOAD_SMALL, Figure.UPLOAD_SMALL, 200 << 10, 5),
          new Size(Figure.DOWNLOAD_MEDIUM, Figure.UPLOAD_MEDIUM, 2 * MIB, 3),
          new Size(Figure.DOWNLOAD_LARGE, Figure.UPLOAD_LARGE, 50 * MIB, 1));

  private final PairSource source;
  private final Duration interval;
  private final List<SocketChannel> others = Collections.synchronizedList(new ArrayList<>());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private Transfers(PairSource source, Scenario scenario) {
    this.source = source;
    this.interval = scenario.duration("interval");
  }

  static Map<Figure, Double> oneAtATime(PairSource source, Scenario scenario)
      throws IOException, InterruptedException {
    try (Transfers transfers = new Transfers(source, scenario)) {
      for (int left = scenario.number("idle", 0, MAX_OTHERS); left > 0; left -= OPENED_AT_ONCE) {
        for (Future<?> request : transfers.start(Math.min(left, OPENED_AT_ONCE), REQUEST)) {
          await(request);
        }
      }
      transfers.timeMs(Transfer.of(20 * MIB, 20 * MIB)); // Java compiles meanwhile
      Map<Figure, Double> figures = new EnumMap<>(Figure.class);
      for (Size size : SIZES) {
        figures.put(size.download(), transfers.medianMs(false, size));
        figures.put(size.upload(), transfers.medianMs(true, size));
      }
      return figures;
    }
  }

  static Map<Figure, Double> besideOthers(PairSource source, Scenario scenario)
      throws IOException, InterruptedException {
    String direction = scenario.text("direction");
    if (!List.of("down", "up").contains(direction)) {
      throw new IllegalArgumentException("direction=%s: write down or up".formatted(direction));
    }
    try (Transfers transfers = new Transfers(source, scenario)) {
      List<Future<?>> busy =
          transfers.start(
              scenario.number("transfers", 0, MAX_OTHERS),
              oneWay(direction.equals("up"), Integer.MAX_VALUE));
      Thread.sleep(scenario.duration("warmup"));
      List<Double> timesMs = new ArrayList<>();
      long endNs = System.nanoTime() + scenario.duration("duration").toNanos();
      do {
        timesMs.add(transfers.timeMs(REQUEST));
      } while (System.nanoTime() - endNs < 0);
      for (Future<?> transfer : busy) {
        if (transfer.isDone()) {
          await(transfer);
          throw new IOException("a transfer has ended too soon: use a slower path");
        }
      }
      return Map.of(
          Figure.REQUEST,
          FigureSpread.of(timesMs).median(),
          Figure.REQUEST_MAX,
          Collections.max(timesMs));
    }
  }

  private static Transfer oneWay(boolean isUpload, int bytes) {
    return isUpload ? Transfer.of(bytes, 1) : Transfer.of(0, bytes);
  }

  /// Begins transfers whose connections stay open.
  private List<Future<?>> start(int count, Transfer transfer) {
    List<Future<?>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      running.add(
          threads.submit(
              () -> {
                SocketChannel connection = source.call(Transfer::serve); // can take a round trip
                others.add(connection);
                transfer.run(connection);
                return connection;
              }));
    }
    return running;
  }

  private static void await(Future<?> transfer) throws IOException, InterruptedException {
    try {
      transfer.get();
    } catch (ExecutionException e) {
      throw new IOException("a transfer has failed: " + e.getCause(), e);
    }
  }

  private double medianMs(boolean isUpload, Size size) throws IOException, InterruptedException {
    List<Double> timesMs = new ArrayList<>();
    while (timesMs.size() < size.repeats()) {
      timesMs.add(timeMs(oneWay(isUpload, size.bytes())));
    }
    return FigureSpread.of(timesMs).median();
  }

  private double timeMs(Transfer transfer) throws IOException, InterruptedException {
    Thread.sleep(interval);
    long startNs = System.nanoTime();
    try (SocketChannel connection = source.call(Transfer::serve)) {
      transfer.run(connection);
      return (System.nanoTime() - startNs) / 1e6;
    }
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow(); // an interrupt closes the connection that a thread uses
    threads.close();
    IdleLinks.close(others);
  }
}
