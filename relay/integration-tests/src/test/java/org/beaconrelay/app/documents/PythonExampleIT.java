package org.beaconrelay.app.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.testing.MarkdownPage;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The endpoint in Python at the end of docs/protocol.md, as it is printed there.
@Needs("python3")
final class PythonExampleIT {
  private static final String CONVERSATION =
      """

      import sys, threading

      def meet(role, name):
          files = "ca.pem", name + ".pem", name + ".key"
          return rendezvous("127.0.0.1", int(sys.argv[1]), sys.argv[2], role, *files)

      def serve():
          link, _ = meet(1, "bridge")
          link.sendall(b"echo " + link.recv(100))

      threading.Thread(target=serve).start()
      link, _ = meet(2, "broker")
      link.sendall(b"question")
      print(link.recv(100).decode())
      """;

  @TempDir private Path folder;

  @Test
  void meetsItsCounterpartAtARelayThatDemandsProof() throws Exception {
    EndpointFiles.make(folder);
    String example = MarkdownPage.of("docs/protocol.md").code("python").getFirst();
    Files.writeString(folder.resolve("endpoint.py"), example + CONVERSATION);
    try (RelayJar relay = RelayJar.readyWithTls(folder)) {
      String port = String.valueOf(relay.address().getPort());
      String pin = relay.readyLine().certificateSha256();
      assertThat(Programs.run(folder, "python3", "endpoint.py", port, pin))
          .isEqualTo("echo question\n");
    }
  }
}
