package org.beaconrelay.app.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeSet;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No text of others changes the terminal, or forges a line.
final class ForeignTextTest {
  /// Clears the screen, in two ways, and turns the direction of the text.
  private static final String ATTACK = "\u001b[2J \u009b2J \u202e";

  @TempDir private Path folder;

  private static Outcome ask(String answer, String... command) throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] bytes = answer.getBytes(UTF_8);
          exchange.sendResponseHeaders(200, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
    try {
      String[] arguments = Arrays.copyOf(command, command.length + 1);
      arguments[command.length] = "--admin=127.0.0.1:" + server.getAddress().getPort();
      return Outcome.of(arguments);
    } finally {
      server.stop(0);
    }
  }

  private static void assertHarmless(String output) {
    assertThat(output).isNotEmpty().doesNotContain("\u001b", "\u009b", "\u202e", "\r");
  }

  @ParameterizedTest
  @CsvSource({"status, ''", "status, --json", "disclose, --json", "disclose, --explain"})
  void anAdminPortCannotControlTheTerminal(String command, String option) throws Exception {
    String answer = "{\"a\":\"München " + ATTACK + "\"}\n";
    Outcome outcome = option.isEmpty() ? ask(answer, command) : ask(answer, command, option);
    assertThat(outcome.out()).isEqualTo("{\"a\":\"München \\u001b[2J \\u009b2J \\u202e\"}\n");
  }

  @Test
  void aDisclosureCannotForgeALine() throws Exception {
    Outcome outcome =
        ask(
            "{\"at\":\"now\\nforged %s\",\"links\":[],\"unwritten_records\":0}".formatted("\u202e"),
            "disclose");
    assertHarmless(outcome.out());
    assertThat(outcome.out()).startsWith("now\\u{a}forged ");
  }

  @Test
  void nonsenseIsAnErrorInOneLine() throws Exception {
    Outcome outcome = ask(ATTACK, "disclose");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
    assertHarmless(outcome.err());
    assertThat(outcome.err()).hasLineCount(1).doesNotContain("\\u{a}");
  }

  /// The user of the service can write the records that root lists.
  @Test
  void aRecordCannotControlTheTerminal() throws Exception {
    BridgeFolder bridge = BridgeFolder.openOrCreate(folder, InstantSource.system());
    bridge.setRelay(Map.of("relay", "relay:443"));
    bridge.invite("broker", new TreeSet<>(), false, Duration.ofHours(1));
    Path record = folder.resolve("brokers").resolve(bridge.all().getFirst().id());
    Files.writeString(
        record, Files.readString(record).replace("broker", "é\\u001b[2J\\u202e\\nforged"));
    Outcome outcome = Outcome.of("brokers", "--identity=" + folder);
    assertHarmless(outcome.out());
    assertThat(outcome.out()).hasLineCount(2).contains("\né\\u{1b}[2J\\u{202e}\\u{a}forged ");
  }

  @Test
  void theConfigLineHasNoControlCharacters() {
    Outcome outcome =
        Outcome.of("relay", "--check-config", "--identity=" + folder + "/\u009b\u202ea");
    assertHarmless(outcome.out());
    assertThat(outcome.out()).contains("/\\u{9b}\\u{202e}a\"(flag)");
  }

  @Test
  void messagesHaveOneLine() {
    Outcome outcome = Outcome.of("info-hash", "a\nbeacon: forged" + ATTACK);
    assertHarmless(outcome.err());
    assertThat(outcome.err()).hasLineCount(1);
  }
}
