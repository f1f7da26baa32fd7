package org.beaconrelay.app.troubleshooting;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.CommandLines;
import org.beaconrelay.app.Main;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.load.LoadCommand;
import org.beaconrelay.perf.plan.PlanCommand;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Gives a secret to every option of every command, in every way, and prints each output that has a
/// part of it. It is a program of its own, because commands take secrets as names of files and
/// hosts. See [SecretValuesIT] for the files that it expects.
final class SecretSweep {
  private static final int PART_LENGTH = 8;

  /// The arguments that let a command get as far as using an option, but keep it from running for
  /// long.
  private static final Map<String, String> VALID =
      Map.ofEntries(
          Map.entry("relay", "--check-config --tls-cert=bridge.pem --tls-key=bridge.key"),
          Map.entry(
              "bridge",
              "--check-config --relay=relay:1 --service=service:1 --ca=bridge-ca.pem"
                  + " --cert=bridge.pem --key=bridge.key"),
          Map.entry(
              "broker",
              "--check-config --relay=relay:1 --listen=127.0.0.1:0 --ca=bridge-ca.pem"
                  + " --cert=broker.pem --key=broker.key"),
          Map.entry(
              "check",
              "--timeout=1s --relay=relay:1 --ca=bridge-ca.pem --cert=broker.pem --key=broker.key"),
          Map.entry("invite", "--identity=identity name"),
          Map.entry("brokers", "--identity=empty"),
          // With a broker of that name, each run would wait for the bridges.
          Map.entry("change", "--identity=empty --services=all name"),
          Map.entry("revoke", "--identity=empty name"),
          Map.entry("ca", "--identity=identity"),
          Map.entry(
              "store",
              "--identity-store=https://store:1 --store-token-file=bridge-ca.pem import identity"),
          Map.entry(
              "setup", "--relay=relay:1 --service=service:1 --identity-store=https://store:1"),
          Map.entry("prove", "--program=missing"),
          Map.entry("demo", "--help"),
          Map.entry("info-hash", "bridge-ca.pem"),
          Map.entry("retention", "--connection-log=log"),
          Map.entry("report", "--from=2026-01-01 --to=2026-01-02 transparency log"),
          Map.entry("load", "missing"),
          Map.entry("plan", "missing"));

  /// Variables that are no options.
  private static final List<String> FOREIGN =
      List.of(
          "BEACON_UNKNOWN",
          "HTTPS_PROXY",
          "NO_PROXY",
          "VAULT_ADDR",
          "VAULT_CACERT",
          "VAULT_TOKEN",
          "VAULT_NAMESPACE",
          "VAULT_CLIENT_CERT",
          "VAULT_CLIENT_KEY",
          "VAULT_TLS_SERVER_NAME",
          "VAULT_PROXY_ADDR");

  private final PrintStream report = System.out;
  private final Map<String, String> environment;
  private final String secret;
  private final Path file;
  private final List<String> parts;
  private int runs;

  private SecretSweep(Path file) throws IOException, ReflectiveOperationException {
    this.file = file;
    this.secret = Files.readString(file).strip();
    this.environment = changeableEnvironment();
    String hidden =
        secret.replaceAll("-----[A-Z ]+-----|^beacon1_|^http://|@.*", "").toLowerCase(Locale.ROOT);
    parts =
        IntStream.rangeClosed(0, hidden.length() - PART_LENGTH)
            .mapToObj(start -> hidden.substring(start, start + PART_LENGTH))
            .toList();
  }

