package support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.spi.ToolProvider;

/// Compiles all modules of one build, if Maven runs on an older Java. A new javac for each would
/// need twice the time, because it starts without compiled code. The client is `.mvn/javac`.
///
/// A request is the token, and one line with javac's argument. The answer is a line with the exit
/// code, and then javac's messages.
public final class JavacServer {
  /// Keeps out the other users of the host: javac writes files, and runs annotation processors.
  private static final String TOKEN = UUID.randomUUID().toString();

  private JavacServer() {}

  /// Prints port and token, and serves until Maven has exited.
  ///
  /// @param arguments the PID of Maven
  public static void main(String[] arguments) throws IOException {
    ProcessHandle maven = ProcessHandle.of(Long.parseLong(arguments[0])).orElseThrow();
    maven.onExit().thenRun(() -> System.exit(0));
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (ServerSocket server = new ServerSocket(0, 0, loopback)) {
      System.out.println("javac-server " + server.getLocalPort() + " " + TOKEN);
      while (true) {
        Socket client = server.accept();
        new Thread(() -> serve(client)).start();
      }
    }
  }

  private static void serve(Socket client) {
    try (client) {
      byte[] token = client.getInputStream().readNBytes(TOKEN.length());
      if (MessageDigest.isEqual(token, TOKEN.getBytes(UTF_8))) {
        String argument =
            new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).readLine();
        client.getOutputStream().write(compile(argument).getBytes(UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String compile(String argument) {
    StringWriter messages = new StringWriter();
    PrintWriter out = new PrintWriter(messages);
    int exitCode = ToolProvider.findFirst("javac").orElseThrow().run(out, out, argument);
    return exitCode + "\n" + messages;
  }
}
