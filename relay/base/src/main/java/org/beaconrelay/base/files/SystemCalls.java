package org.beaconrelay.base.files;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.List;

/// The system calls that change the user of one thread, and the calls that hold a file.
///
/// They are made directly, because the C library's `setresuid` and `setgroups` change all threads
/// of the process (nptl(7)).
///
/// **Thread:** any.
@SuppressWarnings("restricted") // links a native function
final class SystemCalls {
  /// x86_64 has its own numbers, arm64 the generic ones.
  private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");

  private static final int OPENAT = IS_ARM ? 56 : 257;
  private static final int CLOSE = IS_ARM ? 57 : 3;
  private static final int SETGROUPS = IS_ARM ? 159 : 116;
  private static final int SETRESUID = IS_ARM ? 147 : 117;
  private static final int SETRESGID = IS_ARM ? 149 : 119;

  private static final int AT_FDCWD = -100;
  private static final int O_PATH = 0x200000;
  private static final int O_CLOEXEC = 0x80000;
  static final int O_NOFOLLOW = IS_ARM ? 0x8000 : 0x20000;
  private static final int UNCHANGED = -1;

  private static final MethodHandle SYSCALL =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
              FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.firstVariadicArg(1));

  private SystemCalls() {}

  /// @return -1 if it fails
  private static long call(int number, long first, long second, long third) {
    try {
      return (long) SYSCALL.invokeExact((long) number, first, second, third);
    } catch (Throwable e) {
      throw new AssertionError("a native function throws nothing", e);
    }
  }

  /// Opens a file or directory only to refer to it: open(2), O_PATH.
  ///
  /// @param flags 0, or [#O_NOFOLLOW] to open a symbolic link itself
  /// @return the descriptor, or -1
  static int open(Path path, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(path.toString());
      return (int) call(OPENAT, AT_FDCWD, name.address(), O_PATH | O_CLOEXEC | flags);
    }
  }

  static void close(int descriptor) {
    call(CLOSE, descriptor, 0, 0);
  }

  /// Sets the effective user id of the calling thread: setresuid(2).
  ///
  /// @return whether the kernel has allowed it
  static boolean setUser(int uid) {
    return call(SETRESUID, UNCHANGED, uid, UNCHANGED) == 0;
  }

  /// Sets the effective group id and the supplementary groups of the calling thread: setresgid(2),
  /// setgroups(2).
  ///
  /// @return whether the kernel has allowed it
  static boolean setGroups(int gid, List<Integer> others) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment list =
          arena.allocateFrom(JAVA_INT, others.stream().mapToInt(Integer::intValue).toArray());
      return call(SETRESGID, UNCHANGED, gid, UNCHANGED) == 0
          && call(SETGROUPS, others.size(), list.address(), 0) == 0;
    }
  }
}
