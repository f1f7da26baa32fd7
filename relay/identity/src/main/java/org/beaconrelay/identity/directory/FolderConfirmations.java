package org.beaconrelay.identity.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.base.text.Messages;
import org.beaconrelay.identity.BrokerListWatch;
import org.beaconrelay.identity.ConfirmationWait;
import org.beaconrelay.identity.Timing;

/// The confirmations of the bridges of a directory. It asks each bridge once, and reads the
/// answers: see [BridgeFile].
///
/// **Thread:** confined to one; blocks.
final class FolderConfirmations implements ConfirmationWait.Register {
  /// The time in which a bridge notices a changed record by itself. The command waits this long for
  /// bridges that show no lock, because their mount or sandbox does not share locks.
  private static final Duration APPLY_TIME = Duration.ofSeconds(2);

  /// @param unseen the bridges of other hosts whose file has no lock
  /// @param hasRegister whether a bridge that confirms has ever used the directory
  private record Answers(
      List<String> confirmed, List<String> awaited, List<String> unseen, boolean hasRegister)
      implements ConfirmationWait.Answers {
    @Override
    public void tellDetails(Messages messages) {
      if (hasRegister && confirmed.isEmpty() && awaited.isEmpty() && unseen.isEmpty()) {
        messages.inform("no bridge holds a lock in this directory");
      }
      if (!hasRegister) {
        messages.warn(
            "no bridge has registered in this directory, so none can confirm it. If one runs, it"
                + " has applied it by now, unless it is paused");
      }
      if (!unseen.isEmpty()) {
        messages.warn(
            "these bridges count as ended, because they hold no lock in the directory: %s. If one runs, its file system does not share locks: keep the identity in a store"
                .formatted(String.join(", ", unseen)));
      }
    }
  }

  private final Path directory;
  private final Timing clock;
  private final String host = BrokerListWatch.hostName();

  /// The number of the request to each bridge, by the name of its file.
  private final Map<String, Long> requests = new HashMap<>();

  private final List<String> unseen = new ArrayList<>();
  private boolean hasWaited;

  FolderConfirmations(Path directory, Timing clock) {
    this.directory = directory;
    this.clock = clock;
  }

  @Override
  public ConfirmationWait.Answers read() throws IOException {
    Answers answers = look();
    if (hasWaited) {
      return answers;
    }
    hasWaited = true;
    clock.pause(APPLY_TIME);
    return look();
  }

  private Answers look() throws IOException {
    List<String> names = BridgeFile.list(directory);
    List<String> confirmed = new ArrayList<>();
    List<String> awaited = new ArrayList<>();
    for (String name : names) {
      String bridge = BridgeFile.describe(name);
      try (BridgeFile file = new BridgeFile(directory.resolve(name))) {
        if (file.isInUse()) {
          (file.isUnconfirmed(requestTo(name, file)) ? awaited : confirmed).add(bridge);
        } else if (!name.equals(BridgeFile.UNNAMED)
            && file.deleteIfUnused()
            && !BridgeFile.isOfHost(name, host)
            && !unseen.contains(bridge)) {
          unseen.add(bridge);
        }
      }
    }
    return new Answers(confirmed, awaited, List.copyOf(unseen), !names.isEmpty());
  }

  private long requestTo(String name, BridgeFile file) throws IOException {
    Long request = requests.get(name);
    if (request == null) {
      request = file.ask();
      requests.put(name, request);
    }
    return request;
  }
}
