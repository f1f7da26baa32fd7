package org.beaconrelay.app;

import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Keeps the evidence of a request that stalls. In a test class with this extension, each relay,
/// bridge and broker writes a debug log to `target/stalls/CLASS`. When a request is too old, the
/// threads of these processes and of the test are dumped there.
///
/// **Thread:** any. A JVM runs one test class at a time.
final class Stalls implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
  static final Duration AGE = Duration.ofSeconds(5);

  /// They let a process load [ThreadDump], without a warning in its log.
  static final List<String> JVM_OPTIONS =
      List.of("-XX:-DisableAttachMechanism", "-XX:+EnableDynamicAgentLoading");

  /// Platform threads, because the stall may be one of virtual threads.
  private static final Executor THREADS = Thread.ofPlatform().daemon()::start;

  private static volatile @Nullable Stalls current;

  private final Map<Process, Path> logs = new ConcurrentHashMap<>();
  private final AtomicBoolean hasDumped = new AtomicBoolean();
  private Path folder = Path.of("");

  /// Null if the running test class does not have this extension.
  static @Nullable Stalls current() {
    return current;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    String name = context.getRequiredTestClass().getSimpleName();
    folder = Files.createDirectories(Path.of("target", "stalls", name).toAbsolutePath());
    try (Stream<Path> earlier = Files.list(folder)) {
      for (Path file : earlier.toList()) {
        Files.delete(file);
      }
    }
    writeAgent();
    current = this;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    hasDumped.set(false);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    current = null;
  }

  Path folder() {
    return folder;
  }

  /// @param log its standard error, beside which its threads are dumped
  void add(Process process, Path log) {
    logs.put(process, log);
  }

  /// Dumps all threads if a request is still open at this age. Does so once in a test: on an
  /// overloaded host, further dumps would prolong the stall.
  ///
  /// @return completes when the dump is written, or is not needed
  CompletableFuture<Void> watch(Future<?> request, Duration age) {
    return CompletableFuture.supplyAsync(
            () -> !request.isDone() && !hasDumped.getAndSet(true),
            CompletableFuture.delayedExecutor(age.toNanos(), TimeUnit.NANOSECONDS, Runnable::run))
        .thenCompose(stalls -> stalls ? dumpAll() : CompletableFuture.completedFuture(null));
  }

  /// All at once, so that a process that hangs delays no other dump.
  private CompletableFuture<Void> dumpAll() {
    System.err.println("A request stalls. Debug logs and thread dumps: " + folder);
    Stream<CompletableFuture<Void>> ofProcesses =
        logs.keySet().stream()
            .filter(Process::isAlive)
            .map(process -> dump(logs.get(process) + ".threads", file -> attach(process, file)));
    CompletableFuture<Void> ofTest =
        dump("test.threads", file -> ThreadDump.appendTo(file, ThreadDump.stacks()));
    return CompletableFuture.allOf(
        Stream.concat(Stream.of(ofTest), ofProcesses).toArray(CompletableFuture<?>[]::new));
  }

  private interface Dumper {
    void writeTo(Path file) throws Exception;
  }

  private CompletableFuture<Void> dump(String name, Dumper dumper) {
    Path file = folder.resolve(name);
    return CompletableFuture.runAsync(
        () -> {
          try {
            dumper.writeTo(file);
          } catch (Exception e) { // a process can be starting, stopped or ending
            noteFailure(file, e);
          }
        },
        THREADS);
  }

  private static void noteFailure(Path file, Exception failure) {
    try {
      ThreadDump.appendTo(file, "no dump: " + failure);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void attach(Process process, Path file) throws Exception {
    VirtualMachine jvm = VirtualMachine.attach(String.valueOf(process.pid()));
    try {
      jvm.loadAgent(agent().toString(), file.toString());
    } finally {
      jvm.detach();
    }
  }

  private Path agent() {
    return folder.resolve("agent.jar");
  }

  private void writeAgent() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", ThreadDump.class.getName());
    String entry = ThreadDump.class.getName().replace('.', '/') + ".class";
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(agent()), manifest);
        InputStream code = ThreadDump.class.getResourceAsStream("/" + entry)) {
      jar.putNextEntry(new JarEntry(entry));
      Objects.requireNonNull(code).transferTo(jar);
    }
  }
}
