package org.beaconrelay.app.reload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.options.ServiceCommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// A reload to a file gives the same running configuration as a start with that file, or it is
/// refused and changes nothing. A subclass supplies the role and the values of its options.
@ExtendWith(Seeded.class)
@Tag("long")
public abstract class ReloadProperty<C extends RoleConfig> {
  /// Among the values of an option: the file has no line for it.
  protected static final String ABSENT = "";

  private static final String BAD = "1,,2";

  /// Even the first tier needs enough reloads to show the effect of each option.
  private static final int CHAINS = Math.max(10, Seeded.cases(40));

  private static final int RELOADS_PER_CHAIN = 8;

  /// A role that runs in this JVM.
  public record Started<C extends RoleConfig>(
      Reloadable<C> reloadable, State<C> state, Runnable stop) {}

  /// Reads the running objects. Lists become sets, because a reload ignores their order.
  public interface State<C> {
    /// @param inUse only for the grants, which a process also derives from it
    Map<String, ?> read(C inUse) throws IOException;
  }

  /// The state after a reload that was accepted.
  private record Accepted(String earlierText, String text, Map<String, ?> state) {}

  @TempDir protected Path folder;

  private final ServiceCommand<C> command;
  private final OptionSet options;
  private final List<Socket> heldPorts = new ArrayList<>();
  private final Map<String, List<String>> values = new TreeMap<>();
  private final Map<Option<?>, String> flags = new HashMap<>();
  private final Set<String> reloadedKeys = new HashSet<>();
  private int reloads;
  private int acceptedReloads;

  protected ReloadProperty(ServiceCommand<C> command, OptionSet options) {
    this.command = command;
    this.options = options;
    draw(OptionSet.LOG_LEVEL, ABSENT, "info", "debug", "DEBUG", "error");
  }

  /// Checks the host and starts the role, as its command does.
  protected abstract Started<C> start(C config, OptionReader in, Terminal terminal)
      throws Exception;

  /// Declares the values of an option. An option with one value is the same in all files.
  protected final void draw(Option<?> option, String... texts) {
    values.put(option.key(), List.of(texts));
  }

  /// A loopback address that refuses connections, and that no other program can get.
  protected final String closedPort() throws IOException {
    Socket socket = new Socket();
    heldPorts.add(socket);
    socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    return "127.0.0.1:" + socket.getLocalPort();
  }

  @AfterEach
  final void releasePorts() throws IOException {
    for (Socket socket : heldPorts) {
      socket.close();
    }
  }

  @Test
  final void aReloadEqualsAStartOrChangesNothing(Random random) throws Exception {
    List<String> reloadable =
        options.own().stream().filter(command.reloadable()::contains).map(Option::key).toList();
    assertThat(values.keySet()).as("the options that this test draws").containsAll(reloadable);

    // Further chains run if chance has left out an option.
    for (int i = 0; i < CHAINS || (i < 5 * CHAINS && !reloadedKeys.containsAll(reloadable)); i++) {
      // The starts come afterwards, because they need the same sockets.
      for (Accepted reload : runChain(random, reloadable)) {
        assertThat(reload.state())
            .as("with %s, from%n%sto%n%s", flagLine(), reload.earlierText(), reload.text())
            .isEqualTo(stateOfStart(reload.text()));
      }
    }
    assertThat(reloadedKeys).as("the options of accepted reloads").containsAll(reloadable);
    assertThat(acceptedReloads).as("accepted reloads").isBetween(reloads / 4, reloads - 1);
  }

  private List<Accepted> runChain(Random random, List<String> reloadable) throws Exception {
    Map<String, String> lines = drawStart(random);
    String text = spell(lines, random);
    List<Accepted> accepted = new ArrayList<>();
    try (Running running = new Running(text)) {
      for (int i = 0; i < RELOADS_PER_CHAIN; i++, reloads++) {
        Map<String, String> next = drawReload(lines, reloadable, random);
        String nextText = spell(next, random);
        Map<String, ?> before = running.state();
        if (running.reload(nextText)) {
          accepted.add(new Accepted(text, nextText, running.state()));
          noteChanges(lines, next);
          lines = next;
          text = nextText;
        } else {
          assertThat(running.state())
              .as("after the refusal of%n%sin place of%n%s", nextText, text)
              .isEqualTo(before);
        }
      }
    }
    acceptedReloads += accepted.size();
    return accepted;
  }

