package org.beaconrelay.identity;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.Messages;

/// The last step of `beacon revoke` and `beacon change`: it waits until the bridges confirm, and
/// prints their names.
public record ConfirmationWait(Timing clock, Subject subject, Messages messages) {
  /// The kind of change that bridges have to confirm.
  public enum Subject {
    REVOCATION(", and have ended its connections", "serve the broker"),
    CHANGE("", "allow the earlier services");

    private final String done;
    private final String risk;

    Subject(String done, String risk) {
      this.done = done;
      this.risk = risk;
    }
  }

  /// The answers of the bridges so far.
  public interface Answers {
    /// The names of the bridges that have confirmed.
    List<String> confirmed();

    /// The names of the bridges that have not, and may still serve.
    List<String> awaited();

    /// Whether all bridges have confirmed, including those that [#awaited] cannot name.
    default boolean isComplete() {
      return awaited().isEmpty();
    }

    /// Advice to append to the message about the [#awaited] bridges.
    default String advice() {
      return "";
    }

    /// Prints the details that are specific to a directory or a store.
    void tellDetails(Messages messages);
  }

  /// The place where bridges confirm: a directory or a store.
  public interface Register {
    Answers read() throws IOException;
  }

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /// After this time, it polls only as often as a bridge does, because a store audits each read.
  private static final Duration EAGER_TIME = Duration.ofSeconds(10);

  /// @param atMost zero to ask only once
  /// @return false if a bridge may not have applied it
  public boolean await(Register register, Duration atMost) {
    long begunNs = clock.nanoTime();
    try {
      Answers answers = register.read();
      while (!answers.isComplete()) {
        long waitedNs = clock.nanoTime() - begunNs;
        if (waitedNs >= atMost.toNanos()) {
          break;
        }
        clock.pause(
            waitedNs < EAGER_TIME.toNanos() ? POLL_INTERVAL : BridgeIdentity.REFRESH_INTERVAL);
        answers = register.read();
      }
      tell(answers);
      return answers.isComplete();
    } catch (InterruptedIOException _) {
      messages.complain("interrupted before the bridges have confirmed it");
      return false;
    } catch (IOException e) {
      messages.complain(
          "cannot read which bridges have confirmed it: %s. Repeat this command"
              .formatted(IoProblems.text(e)));
      return false;
    }
  }

  private void tell(Answers answers) {
    if (!answers.confirmed().isEmpty()) {
      messages.inform(
          "these bridges have confirmed it%s: %s"
              .formatted(subject.done, String.join(", ", answers.confirmed())));
    }
    answers.tellDetails(messages);
    if (!answers.awaited().isEmpty()) {
      messages.complain(
          "these bridges have not confirmed it, and may still %s: %s. See `beacon status` there, or stop them, and repeat this command%s"
              .formatted(subject.risk, String.join(", ", answers.awaited()), answers.advice()));
    }
  }
}
