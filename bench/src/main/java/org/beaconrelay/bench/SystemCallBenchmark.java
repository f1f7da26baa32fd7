package org.beaconrelay.bench;

import io.netty.channel.epoll.Native;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.beaconrelay.server.linux.Syscalls;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/// The cost of a splice(2) call between two empty pipes: through the foreign-function API with
/// errno captured, as the relay does, and through Netty's own binding. The other two are lower
/// bounds: a foreign call without a system call (`noCallButIntoC`), and the cheapest system call
/// (`callThatDoesNothing`).
///
/// Run: `bench/run SystemCall`
public class SystemCallBenchmark extends RelayRole {
  private static final MethodHandle ABS =
      link("abs", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
  private static final MethodHandle GETPPID =
      link("getppid", FunctionDescriptor.of(ValueLayout.JAVA_INT));

  private final Syscalls syscalls = new Syscalls();
  private int readFd;
  private int readFdWriter;
  private int writeFd;
  private int writeFdReader;

  @SuppressWarnings("restricted") // measures foreign calls
  private static MethodHandle link(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }

  @Setup
  public void openPipes() {
    long source = syscalls.openPipe();
    long sink = syscalls.openPipe();
    readFd = (int) (source >>> Integer.SIZE);
    readFdWriter = (int) source;
    writeFdReader = (int) (sink >>> Integer.SIZE);
    writeFd = (int) sink;
  }

  @TearDown
  public void closePipes() {
    syscalls.close(readFd);
    syscalls.close(readFdWriter);
    syscalls.close(writeFd);
    syscalls.close(writeFdReader);
  }

  @Benchmark
  public long spliceByForeignFunction() {
    return syscalls.splice(readFd, writeFd, 65_536);
  }

  @Benchmark
  public int spliceByNetty() throws IOException {
    return Native.splice(readFd, -1, writeFd, -1, 65_536);
  }

  @Benchmark
  public int noCallButIntoC() throws Throwable {
    return (int) ABS.invokeExact(readFd);
  }

  @Benchmark
  public int callThatDoesNothing() throws Throwable {
    return (int) GETPPID.invokeExact();
  }
}