  private void noteChanges(Map<String, String> lines, Map<String, String> next) {
    for (Option<?> option : options.own()) {
      if (!flags.containsKey(option)
          && !Objects.equals(lines.get(option.key()), next.get(option.key()))) {
        reloadedKeys.add(option.key());
      }
    }
  }

  private List<String> flagLine() {
    return flags.entrySet().stream()
        .map(each -> each.getKey().flag() + " " + each.getValue())
        .toList();
  }

  private Map<String, ?> stateOfStart(String text) throws Exception {
    try (Running fresh = new Running(text)) {
      return fresh.state();
    }
  }

  // ---- random files

  /// Also draws the flags of the chain.
  private Map<String, String> drawStart(Random random) throws IOException {
    Map<String, String> lines = new TreeMap<>();
    do {
      values.forEach((key, texts) -> lines.put(key, oneOf(texts, random)));
      flags.clear();
      flags.put(OptionSet.CONFIG, file().toString());
      for (Option<?> option : options.own()) {
        String text = oneOf(values.getOrDefault(option.key(), List.of(ABSENT)), random);
        if (!text.equals(ABSENT) && random.nextInt(10) == 0) {
          flags.put(option, text);
        }
      }
    } while (!parses(spell(lines, random)));
    return lines;
  }

  /// Most files parse. The others have options that do not fit together, or a bad value.
  private Map<String, String> drawReload(
      Map<String, String> inUse, List<String> reloadable, Random random) throws IOException {
    Map<String, String> lines = new TreeMap<>();
    boolean mustParse = random.nextInt(5) > 0;
    int oneIn = random.nextBoolean() ? 2 : reloadable.size();
    do {
      lines.putAll(inUse);
      values.forEach(
          (key, texts) -> {
            if (random.nextInt(reloadable.contains(key) ? oneIn : 10) == 0) {
              lines.put(key, oneOf(texts, random));
            }
          });
    } while (mustParse && !parses(spell(lines, random)));
    if (random.nextInt(8) == 0) {
      lines.put(oneOf(reloadable, random), BAD);
    }
    return lines;
  }

  /// Writes the lines and their lists in a random order.
  private static String spell(Map<String, String> lines, Random random) {
    List<String> text = new ArrayList<>(List.of("# a comment\n", "\n"));
    lines.forEach(
        (key, value) -> {
          if (!value.equals(ABSENT)) {
            List<String> parts = new ArrayList<>(List.of(value.split(",", -1)));
            Collections.shuffle(parts, random);
            String space = oneOf(List.of("", " "), random);
            text.add(key + space + "=" + space + String.join("," + space, parts) + "\n");
          }
        });
    Collections.shuffle(text, random);
    return String.join("", text);
  }

  private static String oneOf(List<String> texts, Random random) {
    return texts.get(random.nextInt(texts.size()));
  }

  private Path file() {
    return folder.resolve("role.conf");
  }

  private OptionReader load(String text) throws IOException {
    Files.writeString(file(), text);
    return OptionReader.load(options, flags, Map.of());
  }

  private boolean parses(String text) throws IOException {
    OptionReader in = load(text);
    command.parse(in);
    return in.problems().isEmpty();
  }

  /// The role with its [ConfigReload].
  private final class Running implements AutoCloseable {
    private final Terminal terminal;
    private final Started<C> started;
    private final ConfigReload<C> reload;

    Running(String text) throws Exception {
      OptionReader in = load(text);
      C config = command.parse(in);
      assertThat(in.problems().lines()).as("the problems of a start with%n%s", text).isEmpty();
      PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
      terminal =
          new Terminal(Map.of(), InputStream.nullInputStream(), nowhere, nowhere, false)
              .ofService(config.logLevel());
      started = start(config, in, terminal);
      reload =
          new ConfigReload<>(
              "role",
              Objects.requireNonNull(ConfigFile.of(in.values())),
              config,
              started.reloadable(),
              () -> {},
              terminal);
    }

    /// @return false if the reload is refused
    boolean reload(String text) throws IOException {
      Files.writeString(file(), text);
      try {
        List<String> undone =
            reload.apply(
                commit -> {
                  commit.run();
                  return true;
                });
        assertThat(undone).isEmpty();
        return true;
      } catch (BadValueException _) {
        return false;
      }
    }

    Map<String, ?> state() throws Exception {
      Map<String, Object> state = new TreeMap<>(started.state().read(reload.config()));
      state.put("log level", terminal.logLevel().get());
      return state;
    }

    @Override
    public void close() {
      started.stop().run();
    }
  }
}
