package org.beaconrelay.app.relay;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Pins;
import org.beaconrelay.app.values.Sizes;
import org.beaconrelay.endpoint.pki.TextEncoding;
import org.beaconrelay.endpoint.text.IoProblems;
import org.beaconrelay.endpoint.text.TypedText;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.settings.AllowedHashes;

/// The allowed info_hashes, from a file that is reloaded when it changes: one per line, as [Pins]
/// reads them; `#` starts a comment. Errors name only the line number, because the line may contain
/// most of an info_hash.
///
/// **Thread:** any.
final class HashList implements AllowedHashes {
  /// About 250,000 info_hashes.
  static final int MAX_BYTES = 16 << 20;

  private static final char COMMENT = '#';

  private final Path file;
  private volatile Set<InfoHash> hashes;

  /// @throws BadValueException if the file cannot be read, or has an invalid line
  HashList(Path file) throws BadValueException {
    this.file = file;
    this.hashes = read();
  }

  @Override
  public boolean contains(InfoHash infoHash) {
    return hashes.contains(infoHash);
  }

  /// The number of info_hashes.
  int size() {
    return hashes.size();
  }

  /// Reloads the list when the file changes.
  ///
  /// @param onRemoval runs when a list is in use that lacks an info_hash of the one before
  FileWatch watch(Terminal terminal, Runnable onRemoval) {
    return new FileWatch(
        List.of(file),
        () -> readAgain(terminal, onRemoval),
        problem ->
            terminal.warn(
                "allow-hash-file: the old list stays in use: %s %s".formatted(file, problem)));
  }

  private void readAgain(Terminal terminal, Runnable onRemoval) throws BadValueException {
    Set<InfoHash> read = read();
    if (!read.equals(hashes)) {
      boolean hasRemoved = !read.containsAll(hashes);
      hashes = read;
      terminal.inform("allow-hash-file: the list has changed: info_hashes=" + read.size());
      if (hasRemoved) {
        onRemoval.run();
      }
    }
  }

  private Set<InfoHash> read() throws BadValueException {
    List<String> lines = lines();
    Set<InfoHash> hashes = new HashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      int comment = line.indexOf(COMMENT);
      String hex = TypedText.clean(comment < 0 ? line : line.substring(0, comment));
      if (!hex.isEmpty()) {
        hashes.add(parse(hex, i + 1));
      }
    }
    return Set.copyOf(hashes);
  }

  private List<String> lines() throws BadValueException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new BadValueException("is too large: %s at most".formatted(Sizes.format(MAX_BYTES)));
      }
      return TextEncoding.decode(bytes).lines().toList();
    } catch (IOException e) {
      throw new BadValueException("cannot be read: " + IoProblems.text(e));
    }
  }

  private static InfoHash parse(String hex, int lineNumber) throws BadValueException {
    try {
      return InfoHash.ofHex(Pins.parse(hex));
    } catch (BadValueException _) {
      throw new BadValueException(
          "line %d is not an info_hash: write 64 hex digits, as beacon info-hash prints them"
              .formatted(lineNumber));
    }
  }
}
