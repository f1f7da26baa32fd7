import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.client.RelayPins;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;

/// Tries what kernels differ in, and prints three cells of the table: bulk, slow readers and dead
/// peers. It changes the addresses of its host, so it runs only in the emulator.
///
/// Its argument is the pin of a relay on 127.0.0.1:443 that has `--user-timeout 3s`, and asks for
/// no proof.
final class LinkChecks {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String DOOMED = "192.0.2.1";

  /// A link that waits for the kernel's timers reaches about a thousandth of a direct connection.
  private static final int MAX_SLOWDOWN = 50;

  /// The sender repeats these bytes.
  private static final byte[] TEXT = new byte[1 << 18];

  private final Random random = new Random(1);
  private final SSLContext tls = SSLContext.getInstance("TLSv1.3");

  /// Two connected sockets. The first one sends until it fails.
  private record Flow(Socket sender, Socket reader, Future<IOException> failure)
      implements AutoCloseable {
    Flow(Socket sender, Socket reader) {
      this(sender, reader, start(() -> send(sender)));
    }

    @Override
    public void close() throws IOException {
      sender.close();
      reader.close();
    }
  }

  private LinkChecks(String pin) throws Exception {
    random.nextBytes(TEXT);
    tls.init(null, new TrustManager[] {new RelayPins(Set.of(pin))}, null);
  }

  public static void main(String[] arguments) throws Exception {
    LinkChecks checks = new LinkChecks(arguments[0]);
    System.out.println(
        String.join(" | ", cell(checks::bulk), cell(checks::slowReaders), cell(checks::deadPeers)));
  }

  private static String cell(Callable<Boolean> check) {
    try {
      return check.call() ? "yes" : "no";
    } catch (Exception e) {
      e.printStackTrace();
      return "no";
    }
  }

  private boolean bulk() throws Exception {
    boolean isFast = true;
    for (int round = 0; round < 6; round++) {
      long direct = bytesInTwoSeconds(direct());
      long relayed = bytesInTwoSeconds(relayed(LOOPBACK));
      System.err.printf("bytes in 2 s: %d direct, %d relayed%n", direct, relayed);
      isFast &= relayed * MAX_SLOWDOWN > direct;
    }
    return isFast;
  }

  private static long bytesInTwoSeconds(Flow flow) throws IOException {
    try (flow) {
      long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
      long position = 0;
      while (System.nanoTime() < endNs) {
        position = read(flow, position, 1 << 16);
      }
      return position;
    }
  }

  /// Each reads for ten times the relay's limit, at 2 to 256 KiB/s, and then more than buffers
  /// hold.
  private boolean slowReaders() throws Exception {
    List<Future<Long>> readers = new ArrayList<>();
    for (int bytesPerStep = 1 << 9; bytesPerStep <= 1 << 16; bytesPerStep *= 2) {
      Flow flow = relayed(LOOPBACK);
      int bytes = bytesPerStep;
      readers.add(start(() -> readSlowly(flow, bytes)));
    }
    for (Future<Long> reader : readers) {
      reader.get();
    }
    return true;
  }

  private static long readSlowly(Flow flow, int bytesPerStep) throws Exception {
    try (flow) {
      long position = 0;
      for (int step = 0; step < 120; step++) {
        position = read(flow, position, bytesPerStep);
        Thread.sleep(250);
      }
      return read(flow, position, 16 << 20);
    }
  }

  /// One peer dies with a closed window. For the other, data arrives after its death.
  private boolean deadPeers() throws Exception {
    ip("address", "add", DOOMED + "/32", "dev", "lo");
    InetAddress doomed = InetAddress.getByName(DOOMED);
    Socket[] idle = pair(doomed);
    try (Flow stalled = relayed(doomed)) {
      Thread.sleep(4_000);
      boolean wasAlive = !stalled.failure.isDone();
      ip("address", "del", DOOMED + "/32", "dev", "lo");
      ip("route", "add", DOOMED + "/32", "dev", "lo"); // the relay can send, but gets no answer
      try (Flow late = new Flow(idle[0], idle[1])) {
        stalled.failure.get(50, TimeUnit.SECONDS);
        late.failure.get(10, TimeUnit.SECONDS);
      }
      return wasAlive;
    }
  }

  private static Flow direct() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK)) {
      return new Flow(new Socket(LOOPBACK, listener.getLocalPort()), listener.accept());
    }
  }

  private Flow relayed(InetAddress reader) throws Exception {
    Socket[] ends = pair(reader);
    return new Flow(ends[0], ends[1]);
  }

  private Socket[] pair(InetAddress second) throws Exception {
    byte[] hash = new byte[32];
    random.nextBytes(hash);
    Future<Socket> bridge = start(() -> link(Role.BRIDGE, hash, LOOPBACK));
    Socket broker = link(Role.BROKER, hash, second);
    return new Socket[] {bridge.get(), broker};
  }

  private Socket link(Role role, byte[] hash, InetAddress from) throws IOException {
    RelayLink link = new RelayLink(new Socket(LOOPBACK, 443, from, 0));
    link.secure(tls, "127.0.0.1", false);
    link.awaitPaired(new Announce(role, false, InfoHash.read(hash, 0), 0), null, () -> {});
    return link.socket();
  }

  private static IOException send(Socket socket) {
    try {
      while (true) {
        socket.getOutputStream().write(TEXT);
      }
    } catch (IOException e) {
      return e;
    }
  }

  /// Reads and compares so many bytes, and returns the new position.
  private static long read(Flow flow, long position, int bytes) throws IOException {
    flow.reader.setSoTimeout(150_000);
    byte[] buffer = new byte[Math.min(bytes, TEXT.length)];
    long end = position + bytes;
    while (position < end) {
      int offset = (int) (position % TEXT.length);
      int wanted = (int) Math.min(end - position, TEXT.length - offset);
      int length = flow.reader.getInputStream().read(buffer, 0, wanted);
      if (length < 0 || !Arrays.equals(buffer, 0, length, TEXT, offset, offset + length)) {
        throw new IOException("wrong or missing bytes at " + position);
      }
      position += length;
    }
    return position;
  }

  private static <T> Future<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static void ip(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments));
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException(command + " has failed");
    }
  }
}
