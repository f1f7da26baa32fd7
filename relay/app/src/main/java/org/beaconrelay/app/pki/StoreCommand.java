package org.beaconrelay.app.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.StoreConfig;
import org.beaconrelay.app.store.StoreShell;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.text.IoProblems;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.list.StoreSetup;
import org.beaconrelay.identity.list.StoreUpgrade;
import org.beaconrelay.identity.list.StoredIdentity;
import org.beaconrelay.identity.store.KvEngine;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/// `beacon store create` and `beacon store import DIR` put a bridge's identity into a secret store.
/// `beacon store upgrade` changes its format.
@Command(
    name = "store",
    header = "Put the identity of a bridge into OpenBao or Vault.",
    description = {
      "Prints its info_hash. It never replaces an identity that is there.",
      "",
      "An upgrade changes the list of brokers to format 2, which holds 40,000. There",
      "is no way back, and a bridge of version 0.2.0 then serves no broker.",
      "First upgrade all bridges, and let them read and update the entries 'brokers',",
      "'bridges' and 'pages/*'. They can go on running. If the upgrade is",
      "interrupted, repeat it. It needs --config or --identity-store."
    },
    exitCodeList = {"0:it is there", "64:wrong command line", "1:it was not stored"},
    footer = {
      "  beacon store create --config /etc/beacon/bridge.conf",
      "  beacon store upgrade --config /etc/beacon/bridge.conf",
      "  beacon store import /var/lib/beacon-bridge \\",
      "    --identity-store https://bao.example.com:8200 --store-token-file token"
    })
public final class StoreCommand implements Subcommand {
  @Parameters(
      index = "0",
      paramLabel = "create|import|upgrade",
      description = "Create a new bridge CA, copy the identity in DIR, or change the format.")
  private String action;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      converter = PkiCommand.Directory.class,
      description = "The `--identity` of a bridge.")
  private @Nullable Path directory;

  @Option(
      names = "--format",
      paramLabel = "1|2",
      defaultValue = "2",
      description = "Format of a new list of brokers. In format 1, bridges confirm no revocation.")
  private String format;

  @Override
  public CommandSpec spec() {
    return StoreFlags.addTo(Subcommand.super.spec());
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    boolean isUpgrade = action.equals("upgrade") && directory == null;
    if (!isUpgrade && !action.equals(directory == null ? "create" : "import")) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "write `beacon store create`, `beacon store import DIR`, or `beacon store upgrade`");
    }
    if (arguments.hasMatchedOption("--format") && !format.matches(isUpgrade ? "2" : "[12]")) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          isUpgrade ? "an upgrade leads to --format 2 only" : "--format takes 1 or 2");
    }
    // An upgrade cannot be undone, so its store is never a default.
    OptionValues values =
        isUpgrade
            ? StoreFlags.read(arguments, terminal)
            : StoreFlags.readOrPackaged(arguments, terminal);
    KvEngine store = StoreConfig.ofCommand(values);
    if (!values.isGiven(StoreOptions.ADDRESS)) {
      values
          .problems()
          .add(
              "--identity-store is missing",
              "add " + StoreOptions.ADDRESS.usage() + StoreShell.advice(terminal.environment()));
    }
    if (StoreFlags.complain(values, terminal) || store == null) {
      return ExitCode.USAGE;
    }
    try {
      store.requireVersion2();
      String result =
          isUpgrade
              ? upgrade(store)
              : directory == null ? create(store) : copy(directory, store, terminal);
      StoredIdentity identity = StoredIdentity.open(store, InstantSource.system());
      terminal.print(identity.infoHash());
      terminal.inform(result);
      if (identity.hasPages()) {
        terminal.inform(
            "the list has format 2. The policy of a bridge needs at least these rights:");
        store.bridgePolicy().forEach(terminal::inform);
      } else if (format.equals("2") || identity.isNearlyFull()) {
        terminal.warn("the list has format 1. To change that, run `beacon store upgrade`");
      }
      return ExitCode.OK;
    } catch (IOException e) {
      terminal.complain("%s: %s".formatted(store, IoProblems.text(e)));
    } catch (PkiException e) {
      terminal.complain("%s: %s".formatted(directory == null ? store : directory, e.problem()));
    }
    return ExitCode.FAILURE;
  }

  private static String upgrade(KvEngine store) throws IOException {
    return StoreUpgrade.run(store, InstantSource.system())
        ? "upgraded. A bridge of version 0.2.0 serves no broker now"
        : "the upgrade is complete";
  }

  private String create(KvEngine store) throws IOException, PkiException {
    return StoreSetup.create(store, InstantSource.system(), format.equals("2"))
        ? "created a bridge CA"
        : "there is a bridge CA already, which stays";
  }

  private String copy(Path from, KvEngine store, Terminal terminal)
      throws IOException, PkiException {
    BridgeFolder folder = BridgeFolder.open(from, InstantSource.system());
    StoreSetup.copy(folder, store, format.equals("2"));
    try {
      folder.markImported();
    } catch (IOException e) {
      terminal.warn(
          "%s: cannot be marked as imported: %s. A revocation there has no effect on the store"
              .formatted(from, IoProblems.text(e)));
    }
    return "copied. Restart the bridges with --identity-store. When their earlier processes have"
        + " ended, delete the directory: it still has the key";
  }
}
