package org.beaconrelay.app.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.beaconrelay.app.identity.StoreFlags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.StoreClients;
import org.beaconrelay.app.store.StoreShell;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.PathConverter;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.list.StoreSetup;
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
/// `beacon store upgrade` changes its format, and `beacon store confirm` tells it that it knows all
/// bridges.
@Command(
    name = "store",
    header = "Put the identity of a bridge into OpenBao or Vault.",
    description = {
      "Prints its info_hash, except for confirm. It never replaces an identity.",
      "",
      "An upgrade changes a list of brokers from format 1 to 2, as a bridge does if its",
      "token may. Bridges can go on running. It needs --config or --identity-store.",
      "",
      "After an import or upgrade, confirm that no bridge still uses the directory or",
      "format 1. Until then, 'beacon revoke' exits with 1."
    },
    exitCodeList = {"0:done", "64:wrong command line", "1:not done"},
    footer = {
      "  beacon store create --config /etc/beacon/bridge.conf",
      "  beacon store upgrade --config /etc/beacon/bridge.conf",
      "  beacon store import /var/lib/beacon-bridge \\",
      "    --identity-store https://bao.example.com:8200 --store-token-file token"
    })
public final class StoreCommand implements Subcommand {
  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description = "`create` a bridge CA, `import` the identity in DIR, `upgrade` or `confirm`.")
  private String action;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "The `--identity` of a bridge.")
  private @Nullable Path directory;

  @Option(
      names = "--format",
      paramLabel = "2",
      defaultValue = "2",
      description = "Format of a new list of brokers. There is no other.")
  private String format;

  @Override
  public CommandSpec spec() {
    return StoreFlags.addTo(Subcommand.super.spec());
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    boolean isUpgrade = action.equals("upgrade") && directory == null;
    boolean isConfirmation = action.equals("confirm") && directory == null;
    if (!isUpgrade && !isConfirmation && !action.equals(directory == null ? "create" : "import")) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "write `beacon store create`, `import DIR`, `upgrade` or `confirm`");
    }
    if (!format.equals("2")) {
      throw new ParameterException(arguments.commandSpec().commandLine(), "--format takes only 2");
    }
    // An upgrade or a confirmation cannot be undone, so the operator has to name the store.
    OptionReader in =
        isUpgrade || isConfirmation
            ? StoreFlags.read(arguments, terminal)
            : StoreFlags.readOrPackaged(arguments, terminal);
    KvEngine store = StoreClients.ofCommand(in);
    if (!in.isGiven(StoreOptions.ADDRESS)) {
      in.problems()
          .add(
              "--identity-store is missing",
              "add " + StoreOptions.ADDRESS.usage() + StoreShell.advice(terminal.environment()));
    }
    if (StoreFlags.complain(in, terminal) || store == null) {
      return ExitCode.USAGE;
    }
    try {
      store.requireVersion2();
      if (!isUpgrade && !isConfirmation) {
        terminal.inform(directory == null ? create(store) : copy(directory, store, terminal));
      }
      if (isConfirmation && StoreSetup.hasFormat1(store)) { // to open it would upgrade it, for good
        throw new IOException(
            "the list of brokers has format 1, so nothing is confirmed. First upgrade the bridges,"
                + " or run `beacon store upgrade`");
      }
      StoredIdentity identity = StoredIdentity.open(store, InstantSource.system());
      boolean hasUpgraded = identity.tellOfUpgrade(terminal);
      if (isConfirmation) {
        // Right after an upgrade, the store cannot know yet which bridges will follow it.
        return hasUpgraded ? ExitCode.FAILURE : confirm(identity, terminal);
      }
      terminal.print(identity.infoHash());
      terminal.inform("the policy of a bridge needs at least these rights:");
      store.bridgePolicy().forEach(terminal::inform);
      return ExitCode.OK;
    } catch (IOException e) {
      terminal.complain("%s: %s".formatted(store, IoProblems.text(e)));
    } catch (PkiException e) {
      terminal.complain("%s: %s".formatted(directory == null ? store : directory, e.problem()));
    }
    return ExitCode.FAILURE;
  }

  private static int confirm(StoredIdentity identity, Terminal terminal) throws IOException {
    List<String> known = identity.forgetEarlierBridges();
    terminal.inform(
        "`beacon revoke` now waits only for the bridges that report to the store: %s. Stop any other bridge of this identity"
            .formatted(known.isEmpty() ? "none so far" : String.join(", ", known)));
    return ExitCode.OK;
  }

  private static String create(KvEngine store) throws IOException, PkiException {
    return StoreSetup.create(store, InstantSource.system())
        ? "created a bridge CA"
        : "there is a bridge CA already, which stays";
  }

  private static String copy(Path from, KvEngine store, Terminal terminal)
      throws IOException, PkiException {
    BridgeFolder folder = BridgeFolder.open(from, InstantSource.system());
    StoreSetup.copy(folder, store);
    try {
      folder.markImported();
    } catch (IOException e) {
      terminal.warn(
          "%s: cannot be marked as imported: %s. A revocation there has no effect on the store"
              .formatted(from, IoProblems.text(e)));
    }
    return "copied. Restart the bridges with --identity-store. When their earlier processes have"
        + " ended, say so with `beacon store confirm`, and delete the directory: it still"
        + " has the key";
  }
}
