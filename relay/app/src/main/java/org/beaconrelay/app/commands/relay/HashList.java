package org.beaconrelay.app.commands.relay;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.TeamSettings;
import org.jspecify.annotations.Nullable;

/// The allowed info_hashes, from a [HashFile] that can change. A new info_hash applies at once. A
/// removal applies only when it has lasted, because a file that a job is writing looks the same
/// (decision 51). So the file can be read at any moment, also if it never stops changing.
/// [AppliedFields] has the rules for their fields, and for wrong lines.
///
/// **Thread:** any.
final class HashList implements AllowedHashes {
  /// New links of an absent info_hash are refused after this time, even if open ones stay longer.
  static final Duration MAX_ADMISSION = Duration.ofSeconds(30);

  /// At the start, a file counts as finished when it has not changed for this long.
  private static final Duration QUIET_TIME = Duration.ofSeconds(2);

  /// The same for an empty file, whose job may still collect its data.
  private static final Duration QUIET_TIME_IF_EMPTY = Duration.ofSeconds(10);

  /// The most that [#validNs] advances each time the file is checked. During a pause of this
  /// process, the file may have listed an info_hash again unseen.
  private static final long MAX_STEP_NS = 1_000_000_000L;

  /// An error can pass without a change of the file, such as a lack of descriptors.
  private static final long RETRY_NS = 10_000_000_000L;

  /// After so many invalid versions in a row it warns: the cause is not a half-written line. The
  /// same holds for versions with one wrong line. A [FileWatch] reports only a file that stops
  /// changing.
  private static final int MAX_INVALID_VERSIONS = 10;

  private static final String OLD_LIST = "the old list stays in use";
  private static final String OLD_LINE = "a wrong line is not applied, and keeps its old state";

  /// @param listed by the latest valid version of the file
  /// @param absentSinceNs the info_hashes of earlier versions that may stay, by [#validNs]
  private record Hashes(Set<InfoHash> listed, Map<InfoHash, Long> absentSinceNs) {}

  private record Parsed(String text, HashFile.Content content) {}

  private final HashFile file;
  private final Duration delay;
  private volatile Hashes hashes;
  private final AppliedFields fields;
  private volatile Map<InfoHash, TeamSettings> teams;

  /// A clock that runs only while the file is valid, which wrong fields do not change. Otherwise a
  /// job that empties the file and then writes one unreadable line would end all links.
  private volatile long validNs;

  private Set<InfoHash> reported;
  private @Nullable Parsed unreported;
  private Map<String, Object> version;
  private boolean isValid = true;
  private int invalidVersions;
  private String lastFault = "";
  private int versionsWithFault;
  private boolean hasLinksToEnd;
  private boolean hasLinesToApply;
  private Runnable onNewTeams = () -> {};
  private Runnable onRemovalLogged = () -> {};
  private Map<InfoHash, TeamSettings> usedTeams;
  private String warning;
  private String reportedWarning;
  private long lookedNs;
  private long readNs;

  /// @param delay how long an info_hash has to be absent before its links end
  /// @throws BadValueException if the file cannot be read, or has any fault
  HashList(Path path, Duration delay) throws BadValueException {
    this.file = new HashFile(path);
    this.delay = delay;
    this.version = FileWatch.state(file.path());
    HashFile.Content content = file.read();
    this.fields = new AppliedFields(content);
    this.teams = fields.teams();
    this.usedTeams = teams;
    this.warning = content.warning();
    this.reportedWarning = warning;
    this.reported = content.fields().keySet();
    this.hashes = new Hashes(reported, Map.of());
  }

  @Override
  public boolean contains(InfoHash infoHash) {
    Hashes now = hashes;
    Long sinceNs = now.absentSinceNs().get(infoHash);
    return sinceNs == null
        ? now.listed().contains(infoHash)
        : validNs - sinceNs < MAX_ADMISSION.toNanos();
  }

  @Override
  public boolean isListed(InfoHash infoHash) {
    return hashes.listed().contains(infoHash);
  }

  @Override
  public boolean mayStay(InfoHash infoHash) {
    Hashes now = hashes;
    return now.listed().contains(infoHash) || now.absentSinceNs().containsKey(infoHash);
  }

  @Override
  public Map<InfoHash, TeamSettings> teams() {
    return teams;
  }

  @Override
  public Known known() {
    Hashes now = hashes;
    return new Known(now.listed(), now.absentSinceNs().keySet());
  }

  /// @param listener runs after [#teams] has changed, and before a new info_hash is allowed
  synchronized void onNewTeams(Runnable listener) {
    onNewTeams = listener;
  }

  /// @param listener runs after the log line about removed info_hashes, before their links end
  synchronized void onRemovalLogged(Runnable listener) {
    onRemovalLogged = listener;
  }

  /// The warning of fields without effect, or empty. The list itself reports only later warnings.
  synchronized String warning() {
    return warning;
  }

  /// The number of info_hashes that the file allows.
  int size() {
    return hashes.listed().size();
  }

  /// Whether a process that starts should wait for more of the file.
  boolean mayBeUnfinished(Duration waited) {
    Duration quiet = size() == 0 ? QUIET_TIME_IF_EMPTY : QUIET_TIME;
    return waited.compareTo(quiet) < 0 && file.hasChangedWithin(quiet);
  }

