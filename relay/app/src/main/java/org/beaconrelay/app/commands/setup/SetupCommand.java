package org.beaconrelay.app.commands.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.identity.NewFiles;
import org.beaconrelay.app.identity.NewFiles.NewFile;
import org.beaconrelay.app.identity.StoreFlags;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.options.TeamFields;
import org.beaconrelay.app.store.ClientCertificateConfig;
import org.beaconrelay.app.store.StoreClients;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.PathConverter;
import org.beaconrelay.base.files.GitIgnore;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.CertificateFile;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.identity.list.StoreSetup;
import org.beaconrelay.identity.store.KvEngine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// `beacon setup`: writes the files with which relays and bridges start on hosts.
@Command(
    name = "setup",
    header = "Write the keys and the configuration of relays and bridges.",
    description = {
      "The files belong into /etc/beacon of these hosts. With --identity-store, it",
      "creates the bridge CA there, unless there is one. The relays allow",
      "only that CA. Existing files are not overwritten.",
      "",
      "It takes the --store-… options of 'beacon bridge', such as --store-ca. Their",
      "login serves only this command. Without one, the token is that of BAO_TOKEN,",
      "VAULT_TOKEN or ~/.vault-token. The bridges read /etc/beacon/store-token."
    },
    exitCodeList = {"0:the files are written", "64:wrong command line", "1:no file was written"},
    footer = {
      "  beacon setup --relay relay1.example.com,relay2.example.com \\",
      "    --identity-store https://bao.example.com:8200 --service 127.0.0.1:8200"
    })
public final class SetupCommand implements Subcommand {
  private static final String FITS_NO_LINE =
      "cannot be written to a file with a control character or a backslash";
  private static final String NEW_PIN =
      "Each run makes a new pin, which running bridges and brokers refuse. To extend a deployment,"
          + " follow \"Add a relay\" in the manual's procedures";

  @Option(
      names = "--relay",
      paramLabel = "HOST[:PORT],…",
      required = true,
      split = ",",
      converter = Relay.class,
      description = "The relays, as bridges and brokers dial them. The usual port is 443.")
  private List<HostPort> relays;

  @Option(
      names = "--service",
      paramLabel = "[NAME=]ADDRESS",
      required = true,
      description = "What the bridges offer, as in `beacon bridge`.")
  private List<String> services;

  @Option(
      names = "--health-check",
      paramLabel = "[NAME=]URL",
      description = "How they check it, as in `beacon bridge`.")
  private List<String> healthChecks = List.of();

