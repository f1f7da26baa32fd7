package org.beaconrelay.app.commands.relay;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.beaconrelay.app.fixtures.EchoThroughEndpoints;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A load balancer has the certificate and terminates TLS. The relay behind it has `--tls off`.
/// Both load balancers accept only clients that send the relay's name (SNI).
@Timeout(120)
@Needs({"haproxy", "nginx"})
@Tag("system")
final class TlsInFrontIT {
  private static final String HAPROXY =
      """
      defaults
        mode tcp
        timeout connect 5s
        timeout client 60s
        timeout server 60s
      listen front
        bind 127.0.0.1:%1$d ssl crt %2$s alpn h2,http/1.1
        tcp-request content reject unless { ssl_fc_sni localhost }
        server relay 127.0.0.1:%3$d
      """;

  private static final String NGINX =
      """
      load_module /usr/lib/nginx/modules/ngx_stream_module.so;
      daemon off;
      master_process off;
      pid %4$s/pid;
      error_log %4$s/log;
      events {}
      stream {
        map $ssl_server_name $upstream { localhost 127.0.0.1:%3$d; }
        server {
          listen 127.0.0.1:%1$d ssl;
          ssl_certificate %2$s;
          ssl_certificate_key %2$s;
          ssl_protocols TLSv1.3;
          proxy_pass $upstream;
        }
      }
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"haproxy", "nginx"})
  void keepsTlsForTheLifeOfTheLink(String program) throws Exception {
    KeyedCertificate certificate =
        SelfSigned.make("front", List.of("localhost"), InstantSource.system());
    Path both = folder.resolve("front.pem");
    Files.writeString(both, certificate.certificatePem() + certificate.keyPem());
    int port = StablePorts.next();
    try (RelayJar relay = RelayJar.ready(folder, "--require-proof", "on")) {
      Path config = folder.resolve("front.conf");
      Files.writeString(
          config,
          (program.equals("haproxy") ? HAPROXY : NGINX)
              .formatted(port, both, relay.address().getPort(), folder));
      Process front =
          Programs.startServer(
              folder,
              port,
              Tools.find(program),
              program.equals("haproxy") ? "-f" : "-c",
              config.toString());
      try (EchoThroughEndpoints pinned =
              new EchoThroughEndpoints(
                  Files.createDirectory(folder.resolve("pinned")),
                  List.of(),
                  "--relay",
                  "localhost:" + port,
                  "--relay-pin",
                  Sha256.of(certificate.certificate()));
          EchoThroughEndpoints validated =
              new EchoThroughEndpoints(
                  Files.createDirectory(folder.resolve("validated")),
                  List.of(),
                  "--relay",
                  "localhost:" + port,
                  "--relay-ca",
                  both.toString())) {
        pinned.assertCarries();
        validated.assertCarries();
      } finally {
        front.destroyForcibly();
      }
    }
  }
}
