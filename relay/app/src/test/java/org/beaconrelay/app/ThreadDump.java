package org.beaconrelay.app;

import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the stacks of all threads of its JVM. Other processes load this one class as an agent.
///
/// SIGQUIT leaves out virtual threads, and `jcmd Thread.dump_to_file` can crash JDK 25.0.3 if one
/// ends meanwhile. So this class walks the JDK's internal thread containers.
public final class ThreadDump {
  private ThreadDump() {}

  public static void agentmain(String file, Instrumentation jvm) throws Exception {
    Map<String, Set<Module>> opens =
        Map.of("jdk.internal.vm", Set.of(ThreadDump.class.getModule()));
    jvm.redefineModule(Object.class.getModule(), Set.of(), Map.of(), opens, Set.of(), Map.of());
    appendTo(Path.of(file), stacks());
  }

  static void appendTo(Path file, String text) throws IOException {
    Files.writeString(
        file,
        "==== %s%n%s%n".formatted(Instant.now(), text),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  static String stacks() throws ReflectiveOperationException {
    StringBuilder text = new StringBuilder();
    addStacks(invoke("ThreadContainers", "root", null), text);
    return text.toString();
  }

  private static void addStacks(Object container, StringBuilder text)
      throws ReflectiveOperationException {
    for (Object each : ((Stream<?>) invoke("ThreadContainer", "threads", container)).toList()) {
      Thread thread = (Thread) each;
      text.append("\n%s %s\n".formatted(thread, thread.getState()));
      for (StackTraceElement frame : thread.getStackTrace()) {
        text.append("    at ").append(frame).append('\n');
      }
    }
    for (Object child : ((Stream<?>) invoke("ThreadContainer", "children", container)).toList()) {
      addStacks(child, text);
    }
  }

  private static Object invoke(String type, String method, @Nullable Object on)
      throws ReflectiveOperationException {
    Method found = Class.forName("jdk.internal.vm." + type).getDeclaredMethod(method);
    found.setAccessible(true);
    return found.invoke(on);
  }
}