  /// Reads the file if it has changed, and applies the changes that are due. Call it regularly.
  ///
  /// @param onRemoval runs after [#mayStay] has become false for an info_hash
  synchronized void look(long nowNs, Terminal terminal, Runnable onRemoval) {
    if (isValid) {
      validNs += Math.clamp(nowNs - lookedNs, 0, MAX_STEP_NS);
    }
    lookedNs = nowNs;
    boolean hasChanged = !version.equals(FileWatch.state(file.path()));
    if (hasChanged || (!isValid && nowNs - readNs >= RETRY_NS)) {
      readNs = nowNs;
      try {
        countFault(readAgain(false, terminal), terminal);
      } catch (BadValueException e) {
        if (hasChanged && ++invalidVersions == MAX_INVALID_VERSIONS) {
          terminal.warn(problem(OLD_LIST, e.advice()));
        }
      }
    }
    if (isValid && hashes.absentSinceNs().values().stream().anyMatch(this::isDue)) {
      removeDue(terminal);
    }
    if (hasLinksToEnd) { // still set if the last call has failed
      onRemoval.run();
      hasLinksToEnd = false;
      fields.retain(hashes.absentSinceNs().keySet()); // only now: their last bytes need a name
      hasLinesToApply = true;
    }
    if ((isValid && fields.applyDue(validNs)) || hasLinesToApply) {
      applyLines(terminal);
    }
  }

  /// The versions in between do not count: each rewrite begins with a file that lacks the line.
  private void countFault(HashFile.Content content, Terminal terminal) {
    if (content.faults().isEmpty()) {
      return;
    }
    HashFile.Fault fault = content.faults().getFirst();
    if (!fault.hash().equals(content.unfinished())) {
      versionsWithFault = fault.text().equals(lastFault) ? versionsWithFault + 1 : 1;
      lastFault = fault.text();
      if (versionsWithFault == MAX_INVALID_VERSIONS) {
        terminal.warn(problem(OLD_LINE, lastFault));
      }
    }
  }

  /// Applies the fields first, so that the first byte of a new info_hash counts for its team.
  private void applyLines(Terminal terminal) {
    hasLinesToApply = true; // still set if this call fails
    Map<InfoHash, TeamSettings> next = fields.teams();
    if (!next.equals(usedTeams)) {
      teams = next;
      onNewTeams.run();
      usedTeams = next;
      long named =
          next.values().stream()
              .map(TeamSettings::name)
              .filter(Objects::nonNull)
              .distinct()
              .count();
      terminal.inform("allow-hash-file: the fields have changed: named_teams=" + named);
    }
    useListed(fields.listed());
    hasLinesToApply = false;
  }

  private void useListed(Set<InfoHash> listed) {
    Map<InfoHash, Long> absent = new HashMap<>(hashes.absentSinceNs());
    absent.keySet().removeIf(listed::contains);
    for (InfoHash earlier : hashes.listed()) {
      if (!listed.contains(earlier)) {
        absent.put(earlier, validNs);
      }
    }
    hashes = new Hashes(listed, absent);
  }

  private boolean isDue(long absentSinceNs) {
    return validNs - absentSinceNs >= delay.toNanos();
  }

  private void removeDue(Terminal terminal) {
    Map<InfoHash, Long> absent = new HashMap<>(hashes.absentSinceNs());
    absent.values().removeIf(this::isDue);
    int removed = hashes.absentSinceNs().size() - absent.size();
    hasLinksToEnd = true;
    hashes = new Hashes(hashes.listed(), absent);
    terminal.inform("allow-hash-file: ending the links of removed info_hashes: removed=" + removed);
  }

  /// @param isComplete whether the writer of the file is known to have finished
  private HashFile.Content readAgain(boolean isComplete, Terminal terminal)
      throws BadValueException {
    version = FileWatch.state(file.path());
    isValid = false;
    HashFile.Content content = parse(file.text());
    warning = content.warning();
    fields.see(content, isComplete, validNs);
    applyLines(terminal);
    isValid = true;
    invalidVersions = 0;
    return content;
  }

  /// Each change is read at once, and again for the report. A long list is parsed only once.
  private HashFile.Content parse(String text) throws BadValueException {
    if (unreported == null || !unreported.text().equals(text)) {
      unreported = new Parsed(text, HashFile.parse(text));
    }
    return unreported.content();
  }

  /// Reports on the file when it has stopped changing, and on SIGHUP.
  FileWatch watch(Terminal terminal) {
    return new FileWatch(List.of(file.path()), () -> readAndReport(terminal), terminal::warn);
  }

  /// @throws BadValueException if the file or a line is not applied
  private synchronized void readAndReport(Terminal terminal) throws BadValueException {
    String effect = OLD_LIST;
    try {
      HashFile.Content content = readAgain(true, terminal);
      unreported = null;
      versionsWithFault = 0;
      reportChanges(terminal);
      effect = OLD_LINE;
      content.requireRight();
    } catch (BadValueException e) {
      throw new BadValueException(problem(effect, e.advice()));
    }
  }

  private void reportChanges(Terminal terminal) {
    if (!warning.isEmpty() && !warning.equals(reportedWarning)) {
      terminal.warn("allow-hash-file %s %s".formatted(file.path(), warning));
    }
    reportedWarning = warning;
    if (!reported.equals(hashes.listed())) {
      reported = hashes.listed();
      int absent = hashes.absentSinceNs().size();
      terminal.inform(
          "allow-hash-file: the list has changed: info_hashes="
              + size()
              + (absent == 0
                  ? ""
                  : " removed=%d. Their links end within %s"
                      .formatted(absent, Durations.format(delay))));
      if (absent > 0) {
        onRemovalLogged.run();
      }
    }
  }

  private String problem(String effect, String cause) {
    return "allow-hash-file: %s: %s %s".formatted(effect, file.path(), cause);
  }
}
