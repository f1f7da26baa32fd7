package org.beaconrelay.endpoint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.testing.Patience;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Verifies after each test that no new socket and no endpoint thread is left.
final class LeakCheck implements BeforeEachCallback, AfterEachCallback {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private int socketsBefore;

  @Override
  public void beforeEach(ExtensionContext context) {
    closeABlockedSocket();
    socketsBefore = sockets();
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    Patience.until(PATIENCE, "no thread of an endpoint", () -> endpointThreads().isEmpty());
    try {
      Patience.until(
          PATIENCE, "sockets are back at " + socketsBefore, () -> sockets() <= socketsBefore);
    } catch (AssertionError e) {
      throw new AssertionError("open sockets:\n" + describeSockets(), e);
    }
  }

  /// Their lines in the tables of the kernel, with addresses and states.
  private static String describeSockets() throws IOException {
    List<String> inodes = socketInodes();
    List<String> lines = new ArrayList<>();
    for (String table : List.of("tcp", "tcp6", "unix")) {
      Path file = Path.of("/proc/self/net", table);
      if (Files.exists(file)) {
        lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      }
    }
    lines.removeIf(line -> Stream.of(line.split(" +", -1)).noneMatch(inodes::contains));
    return String.join("\n", lines);
  }

  /// The first close of a blocked socket makes the JDK open another socket, which it keeps.
  private static void closeABlockedSocket() {
    try (TestServer silent = TestServer.start(TestServer::readAll);
        Socket socket = silent.connect()) {
      Thread reader = Thread.ofVirtual().start(() -> TestServer.readAll(socket));
      Patience.until(PATIENCE, "blocked", () -> reader.getState() == Thread.State.WAITING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static int sockets() {
    return socketInodes().size();
  }

  private static List<String> socketInodes() {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      return descriptors
          .map(LeakCheck::target)
          .filter(target -> target.startsWith("socket:"))
          .map(target -> target.replaceAll("\\D", ""))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return ""; // it was closed since the listing
    }
  }

  /// Lists virtual threads through the JDK's internal container, because no public API does. A
  /// thread dump would crash JDK 25.0.3 occasionally, if a virtual thread ends meanwhile
  /// (ThreadSnapshot).
  static List<String> endpointThreads() {
    try {
      Object root = invoke("jdk.internal.vm.ThreadContainers", "root", null);
      Stream<?> threads = (Stream<?>) invoke("jdk.internal.vm.ThreadContainer", "threads", root);
      return threads
          .map(thread -> ((Thread) thread).getName())
          .filter(name -> name.matches("beacon-(bridge|broker|exchange|deadline).*"))
          .toList();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("tests run with --add-opens java.base/jdk.internal.vm", e);
    }
  }

  private static Object invoke(String type, String method, @Nullable Object on)
      throws ReflectiveOperationException {
    Method found = Class.forName(type).getDeclaredMethod(method);
    found.setAccessible(true);
    return found.invoke(on);
  }
}
