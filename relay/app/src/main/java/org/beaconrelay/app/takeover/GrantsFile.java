package org.beaconrelay.app.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Collectors;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Grants;

/// The text of `grants.PID`: a line for each grant, with its option and the hashes of its texts.
/// The texts themselves can have an address or an info_hash.
final class GrantsFile {
  private GrantsFile() {}

  static String format(Grants grants) {
    return grants.all().stream()
        .map(grant -> grant.option() + " " + hashes(grant.texts()) + "\n")
        .collect(Collectors.joining());
  }

  private static String hashes(List<String> texts) {
    return texts.stream()
        .map(text -> Sha256.hex(text.getBytes(UTF_8)))
        .collect(Collectors.joining(" "));
  }

  /// The grants as another process reads them.
  static Grants hashed(Grants grants) {
    return parse(format(grants));
  }

  /// @return grants whose texts are hashes
  static Grants parse(String text) {
    return new Grants(
        text.lines()
            .map(line -> List.of(line.split(" ", -1)))
            .map(words -> new Grant(words.getFirst(), words.subList(1, words.size())))
            .toList());
  }
}
