package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import org.beaconrelay.testing.Tools;

/// Receives the state of a service, as systemd does. Line ends in messages are replaced by spaces.
///
/// **Owns:** a process.
public final class NotifySocket implements AutoCloseable {
  private static final Path PROGRAM =
      Path.of("../testing/src/main/python/notify_socket.py").toAbsolutePath().normalize();

  private final Process process;
  private final BufferedReader messages;

  private NotifySocket(Process process) {
    this.process = process;
    this.messages = process.inputReader();
  }

  /// @param name its path, or `@` and its abstract name
  public static NotifySocket bind(String name) throws IOException {
    NotifySocket socket =
        new NotifySocket(
            new ProcessBuilder(Tools.find("python3"), PROGRAM.toString(), name)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    assertThat(socket.next()).isEqualTo("bound");
    return socket;
  }

  /// Waits for the next message.
  public String next() throws IOException {
    return messages.readLine();
  }

  /// Waits for a message with a part that begins with `start`.
  public String await(String start) throws IOException {
    String message = next();
    while (message != null && !(" " + message).contains(" " + start)) {
      message = next();
    }
    assertThat(message).as(start).isNotNull();
    return message;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
