package org.beaconrelay.perf.results;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.perf.pairs.Congestion;

/// The results of a tool, stored as JSON.
///
/// @param facts the machine and the command, for readers
/// @param percentiles the times of the last run in microseconds, for the plot of a later run
@JsonIgnoreProperties(value = "units", allowGetters = true)
public record MeasuredRuns(
    Map<String, String> facts,
    List<MeasuredRun> runs,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        SortedMap<Double, Double> percentiles) {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  /// Refuses a null, which a file can have.
  public MeasuredRuns {
    facts.values().forEach(Objects::requireNonNull);
    runs.forEach(Objects::requireNonNull);
    percentiles.values().forEach(Objects::requireNonNull);
  }

  public MeasuredRuns(Map<String, String> facts, List<MeasuredRun> runs) {
    this(facts, runs, new TreeMap<>());
  }

  /// @throws IOException if the file cannot be read, or has another format
  public static MeasuredRuns read(Path file) throws IOException {
    return read(Files.newInputStream(file), file);
  }

  /// @param name the stream's name in messages. This method closes the stream
  public static MeasuredRuns read(InputStream in, Object name) throws IOException {
    try (in) {
      MeasuredRuns read = JSON.readValue(in, MeasuredRuns.class);
      if (read != null) {
        return read;
      }
    } catch (JsonProcessingException _) {
      // Its message would name classes of this program.
    }
    throw new IOException(name + " is not a result of beacon load --out");
  }

  /// The unit of each figure that was measured, for readers of the file.
  @JsonProperty
  Map<Figure, String> units() {
    Map<Figure, String> units = new EnumMap<>(Figure.class);
    runs.forEach(run -> run.figures().keySet().forEach(each -> units.put(each, each.unit())));
    return units;
  }

  public void write(Path file) throws IOException {
    JSON.writeValue(file.toFile(), this);
  }

  /// Describes this machine.
  ///
  /// @param command the command that was run
  public static Map<String, String> facts(String command) throws IOException {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("command", command);
    facts.put("commit", BuildInfo.read().commit());
    facts.put("date", LocalDate.now(ZoneOffset.UTC).toString());
    facts.put("kernel", System.getProperty("os.name") + " " + System.getProperty("os.version"));
    facts.put("java", System.getProperty("java.vendor") + " " + Runtime.version());
    facts.put("cpu", cpuModel());
    facts.put(Congestion.FACT, Congestion.onLoopback());
    facts.put("load", Files.readString(Path.of("/proc/loadavg")).strip() + " before the run");
    return facts;
  }

  private static String cpuModel() throws IOException {
    List<String> models =
        Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
            .filter(line -> line.startsWith("model name"))
            .map(line -> line.substring(line.indexOf(':') + 1).strip())
            .toList();
    return models.isEmpty() ? "unknown" : models.size() + " x " + models.getFirst();
  }

  /// The figures of one scenario.
  public TextTable table(String scenario) {
    return RunTables.of(this, scenario).figures();
  }

  public String toText() {
    return RunTables.of(this);
  }
}
