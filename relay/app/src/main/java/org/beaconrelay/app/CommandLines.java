package org.beaconrelay.app;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_PARAMETER_LIST;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.beaconrelay.app.commands.BrokersCommand;
import org.beaconrelay.app.commands.CaCommand;
import org.beaconrelay.app.commands.ChangeCommand;
import org.beaconrelay.app.commands.InfoHashCommand;
import org.beaconrelay.app.commands.InviteCommand;
import org.beaconrelay.app.commands.PkiCommand;
import org.beaconrelay.app.commands.RevokeCommand;
import org.beaconrelay.app.commands.StatusCommand;
import org.beaconrelay.app.commands.StoreCommand;
import org.beaconrelay.app.commands.VersionCommand;
import org.beaconrelay.app.commands.bridge.BridgeCommand;
import org.beaconrelay.app.commands.broker.BrokerCommand;
import org.beaconrelay.app.commands.check.CheckCommand;
import org.beaconrelay.app.commands.demo.DemoCommand;
import org.beaconrelay.app.commands.disclose.DiscloseCommand;
import org.beaconrelay.app.commands.doctor.DoctorCommand;
import org.beaconrelay.app.commands.prove.ProveCommand;
import org.beaconrelay.app.commands.relay.RelayCommand;
import org.beaconrelay.app.commands.report.ReportCommand;
import org.beaconrelay.app.commands.retention.RetentionCommand;
import org.beaconrelay.app.commands.setup.SetupCommand;
import org.beaconrelay.app.commands.top.TopCommand;
import org.beaconrelay.app.options.OptionHelp;
import org.beaconrelay.app.terminal.Subcommand;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The commands of `beacon`, and the form of their help.
public final class CommandLines {
  private static final int HELP_WIDTH = 80;
  private static final SequencedMap<String, Supplier<Subcommand>> COMMANDS = commands();

  private CommandLines() {}

  private static SequencedMap<String, Supplier<Subcommand>> commands() {
    SequencedMap<String, Supplier<Subcommand>> commands = new LinkedHashMap<>();
    commands.put(RelayCommand.NAME, RelayCommand::new);
    commands.put("bridge", BridgeCommand::new);
    commands.put("broker", BrokerCommand::new);
    commands.put("check", CheckCommand::new);
    commands.put("invite", InviteCommand::new);
    commands.put("brokers", BrokersCommand::new);
    commands.put("change", ChangeCommand::new);
    commands.put("revoke", RevokeCommand::new);
    commands.put("ca", CaCommand::new);
    commands.put("store", StoreCommand::new);
    commands.put("setup", SetupCommand::new);
    commands.put("pki", PkiCommand::new);
    commands.put("demo", DemoCommand::new);
    commands.put("prove", ProveCommand::new);
    commands.put("info-hash", InfoHashCommand::new);
    commands.put("status", StatusCommand::new);
    commands.put("top", TopCommand::new);
    commands.put("disclose", DiscloseCommand::new);
    commands.put("retention", RetentionCommand::new);
    commands.put("report", ReportCommand::new);
    commands.put("doctor", DoctorCommand::new);
    commands.put("completion", CompletionCommand::new);
    commands.put("version", VersionCommand::new);
    return Collections.unmodifiableSequencedMap(commands);
  }

  /// Creates the command that the arguments begin with, or all commands if there is none. Creating
  /// all would slow down the start of a relay.
  public static CommandLine create(String... arguments) {
    // Options of these types name their own converter. picocli would load all of them at each
    // start.
    System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
    CommandSpec root = CommandSpec.create().name("beacon").interpolateVariables(false);
    root.usageMessage()
        .header(
            "Connects clients to services that accept no inbound connections: both connect",
            "to a relay, which pairs them and moves their bytes.")
        .customSynopsis("beacon COMMAND [OPTIONS]")
        .commandListHeading("%n@|bold Commands|@%n")
        .footer(
            "",
            "'beacon COMMAND --help' explains a command.",
            "Separate tools: 'beacon load' runs a load test, 'beacon plan' sizes a fleet.",
            "The installed manual begins at /usr/lib/beacon/manual/README.md.");
    arrange(root);
    boolean isCommand = arguments.length > 0 && COMMANDS.containsKey(arguments[0]);
    COMMANDS.forEach(
        (name, command) -> {
          if (!isCommand || name.equals(arguments[0])) {
            CommandSpec spec = command.get().spec();
            ignoreEmptyVariables(spec);
            arrange(spec);
            if (spec.usageMessage().footer().length > 0) {
              spec.usageMessage().footerHeading("%n@|bold Examples|@%n");
            }
            root.addSubcommand(name, spec);
          }
        });
    return new CommandLine(root)
        .setExpandAtFiles(false) // a file's name may begin with @
        .setPosixClusteredShortOptionsAllowed(false) // -hello is not -h
        .setUsageHelpWidth(HELP_WIDTH);
  }

  /// Lets an empty variable count as not set, where an option has `${env:NAME:-other}` as default.
  /// docker compose writes such variables, and picocli would take the empty text.
  private static void ignoreEmptyVariables(CommandSpec spec) {
    for (OptionSpec option : List.copyOf(spec.options())) {
      if ("".equals(option.defaultValue())) {
        OptionSpec.Builder other = option.toBuilder();
        String[] parts = other.defaultValue().replaceFirst("}$", "").split(":-", 2);
        spec.remove(option);
        spec.addOption(other.defaultValue(parts.length > 1 ? parts[1] : null).build());
      }
    }
  }

  /// Gives the help of all commands the same form.
  private static void arrange(CommandSpec spec) {
    UsageMessageSpec usage = spec.usageMessage();
    usage
        .abbreviateSynopsis(true)
        .sortOptions(false)
        .synopsisHeading("%nUsage: ")
        .optionListHeading("%n");
    if (usage.description().length > 0) {
      usage.descriptionHeading("%n");
    }
    if (!usage.exitCodeList().isEmpty()) {
      usage.exitCodeListHeading("%n@|bold Exit codes|@%n");
    }
    usage.sectionMap().remove(SECTION_KEY_PARAMETER_LIST);
    if (!(usage.sectionMap().get(SECTION_KEY_OPTION_LIST) instanceof OptionHelp)) {
      usage.sectionMap().put(SECTION_KEY_OPTION_LIST, new OptionHelp(List.of()));
    }
    spec.addOption(
        OptionSpec.builder("--help", "-h")
            .usageHelp(true)
            .type(boolean.class)
            .arity("0")
            .description("Show this help.")
            .build());
    spec.addOption(
        OptionSpec.builder("--version")
            .versionHelp(true)
            .hidden(true) // the list of commands has `version`
            .type(boolean.class)
            .arity("0")
            .build());
  }
}