  /// @param arguments files with one secret each
  static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    PrintStream report = System.out;
    Map<String, CommandLine> commands = new LinkedHashMap<>(CommandLines.create().getSubcommands());
    commands.put("load", new CommandLine(new LoadCommand()));
    commands.put("plan", new CommandLine(new PlanCommand()));
    for (String file : arguments) {
      System.setOut(report);
      SecretSweep sweep = new SecretSweep(Path.of(file));
      sweep.run(List.of(sweep.secret));
      for (Map.Entry<String, CommandLine> command : commands.entrySet()) {
        sweep.sweep(command.getKey(), command.getValue().getCommandSpec());
      }
      report.printf("%s: %d runs%n", file, sweep.runs);
    }
    System.exit(0);
  }

  /// picocli reads the variables of the process itself.
  @SuppressWarnings("unchecked")
  private static Map<String, String> changeableEnvironment() throws ReflectiveOperationException {
    Field wrapped = System.getenv().getClass().getDeclaredField("m");
    wrapped.setAccessible(true);
    return (Map<String, String>) wrapped.get(System.getenv());
  }

  private void sweep(String command, CommandSpec spec) throws IOException {
    List<String> valid = new ArrayList<>(List.of(command));
    if (VALID.containsKey(command)) {
      valid.addAll(List.of(VALID.get(command).split(" ", -1)));
    }
    for (OptionSpec option : spec.options()) {
      String flag = option.longestName();
      List<String> others =
          valid.stream().filter(word -> !word.split("=", -1)[0].equals(flag)).toList();
      run(others, flag + "=" + secret);
      if (option.arity().max() > 0) {
        run(others, flag, file.toString());
        runWith("BEACON_" + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT), others);
        if (spec.findOption("--config") != null && !flag.equals("--config")) {
          Files.writeString(Path.of("config"), flag.substring(2) + "=" + secret);
          run(others, "--config=config");
        }
      }
    }
    for (int i = 1; i < valid.size(); i++) {
      if (!valid.get(i).startsWith("--")) {
        for (String value : List.of(secret, file.toString())) {
          List<String> replaced = new ArrayList<>(valid);
          replaced.set(i, value);
          run(replaced);
          replaced.add(1, "--"); // a key begins with a hyphen
          run(replaced);
        }
      }
    }
    run(valid, secret);
    run(valid, secret.split("\\s+", -1)); // without quotes
    run(valid, "--unknown=" + secret);
    run(valid, "--unknown", secret);
    run(valid, "--" + secret);
    if (spec.findOption("--config") != null) {
      FOREIGN.forEach(variable -> runWith(variable, valid));
    }
  }

  private void runWith(String variable, List<String> arguments) {
    environment.put(variable, secret);
    run(variable, arguments);
    environment.remove(variable);
  }

  private void run(List<String> arguments, String... more) {
    run("", Stream.concat(arguments.stream(), Stream.of(more)).toList());
  }

  private void run(String variable, List<String> arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    System.setErr(System.out);
    PrintStream print = new PrintStream(output, true, UTF_8);
    String[] rest = arguments.stream().skip(1).toArray(String[]::new);
    try {
      int _ =
          switch (arguments.getFirst()) {
            case "load" -> ToolCommand.run(new LoadCommand(), rest);
            case "plan" -> ToolCommand.run(new PlanCommand(), rest);
            default ->
                Main.run(
                    new Terminal(
                        System.getenv(), InputStream.nullInputStream(), print, print, false),
                    arguments.toArray(String[]::new));
          };
    } catch (RuntimeException e) {
      print.println("unexpected failure");
      e.printStackTrace(print); // as the process would
    }
    runs++;
    // A new invitation is what was asked for, and begins like every other one.
    String said =
        output.toString(UTF_8).replaceAll("(?m)^(\\S+ )?beacon(join)?1_[\\w-]{200,}$", "");
    // A certificate is public, and names the same curve as a key.
    said = said.replaceAll("-----BEGIN CERTIFICATE-----[\\w+/=\n]+-----END CERTIFICATE-----", "");
    String lower = said.toLowerCase(Locale.ROOT);
    if (parts.stream().anyMatch(lower::contains)) {
      report.printf(
          "LEAK %s %s%n%s%n",
          variable, String.join(" ", arguments).replace(secret, "SECRET"), said);
    }
  }
}
