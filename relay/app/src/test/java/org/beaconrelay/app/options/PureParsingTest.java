package org.beaconrelay.app.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.beaconrelay.server.HostLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Parsing a [RoleConfig] touches neither files nor the host.
final class PureParsingTest {
  /// The ways to files, names, sockets and programs, as a filter of JFR's method tracing.
  /// `HostLimits` keeps answers, so a second call would not reach the others.
  private static final String WAYS_TO_THE_HOST =
      String.join(
          ";",
          "sun.nio.fs.UnixNativeDispatcher",
          "java.io.File",
          "java.io.FileInputStream",
          "java.net.InetAddress::getAllByName",
          "java.net.NetworkInterface",
          "sun.nio.ch.Net",
          "java.lang.ProcessBuilder",
          "java.lang.System::getenv",
          HostLimits.class.getName());

  @TempDir private Path folder;

  @ParameterizedTest
  @MethodSource("org.beaconrelay.app.options.SampleRole#all")
  void acceptsFilesAndNamesThatDoNotExist(SampleRole role) {
    for (Map<String, String> base : role.bases()) {
      OptionReader in = role.reader(base);
      role.command().parse(in);
      assertThat(in.problems().lines()).isEmpty();
    }
  }

  @Test
  void givesEqualRecordsForEqualTextsWithoutACallToTheHost() throws Exception {
    List<RoleConfig> first = parseAll(); // loads the classes, which reads files
    List<RoleConfig> second = new ArrayList<>();

    assertThat(callersOfTheHost(() -> second.addAll(parseAll()))).isEmpty();
    assertThat(second).isEqualTo(first);
  }

  @Test
  void theRecordingSeesFilesAndNames() throws Exception {
    assertThat(callersOfTheHost(() -> Files.exists(folder))).isNotEmpty();
    assertThat(callersOfTheHost(() -> InetAddress.getAllByName("127.0.0.1"))).isNotEmpty();
  }

  /// Each option with good and bad values, and each source of values.
  private static List<RoleConfig> parseAll() {
    List<RoleConfig> all = new ArrayList<>();
    for (SampleRole role : SampleRole.all()) {
      for (Map<String, String> base : role.bases()) {
        Map<Option<?>, String> flags = new HashMap<>();
        Map<String, String> variables = new HashMap<>(Map.of("BEACON_UNKNOWN", "1"));
        for (Option<?> option : role.options().own()) {
          if (base.containsKey(option.key())) {
            flags.put(option, base.get(option.key()));
            variables.put(option.variable(), base.get(option.key()));
          }
          for (String value : SampleRole.VALUES) {
            all.add(role.command().parse(role.reader(SampleRole.with(base, option, value))));
          }
        }
        all.add(role.command().parse(role.reader(flags, variables, Map.of("unknown", "1"))));
        all.add(role.command().parse(role.reader(Map.of(), variables, Map.of())));
      }
    }
    return all;
  }

  /// Runs the task on its own thread, because the recording itself uses files on this one.
  private List<String> callersOfTheHost(Callable<?> task) throws Exception {
    FutureTask<?> result = new FutureTask<>(task);
    Thread thread = new Thread(result);
    Path file = folder.resolve("calls.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.MethodTrace").with("filter", WAYS_TO_THE_HOST).withStackTrace();
      recording.start();
      thread.start();
      result.get();
      recording.stop();
      recording.dump(file);
    }
    return RecordingFile.readAllEvents(file).stream()
        .filter(call -> call.getThread() != null)
        .filter(call -> call.getThread().getJavaThreadId() == thread.threadId())
        .map(PureParsingTest::caller)
        .distinct()
        .toList();
  }

  private static String caller(RecordedEvent call) {
    return call.getStackTrace().getFrames().stream()
        .map(frame -> frame.getMethod().getType().getName() + ":" + frame.getLineNumber())
        .filter(place -> place.startsWith("org.beaconrelay."))
        .findFirst()
        .orElse("the JDK");
  }
}
