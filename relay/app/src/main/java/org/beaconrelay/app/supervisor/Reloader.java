package org.beaconrelay.app.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.threads.Failures;
import org.jspecify.annotations.Nullable;

/// The thread that reloads the files of a service, when they change and on SIGHUP. It knows which
/// of them are not applied.
///
/// A signal has no answer. So the script behind `systemctl reload` waits for a new line in the file
/// `reload` of the runtime directory: the PIDs of this process and its parent, the number of
/// reloads so far, and what is not applied.
///
/// **Thread:** any. **Owns:** a thread, `beacon-files`.
public final class Reloader {
  /// A task that a service runs on SIGHUP, after it has read its files.
  public interface Task {
    /// Blocks for a limited time.
    ///
    /// @return the failure, in words that anyone may read; empty on success
    String run() throws InterruptedException;
  }

  /// The file of `--config`. Only SIGHUP applies it, so that there is time to check an edit.
  public interface Options {
    Path file();

    /// @throws BadValueException if the file differs from the options in use; its advice is public
    void requireApplied() throws BadValueException;

    /// Applies all of the file. Blocks for a limited time.
    ///
    /// @param gate runs the commit and returns true, unless the options must not change now
    /// @return the failures after the commit, in words that anyone may read
    /// @throws BadValueException if nothing has changed; its advice is public
    List<String> apply(Predicate<Runnable> gate) throws BadValueException;

    /// @throws BadValueException if the file of the last [#apply] has a changed line that a flag or
    ///   a variable overrides; its advice is public
    void requireNotOverridden() throws BadValueException;
  }

  private record WatchedOptions(Options file, FileWatch watch) {}

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// Without the reason, which can quote a list of info_hashes.
  private static final String UNUSABLE_FILE =
      "a file with a certificate, a key or a list cannot be used, so all or a part of its"
          + " earlier content stays in use. The log says why";

  private final Notifier notifier;
  private final Terminal terminal;
  private final ReplacedMounts mounts;
  private volatile List<FileWatch> watches = List.of();
  private volatile @Nullable WatchedOptions options;
  private volatile Task task = () -> "";
  private final CountDownLatch inCharge = new CountDownLatch(1);
  private boolean answers;
  private int holds;
  private long reloads;

  public Reloader(Notifier notifier, Terminal terminal) {
    this.notifier = notifier;
    this.terminal = terminal;
    this.mounts = new ReplacedMounts(terminal::warn);
    Hangup.logTo(terminal::inform);
  }

  /// Call it before [#start].
  public void watchOptions(Options file) {
    options =
        new WatchedOptions(
            file,
            new FileWatch(List.of(file.file()), () -> read(file::requireApplied), terminal::warn));
  }

  private void read(FileWatch.Reader reader) throws BadValueException {
    reader.read();
    if (!optionsProblem().isEmpty()) {
      terminal.inform("the file of --config has the options that are in use again");
    }
  }

  /// Call it before [#start].
  public void onHangup(Task next) {
    task = next;
  }

  /// Looks for changes, and reads all files on SIGHUP, until the process ends.
  public void start(List<FileWatch> files) {
    watches = List.copyOf(files);
    Failures.startDaemon("beacon-files", this::run);
  }

  /// Answers `systemctl reload` from now on. Call it before systemd learns that this process is
  /// ready, but after a take-over.
  public synchronized void takeCharge() {
    answers = true;
    answer(List.of());
    inCharge.countDown();
  }

  /// Leaves `systemctl reload` and the file of `--config` to the process that has taken over.
  public synchronized void leave() {
    answers = false;
    options = null;
    hold(); // against a reload that has begun
  }

  /// Refuses to change the options until [#release]. A stop must close all sockets, and the next
  /// process must be told all access.
  public synchronized void hold() {
    holds++;
  }

  public synchronized void release() {
    holds--;
  }

  private synchronized boolean commitUnlessHeld(Runnable commit) {
    if (holds == 0) {
      commit.run();
    }
    return holds == 0;
  }

  /// A sentence for each kind of file that is not applied. It has no content of a file.
  public List<String> notApplied() {
    List<String> problems = new ArrayList<>();
    String ofOptions = optionsProblem();
    if (!ofOptions.isEmpty()) {
      problems.add(ofOptions);
    }
    if (watches.stream().anyMatch(watch -> !watch.problem().isEmpty())) {
      problems.add(UNUSABLE_FILE);
    }
    if (mounts.isAny()) {
      problems.add(ReplacedMounts.NOT_APPLIED);
    }
    return problems;
  }

  private String optionsProblem() {
    WatchedOptions watched = options;
    return watched == null ? "" : watched.watch().problem();
  }

  private List<FileWatch> all() {
    List<FileWatch> all = new ArrayList<>(watches);
    WatchedOptions watched = options;
    if (watched != null) {
      all.addFirst(watched.watch());
    }
    return all;
  }

  private List<Path> files() {
    return all().stream().flatMap(watch -> watch.files().stream()).toList();
  }

  private void run() throws InterruptedException {
    // Java opens a jar when it first looks there, and never tries again. Later, descriptors can be
    // used up, or an upgrade can have replaced the file.
    ClassLoader.getSystemResource("no/such/resource");
    while (true) {
      // A signal during a take-over waits until that is complete.
      if (inCharge.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS) && Hangup.await(INTERVAL)) {
        readAll();
      } else {
        mounts.look(files());
        all().forEach(FileWatch::look);
      }
    }
  }

  private void readAll() throws InterruptedException {
    WatchedOptions watched = options;
    notifier.reloading();
    terminal.inform(
        all().isEmpty()
            ? "SIGHUP: there are no files to read again"
            : "SIGHUP: reading the files again");
    mounts.report(files());
    List<String> undone = new ArrayList<>();
    if (watched != null) { // first, because reading certificates can wait for a renewal
      FileWatch.Reader apply =
          () -> {
            undone.addAll(watched.file().apply(this::commitUnlessHeld));
            watched.file().requireNotOverridden();
          };
      watched.watch().readWith(() -> read(apply));
    }
    watches.forEach(FileWatch::read);
    undone.add(task.run());
    undone.removeIf(String::isEmpty);
    undone.forEach(problem -> terminal.warn("SIGHUP: " + problem));
    notifier.reloaded();
    if (!Hangup.isPending()) { // else its sender would take this answer for its own
      answer(undone);
    }
  }

  private synchronized void answer(List<String> undone) {
    Path directory = Supervisor.runtimeDirectory(terminal);
    if (!answers || directory == null) {
      return;
    }
    String line =
        ProcessHandle.current().pid() + " " + Supervisor.parentPid() + " " + reloads++ + " ";
    List<String> problems = new ArrayList<>(notApplied());
    problems.addAll(undone);
    try {
      Path first = directory.resolve(".reload");
      Files.writeString(first, line + String.join("; ", problems) + "\n");
      Files.move(first, directory.resolve("reload"), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      terminal.warn(
          "cannot answer systemctl reload in %s: %s".formatted(directory, IoProblems.text(e)));
    }
  }
}