  @Option(
      names = "--team",
      paramLabel = "FIELDS",
      converter = Team.class,
      description =
          "Fields for the CA's line in `hashes`, such as `'name=shop byte-rate=20MiB'`. Needs"
              + " `--identity-store`.")
  private String team = "";

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = ".",
      converter = PathConverter.class,
      description = "Directory for the files. It must exist.")
  private Path out;

  static final class Team implements ITypeConverter<String> {
    @Override
    public String convert(String text) throws BadValueException {
      if (text.lines().count() > 1) {
        throw new BadValueException("write the fields on one line");
      }
      TeamFields.parse(text);
      return text.strip();
    }
  }

  static final class Relay implements ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String text) throws BadValueException {
      return HostPorts.parse(text.strip(), SetupFiles.RELAY_PORT);
    }
  }

  @Override
  public CommandSpec spec() {
    return StoreFlags.addWithoutHelp(Subcommand.super.spec());
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    OptionReader in = StoreFlags.read(arguments, terminal);
    KvEngine store = StoreClients.ofCommand(in);
    if (!team.isEmpty() && !in.isGiven(StoreOptions.ADDRESS)) {
      in.problems()
          .add(
              "--team needs --identity-store",
              "without it, there is no CA yet. Write the fields behind its info_hash in the file"
                  + " hashes");
    }
    List<String> options = bridgeOptions(in, store != null);
    String storeCa =
        store == null
            ? null
            : in.read(
                StoreOptions.CA,
                in.find(StoreOptions.CA),
                file ->
                    CertificateFile.readAuthorities(file, in::warn).stream()
                        .map(KeyedCertificate::pemOf)
                        .collect(Collectors.joining()));
    if (StoreFlags.complain(in, terminal)) {
      return ExitCode.USAGE;
    }
    try {
      SetupFiles setup = new SetupFiles(relays, options, storeCa);
      requireRoom(setup.with(null));
      List<NewFile> files =
          setup.with(store == null ? null : (createCa(store, terminal) + " " + team).strip());
      GitIgnore.add(out, "*.key");
      NewFiles.write(out, files);
      report(setup, store != null, terminal);
      if (ClientCertificateConfig.isGiven(in.values())) {
        terminal.inform(
            "your client certificate was not copied. If the store requires one, give each bridge"
                + " its own, and remove the # from the two lines for it in bridge.conf");
      }
      return ExitCode.OK;
    } catch (IOException e) {
      terminal.complain("%s: no file was written: %s".formatted(out, IoProblems.text(e)));
    } catch (PkiException e) {
      terminal.complain("no file was written: " + e.problem());
    }
    return ExitCode.FAILURE;
  }

  private List<String> bridgeOptions(OptionReader in, boolean hasStore) {
    List<NamedService> plain = BridgeServices.parsePlain(in);
    BridgeServices.match(in.get(BridgeOptions.HEALTH_CHECKS), plain, in);
    if (!fitsLines(services.stream())) {
      in.refuse(BridgeOptions.SERVICES, FITS_NO_LINE);
    }
    if (!fitsLines(healthChecks.stream().map(String::strip))) {
      in.refuse(BridgeOptions.HEALTH_CHECKS, FITS_NO_LINE);
    }
    List<String> lines = new ArrayList<>();
    if (hasStore) {
      Stream.of(
              StoreOptions.ADDRESS,
              StoreOptions.NAMESPACE,
              StoreOptions.MOUNT,
              StoreOptions.PATH,
              StoreOptions.SERVER_NAME)
          .filter(option -> in.find(option) != null)
          .forEach(option -> lines.add(option.key() + "=" + in.find(option)));
      if (in.isGiven(StoreOptions.MAX_AGE)) {
        lines.add(
            "store-max-age=" + StoreOptions.MAX_AGE.type().format(in.get(StoreOptions.MAX_AGE)));
      }
      if (in.find(StoreOptions.CA) != null) {
        lines.add("store-ca=/etc/beacon/" + SetupFiles.STORE_CA);
      }
      lines.add("store-token-file=/etc/beacon/store-token");
    } else {
      lines.add("identity=/var/lib/beacon-bridge");
    }
    if (ClientCertificateConfig.isGiven(in.values())) { // the operator's key stays on this host
      lines.add("#store-client-cert=/etc/beacon/store-client.pem");
      lines.add("#store-client-key=/etc/beacon/store-client.key");
    }
    services.forEach(service -> lines.add("service=" + service));
    healthChecks.forEach(check -> lines.add("health-check=" + check.strip()));
    return lines;
  }

  private static boolean fitsLines(Stream<String> texts) {
    return texts.noneMatch(text -> text.matches("(?s).*[\\p{Cntrl}\\\\].*"));
  }

  /// Checks that the files can be created. Call it before the store is changed.
  private void requireRoom(List<NewFile> files) throws IOException {
    if (!Files.isDirectory(out)) {
      throw new IOException("no such directory");
    }
    List<String> existing = NewFiles.existing(out, files);
    if (!existing.isEmpty()) {
      throw new IOException(
          "it contains %s already. %s. For a new deployment, choose another directory with --out"
              .formatted(String.join(", ", existing), NEW_PIN));
    }
  }

  /// @return its info_hash
  private static String createCa(KvEngine store, Terminal terminal) throws PkiException {
    try {
      store.requireVersion2();
      if (StoreSetup.create(store, InstantSource.system())) {
        terminal.inform("created a bridge CA in the store");
      } else {
        terminal.warn("the store has a bridge CA already, which stays. " + NEW_PIN);
      }
      return StoreSetup.readInfoHash(store);
    } catch (IOException e) {
      throw new PkiException("%s: %s".formatted(store, IoProblems.text(e)));
    }
  }

  private static void report(SetupFiles setup, boolean hasStore, Terminal terminal) {
    terminal.print("for each relay   relay.* replicas* hashes");
    terminal.print("for each bridge  bridge*" + (hasStore ? ", and a token in store-token" : ""));
    terminal.print("relay-pin        " + setup.pin());
    if (!hasStore) {
      terminal.inform("these files are for a new deployment. " + NEW_PIN);
      terminal.inform(
          "the relays allow no bridge CA yet. Follow \"Allow a bridge CA\" in the manual's"
              + " procedures");
    }
  }
}
