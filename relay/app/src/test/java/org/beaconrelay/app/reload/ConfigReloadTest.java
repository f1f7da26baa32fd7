package org.beaconrelay.app.reload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.beaconrelay.app.commands.bridge.BridgeConfig;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Flags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.terminal.LogLevel;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigReloadTest {
  private static final String AT_START =
      """
      relay=relay.example:443
      service=a=127.0.0.1:1
      service=b=127.0.0.1:2
      proxy=http://jane:SECRET1@proxy.example:3128
      ca=old.ca,new.ca
      key=old.key,new.key
      cert=old.pem,new.pem
      drain-timeout=1s
      """;

  private static final String CHANGED =
      AT_START.replace(":443", ":444").replace(":2", ":3") + "log-level=error\n";

  @TempDir private Path folder;
  private Path path;
  private ConfigReload<?> reload;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final PrintStream print = new PrintStream(log, true, UTF_8);
  private final Terminal terminal =
      new Terminal(Map.of(), InputStream.nullInputStream(), print, print, false);
  private final List<String> steps = new ArrayList<>();
  private String failing = "";

  @BeforeEach
  void start() throws IOException {
    path = Files.writeString(folder.resolve("bridge.conf"), AT_START);
    OptionReader values =
        OptionReader.load(
            BridgeOptions.ALL,
            Map.of(OptionSet.CONFIG, path.toString(), EndpointOptions.DRAIN_TIMEOUT, "2s"),
            Map.of("BEACON_MAX_CONNECTIONS", "5"));
    reload = reloadOf(values, new Parts());
  }

  private <C extends RoleConfig> ConfigReload<C> reloadOf(OptionReader in, Reloadable<C> parts) {
    return new ConfigReload<>(
        "bridge",
        Objects.requireNonNull(ConfigFile.of(in.values())),
        parts.parse(in),
        parts,
        () -> steps.add("applied"),
        terminal);
  }

  /// A bridge whose relays and services only note their steps.
  private final class Parts implements Reloadable<BridgeConfig> {
    @Override
    public BridgeConfig parse(OptionReader in) {
      return BridgeConfig.parse(in);
    }

    @Override
    public List<Preparation> check(BridgeConfig inUse, BridgeConfig next, Findings findings) {
      List<Preparation> parts = new ArrayList<>();
      if (!next.atReload().relays().equals(inUse.atReload().relays())) {
        parts.add(part("relay"));
      }
      if (!next.access().services().equals(inUse.access().services())) {
        parts.add(part("service"));
      }
      return parts;
    }

    private Preparation part(String key) {
      return change -> {
        step("prepare " + key);
        change.onAbort(() -> steps.add("abort " + key));
        change.onCommit(() -> steps.add("commit " + key));
        change.afterCommit(() -> step("follow " + key));
      };
    }
  }

  private void step(String name) throws IOException {
    if (name.equals(failing)) {
      throw new IOException("cannot " + name);
    }
    steps.add(name);
  }

  private List<String> apply(String text) throws IOException, BadValueException {
    Files.writeString(path, text);
    return reload.apply(
        commit -> {
          commit.run();
          return true;
        });
  }

  private void assertRefused(String text, String why) {
    assertThatThrownBy(() -> apply(text))
        .hasMessageContaining(why)
        .hasMessageNotContaining("SECRET");
    assertThat(reload.values().text(EndpointOptions.RELAYS)).isEqualTo("relay.example:443");
    assertThat(terminal.logLevel()).hasValue(LogLevel.INFO);
    assertThat(problem()).as("the status keeps the cause").contains(why);
  }

  @Test
  void preparesAllAndThenCommitsAll() throws Exception {
    assertThat(apply(CHANGED)).isEmpty();

    assertThat(String.join(", ", steps))
        .isEqualTo(
            "prepare relay, prepare service, commit relay, commit service, applied, follow relay,"
                + " follow service");
    assertThat(log.toString(UTF_8)).isEqualTo("reload changed=relay,service,log-level\n");
    assertThat(terminal.logLevel()).hasValue(LogLevel.ERROR);
    assertThat(problem()).isEmpty();
    assertThat(problemWith(AT_START)).endsWith("Reload the bridge");
  }

  @Test
  void asksOnlyThePartsWhoseOptionsHaveChanged() throws Exception {
    apply(AT_START);
    assertThat(steps).containsExactly("applied");

    apply(AT_START.replace("service=b", "#service=b"));
    assertThat(steps).contains("commit service").noneMatch(step -> step.endsWith("relay"));
  }

  /// A needless step can fail, and would then hold up the withdrawal of access.
  @Test
  void anotherOrderOfAListAsksNoPartNowOrLater() throws Exception {
    apply(AT_START + "relay=other.example:443");
    String reordered =
        "relay=other.example:443\n"
            + AT_START.replace("service=a=127.0.0.1:1\n", "")
            + "service=a=127.0.0.1:1\n";
    steps.clear();
    apply(reordered);
    apply(reordered + "log-level=error");
    assertThat(steps).containsExactly("applied", "applied");
    assertThat(terminal.logLevel()).hasValue(LogLevel.ERROR);
  }

  @Test
  void aBlankWithinQuotesIsNoChange() throws Exception {
    String text = AT_START + "access-log=\"calls.log \"\n";
    Files.writeString(path, text);
    reload = reloadOf(Flags.values(BridgeOptions.ALL, "--config", path.toString()), new Parts());
    assertThat(problemWith(text)).isEmpty();
  }

  @Test
  void warnsOfTheTextAsAStartDoes() throws Exception {
    apply(AT_START + "service=c=unix:/run/db\\.sock");
    assertThat(log.toString(UTF_8)).contains("a backslash there is not part of the value");
  }

  @Test
  void anEditWithoutASignalChangesNothing() throws IOException {
    assertThat(problemWith(CHANGED)).endsWith("Reload the bridge");
    assertThat(steps).isEmpty();
  }

  @Test
  void aPartThatFailsUndoesTheOthers() throws IOException {
    failing = "prepare service";
    assertRefused(CHANGED, "cannot prepare service");
    assertThat(steps).containsExactly("prepare relay", "abort relay");
    assertThat(problemWith(CHANGED + "service=c=127.0.0.1:4")).endsWith("Reload the bridge");
  }

  @Test
  void anInvalidValuePreparesNothing() {
    assertRefused(CHANGED + "service=SECRET", "it has errors in \"service\"");
    assertThat(steps).isEmpty();
    assertThat(log.toString(UTF_8)).contains("key service");
  }

  @Test
  void anOptionThatNeedsARestartPreparesNothing() {
    assertRefused(CHANGED + "pool=2", "it changes \"pool\", which a reload cannot do");
    assertThat(steps).isEmpty();
  }

  @Test
  void aClosedGateUndoesAll() throws IOException {
    Files.writeString(path, CHANGED);
    assertThatThrownBy(() -> reload.apply(_ -> false))
        .hasMessageContaining("another one takes over");
    assertThat(steps)
        .containsExactly("prepare relay", "prepare service", "abort service", "abort relay");
  }

  @Test
  void workThatFailsAfterTheCommitIsReportedAndTheRestIsDone() throws Exception {
    failing = "follow relay";
    assertThat(apply(CHANGED)).containsExactly("cannot follow relay");
    assertThat(steps).contains("follow service").noneMatch(step -> step.startsWith("abort"));
    assertThat(problem()).isEmpty();
  }

  private String problem() {
    try {
      reload.requireApplied();
      return "";
    } catch (BadValueException e) {
      assertThat(e.advice()).startsWith(path + " is not applied").doesNotContain("SECRET");
      return e.advice();
    }
  }

  private String problemWith(String text) throws IOException {
    Files.writeString(path, text);
    return problem();
  }

  @Test
  void commentsOrderAndLineEndsAreNoChange() throws IOException {
    String text =
        """
        # a comment
        drain-timeout=1s
        ca=old.ca,new.ca
        key=old.key,new.key
        cert=old.pem
        cert=new.pem

        proxy = "http://jane:SECRET1@proxy.example:3128"
        service=b=127.0.0.1:2, a=127.0.0.1:1
        BEACON_RELAY=relay.example:443 # another one
        """;
    assertThat(problemWith(text.replace("\n", "\r\n"))).isEmpty();
  }

  @Test
  void aChangeThatIsOverriddenIsNotApplied() throws IOException {
    assertThat(problemWith(AT_START.replace("=1s", "=9s")))
        .contains("\"drain-timeout\", which flag --drain-timeout overrides");
    assertThat(problemWith(AT_START.replace("drain-timeout=1s", "")))
        .contains("flag --drain-timeout overrides");
    assertThat(problemWith(AT_START + "max-connections=7"))
        .contains("\"max-connections\", which BEACON_MAX_CONNECTIONS overrides");
  }

  @Test
  void theOtherLinesApplyAndTheReportStays() throws Exception {
    apply(CHANGED + "max-connections=7");
    assertThat(steps).contains("commit service");
    assertThat(reload.values().text(BridgeOptions.MAX_CONNECTIONS)).isEqualTo("5");
    assertThatThrownBy(reload::requireNotOverridden).hasMessageContaining("not applied in full");
    assertThat(problem()).contains("BEACON_MAX_CONNECTIONS overrides");

    apply(AT_START + "max-connections=7");
    assertThat(problem()).contains("BEACON_MAX_CONNECTIONS overrides");
    apply(AT_START);
    reload.requireNotOverridden();
    assertThat(problem()).isEmpty();
  }

  /// Such as the reload after the renewal of a certificate.
  @Test
  void anOverriddenLineThatIsUnchangedOrAgreesIsNoProblem() throws Exception {
    assertThat(apply(AT_START)).isEmpty();
    assertThat(problem()).isEmpty();
    assertThat(problemWith(AT_START.replace("=1s", "=2s") + "max-connections=5")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\uFEFF", "# Written by a job. Do not ed"})
  void refusesAFileThatHasBecomeEmpty(String text) {
    assertRefused(text, "it has become empty");
    assertThat(steps).isEmpty();
  }

  @Test
  void aLineThatHasAgreedWithItsOverrideCannotGoUnnoticed() throws Exception {
    apply(AT_START + "max-connections=5");
    assertThat(problemWith(AT_START)).contains("BEACON_MAX_CONNECTIONS overrides");
  }

  @Test
  void aFileThatWasEmptyMayStaySo() throws Exception {
    Files.writeString(path, "# nothing yet\n");
    OptionReader values =
        Flags.values(
            BridgeOptions.ALL,
            "--config",
            path.toString(),
            "--relay",
            "r:1",
            "--service",
            "s:1",
            "--identity",
            "folder");
    reload = reloadOf(values, new Parts());
    assertThat(apply("")).isEmpty();
    assertThat(apply("log-level=error")).isEmpty();
    assertThatThrownBy(() -> apply("")).hasMessageContaining("it has become empty");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          service=b       | #service=b      | "service"        | Reload
          proxy=          | #proxy=         | "proxy"          | Restart
          SECRET1         | SECRET2         | "proxy"          | Restart
          old.pem,new.pem | new.pem,old.pem | "cert"           | Restart
          drain-timeout   | finish-timeout  | "finish-timeout" | Restart
          .example        | .test           | "proxy"          | Restart
          """)
  void namesTheOptionsThatDiffer(String before, String after, String names, String verb)
      throws IOException {
    assertThat(problemWith(AT_START.replace(before, after)))
        .contains("it changes " + names)
        .endsWith(verb + " the bridge");
    assertThat(problemWith(AT_START)).isEmpty();
  }

  @Test
  void doesNotQuoteAnInvalidLine() throws IOException {
    assertThat(problemWith(AT_START + "hvs.SECRET")).contains("it has errors", "line 9");
  }

  @Test
  void saysWhyItCannotBeRead() throws IOException {
    assertThat(problemWith(AT_START + "#".repeat((1 << 20) + 1)))
        .contains("cannot be read: it has grown");
    Files.delete(path);
    assertThat(problem()).contains("cannot be read: no such file");
    Files.createSymbolicLink(path, Path.of("/dev/null"));
    assertThat(problem()).contains("cannot be read: not a regular file");
    Files.delete(path); // JUnit warns of a link that leaves its folder
  }

  /// Such as the pipe of `--config <(command)`.
  @Test
  void onlyARegularFileIsReadAgain() {
    assertThat(ConfigFile.of(Flags.values(BridgeOptions.ALL, "--config", "/dev/null").values()))
        .isNull();
  }
}
