package org.beaconrelay.app.identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.StoreClients;
import org.beaconrelay.app.store.StoreShell;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.PathConverter;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.list.StoredIdentity;
import org.beaconrelay.identity.store.KvEngine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// A command that works on a bridge's identity, also while the bridge runs.
public abstract class IdentityCommand implements Subcommand {
  private static final String PACKAGED = "/var/lib/beacon-bridge";

  @Option(
      names = "--identity",
      paramLabel = "DIR",
      defaultValue = "${env:BEACON_IDENTITY:-" + PACKAGED + "}",
      converter = PathConverter.class,
      description = "The bridge's `--identity`. `BEACON_IDENTITY` overrides the packages' default.")
  private Path directory;

  /// @return an [ExitCode]
  protected abstract int run(BridgeIdentity identity, Terminal terminal)
      throws IOException, PkiException;

  private interface Opener {
    BridgeIdentity open() throws IOException, PkiException;
  }

  @Override
  public CommandSpec spec() {
    return StoreFlags.addTo(Subcommand.super.spec());
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    OptionReader in = StoreFlags.readOrPackaged(arguments, terminal);
    boolean hasDirectory = arguments.hasMatchedOption("--identity");
    if (!StoreFlags.isAnyGiven(arguments) && (hasDirectory || !in.isGiven(StoreOptions.ADDRESS))) {
      if (!hasDirectory && in.isGiven(OptionSet.CONFIG)) { // it may name a store
        in.problems().lines().forEach(terminal::warn);
      }
      return runIn(directory, arguments, terminal);
    }
    KvEngine store = StoreClients.ofCommand(in);
    Path configured = in.find(EndpointOptions.KEPT_IDENTITY);
    if (hasDirectory || configured != null) {
      in.refuse(StoreOptions.ADDRESS, "cannot be combined with --identity: remove one of them");
    }
    if (StoreFlags.complain(in, terminal)) {
      return ExitCode.USAGE;
    }
    return store == null
        ? runIn(hasDirectory || configured == null ? directory : configured, arguments, terminal)
        : runOn(store, () -> open(store), terminal);
  }

  protected StoredIdentity open(KvEngine store) throws IOException {
    return changes()
        ? StoredIdentity.open(store, InstantSource.system())
        : StoredIdentity.openToRead(store, InstantSource.system());
  }

  protected BridgeFolder open(Path folder, Terminal terminal) throws IOException, PkiException {
    return BridgeFolder.open(folder, InstantSource.system());
  }

  private int runIn(Path folder, ParseResult arguments, Terminal terminal) {
    if (!creates() && folder.equals(Path.of(PACKAGED)) && Files.notExists(folder)) {
      throw new ParameterException(
          arguments.commandSpec().commandLine(),
          "--identity is missing: give the directory of the bridge's own --identity"
              + StoreShell.advice(terminal.environment()));
    }
    return runOn(folder, () -> open(folder, terminal), terminal);
  }

  /// @param place the name of the identity in messages
  private int runOn(Object place, Opener opener, Terminal terminal) {
    BridgeIdentity identity;
    try {
      identity = opener.open();
    } catch (PkiException e) {
      terminal.complain("%s: %s".formatted(place, e.problem()));
      return ExitCode.FAILURE;
    } catch (IOException e) {
      terminal.complain("%s: %s%s".formatted(place, IoProblems.text(e), consequence()));
      return ExitCode.FAILURE;
    }
    identity.tellOfUpgrade(terminal);
    if (identity instanceof BridgeFolder folder && folder.isImported()) {
      String moved =
          "%s: this identity was imported into a store. Give --identity-store or the bridge's --config. To go back to the directory, delete its file 'imported'"
              .formatted(place);
      if (changes()) {
        terminal.complain(moved + consequence());
        return ExitCode.FAILURE;
      }
      terminal.warn(moved);
    }
    try {
      return run(identity, terminal);
    } catch (IOException e) {
      terminal.complain("%s: %s".formatted(place, IoProblems.text(e)));
    } catch (PkiException e) {
      terminal.complain(e.problem());
    }
    return ExitCode.FAILURE;
  }

  /// Whether it expects a directory without an identity.
  protected boolean creates() {
    return false;
  }

  /// Whether it changes the identity.
  protected boolean changes() {
    return false;
  }

  /// The advice to add to the message if the identity cannot be read.
  protected String consequence() {
    return "";
  }
}
