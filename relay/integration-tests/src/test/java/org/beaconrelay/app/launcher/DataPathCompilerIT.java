package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.app.fixtures.ThroughRelay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The methods that the optimizing compiler (C2) compiles in bridge and broker.
@Tag("slow")
final class DataPathCompilerIT {
  private static final Pattern ALLOWED = Pattern.compile("MaxNodeLimit,([\\w.]+)\\*?::\\*,80000");
  private static final Pattern COMPILED = Pattern.compile("Installing method \\(4\\) (\\S+)");
  private static final int MESSAGES_PER_LOOK = 500;

  /// About a third of the data path. Which methods are only inlined differs from run to run.
  private static final int METHODS = 70;

  @TempDir Path folder;

  @Test
  void compilesTheDataPathAndNothingElse() throws Exception {
    List<String> allowed =
        find(ALLOWED, ProjectFiles.root().resolve("native-config/endpoint.options"));
    assertThat(allowed).isNotEmpty();
    // This variable comes after the command line, which turns C2 off in most tests.
    String options =
        "_JAVA_OPTIONS=-XX:TieredStopAtLevel=4 -XX:CompileThresholdScaling=1"
            + " -XX:Tier4InvocationThreshold=1000 -Xlog:nmethod+install:file="
            + folder.resolve("%p.log");
    try (LoopbackServer echo =
            LoopbackServer.start(
                client -> client.getInputStream().transferTo(client.getOutputStream()));
        ThroughRelay chain =
            ThroughRelay.launchedBy(
                List.of("env", options), echo.listener().getLocalPort(), folder);
        Socket caller = new Socket(chain.address().getAddress(), chain.address().getPort())) {
      for (long pid : List.of(chain.bridge().figures().pid(), chain.broker().figures().pid())) {
        Path log = folder.resolve(pid + ".log");
        while (find(COMPILED, log).size() < METHODS) {
          exchangeMessages(caller);
        }
        assertThat(find(COMPILED, log))
            .anyMatch(method -> method.startsWith("org.beaconrelay."))
            .allMatch(method -> allowed.stream().anyMatch(method::startsWith));
      }
      exchangeMessages(caller);
    }
  }

  private static List<String> find(Pattern pattern, Path file) throws IOException {
    String text = Files.readString(file);
    String wholeLines = text.substring(0, text.lastIndexOf('\n') + 1);
    return pattern.matcher(wholeLines).results().map(found -> found.group(1)).toList();
  }

  private static void exchangeMessages(Socket caller) throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < MESSAGES_PER_LOOK; i++) {
      byte[] message = new byte[1 + random.nextInt(2_000)];
      random.nextBytes(message);
      caller.getOutputStream().write(message);
      assertThat(caller.getInputStream().readNBytes(message.length)).isEqualTo(message);
    }
  }
}
