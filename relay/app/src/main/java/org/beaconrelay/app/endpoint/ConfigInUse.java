package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.threads.Change;

/// The owner of the relays, proxies and trust that an endpoint uses. Renewals, file watches and
/// reloads take turns here. Each begins with the result of the last one, so none brings back what
/// another has replaced.
///
/// **Thread:** any.
final class ConfigInUse {
  /// Switches the endpoint to another configuration. It must not wait for the network.
  interface Update {
    /// @throws BadValueException if nothing has changed
    CheckedEndpoint apply(CheckedEndpoint inUse) throws BadValueException;
  }

  private final Lock turn = new ReentrantLock();
  private volatile CheckedEndpoint config;

  ConfigInUse(CheckedEndpoint atStart) {
    this.config = atStart;
  }

  /// Does not block.
  CheckedEndpoint get() {
    return config;
  }

  void update(Update update) throws BadValueException {
    turn.lock();
    try {
      config = update.apply(config);
    } finally {
      turn.unlock();
    }
  }

  /// Like [#update], in the two steps of a reload. Other updates wait from now until the change is
  /// committed or aborted, so that the commit has nothing to wait for.
  void prepare(Change change, Preparation preparation) throws IOException, InterruptedException {
    turn.lockInterruptibly();
    change.onAbort(turn::unlock);
    CheckedEndpoint next = preparation.prepare(config);
    change.onCommit(
        () -> {
          config = next;
          turn.unlock();
        });
  }

  /// Prepares the endpoint for another configuration, and returns that.
  interface Preparation {
    CheckedEndpoint prepare(CheckedEndpoint inUse) throws IOException, InterruptedException;
  }
}
