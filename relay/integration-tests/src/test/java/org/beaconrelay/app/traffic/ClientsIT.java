package org.beaconrelay.app.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ThroughRelay;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The recipes of docs/clients.md: unmodified clients check the certificate of a service, whose
/// only name is that of the service, while they connect to a broker.
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("system")
final class ClientsIT {
  private static final String NAME = "store.example.com";
  private static final int GSS_REQUEST = 80_877_104;

  /// Each test has its own service at this port, so all can share relay, bridge and broker.
  private static final int SERVICE_PORT = StablePorts.next();

  private static ThroughRelay way;

  @TempDir private Path folder;

  private KeyedCertificate certificate;
  private @Nullable Process server;

  @BeforeAll
  static void startBeacon(@TempDir Path shared) throws Exception {
    way = ThroughRelay.to(SERVICE_PORT, shared);
  }

  @AfterAll
  static void stopBeacon() {
    way.close();
  }

  @BeforeEach
  void makeCertificate() throws Exception {
    certificate = SelfSigned.make("store", List.of(NAME), InstantSource.system());
    Files.writeString(folder.resolve("store.pem"), certificate.certificatePem());
    Files.writeString(folder.resolve("store.key"), certificate.keyPem());
  }

  @AfterEach
  void stopServer() {
    if (server != null) {
      server.destroyForcibly();
      server.onExit().join();
    }
  }

  private String run(String... command) throws Exception {
    command[0] = Tools.find(command[0]);
    return Programs.run(folder, command);
  }

  /// A web server with two sites, of which one redirects to an absolute address.
  private void startNginx() throws Exception {
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        error_log stderr;
        events {}
        http {
          access_log off;
          client_body_temp_path body;
          proxy_temp_path proxy;
          fastcgi_temp_path fastcgi;
          uwsgi_temp_path uwsgi;
          scgi_temp_path scgi;
          ssl_certificate store.pem;
          ssl_certificate_key store.key;
          server {
            listen 127.0.0.1:%d ssl default_server;
            return 404 "no such site";
          }
          server {
            listen 127.0.0.1:%d ssl;
            server_name %s;
            location /old { return 301 https://$http_host/secret; }
            location /secret { return 200 "open sesame"; }
          }
        }
        """
            .formatted(SERVICE_PORT, SERVICE_PORT, NAME));
    server =
        Programs.startServer(
            folder,
            SERVICE_PORT,
            Tools.find("nginx"),
            "-p",
            folder + "/",
            "-c",
            "nginx.conf",
            "-e",
            "stderr");
  }

  // ---- HTTP

  @Test
  @Needs({"curl", "nginx"})
  void curlConnectsToTheBrokerAndAsksForTheService() throws Exception {
    startNginx();
    int port = way.address().getPort();
    String to = NAME + ":443:127.0.0.1:" + port;
    String[] curl = {"curl", "-sSfL", "--cacert", "store.pem"};
    assertThat(run(with(curl, "--connect-to", to, "https://" + NAME + "/old")))
        .as("also after a redirect")
        .isEqualTo("open sesame");
    assertThat(
            run(
                with(
                    curl,
                    "--resolve",
                    "%s:%d:127.0.0.1".formatted(NAME, port),
                    "https://%s:%d/old".formatted(NAME, port))))
        .isEqualTo("open sesame");
    assertThatThrownBy(() -> run(with(curl, "https://127.0.0.1:" + port + "/secret")))
        .as("without a recipe")
        .hasMessageContaining("curl: (60)");
  }

  private static String[] with(String[] command, String... more) {
    String[] all = Arrays.copyOf(command, command.length + more.length);
    System.arraycopy(more, 0, all, command.length, more.length);
    return all;
  }

  @Test
  @Needs("nginx")
  void javaReadsNamesFromAHostsFile() throws Exception {
    startNginx();
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("store", certificate.certificate());
    try (OutputStream out = Files.newOutputStream(folder.resolve("store.p12"))) {
      trusted.store(out, "changeit".toCharArray());
    }
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + NAME + "\n");
    Files.writeString(
        folder.resolve("Get.java"),
        """
        import java.net.URI;
        import java.net.http.*;

        void main(String[] urls) throws Exception {
          var response =
              HttpClient.newHttpClient()
                  .send(
                      HttpRequest.newBuilder(URI.create(urls[0])).build(),
                      HttpResponse.BodyHandlers.ofString());
          IO.print(response.body());
        }
        """);
    assertThat(
            Programs.run(
                folder,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=hosts",
                "-Djavax.net.ssl.trustStore=store.p12",
                "-Djavax.net.ssl.trustStorePassword=changeit",
                "Get.java",
                "https://%s:%d/secret".formatted(NAME, way.address().getPort())))
        .isEqualTo("open sesame");
  }

  // ---- PostgreSQL

  /// Greets like PostgreSQL with TLS, and refuses every user.
  private void refuseUser(Socket client) throws Exception {
    DataInputStream plain = new DataInputStream(client.getInputStream());
    plain.readInt();
    while (plain.readInt() == GSS_REQUEST) {
      client.getOutputStream().write('N');
      plain.readInt();
    }
    client.getOutputStream().write('S');
    SSLSocket tls =
        (SSLSocket) certificate.serverContext().getSocketFactory().createSocket(client, null, true);
    DataInputStream in = new DataInputStream(tls.getInputStream());
    in.readNBytes(in.readInt() - Integer.BYTES);
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    for (String field : List.of("SFATAL", "VFATAL", "C28000", "Mhello from the service")) {
      fields.write(field.getBytes(UTF_8));
      fields.write(0);
    }
    fields.write(0);
    DataOutputStream out = new DataOutputStream(tls.getOutputStream());
    out.writeByte('E');
    out.writeInt(Integer.BYTES + fields.size());
    fields.writeTo(out);
    out.flush();
    tls.close();
  }

  @Test
  @Needs("psql")
  void psqlVerifiesTheNameOfTheService() throws Exception {
    try (ServerSocket service =
        new ServerSocket(SERVICE_PORT, 5, InetAddress.getLoopbackAddress())) {
      FutureTask<Void> serving =
          new FutureTask<>(
              () -> {
                try (Socket client = service.accept()) {
                  refuseUser(client);
                }
                return null;
              });
      Thread.ofVirtual().start(serving);
      String address =
          "host=%s hostaddr=127.0.0.1 port=%d user=me sslmode=verify-full sslrootcert=store.pem"
              .formatted(NAME, way.address().getPort());
      assertThatThrownBy(() -> run("psql", address))
          .as("the service answers, so the name was right")
          .hasMessageContaining("hello from the service");
      serving.get();
    }
  }

  // ---- Vault

  @Test
  @Needs("vault")
  void vaultChecksTheNameOfItsVariable() throws Exception {
    String vault = Tools.find("vault");

    Files.writeString(
        folder.resolve("vault.hcl"),
        """
        storage "inmem" {}
        disable_mlock = true
        api_addr = "https://%s:%d"
        listener "tcp" {
          address = "127.0.0.1:%d"
          tls_cert_file = "store.pem"
          tls_key_file = "store.key"
        }
        """
            .formatted(NAME, SERVICE_PORT, SERVICE_PORT));
    server = Programs.startServer(folder, SERVICE_PORT, vault, "server", "-config", "vault.hcl");
    assertThat(
            run(
                "env",
                "VAULT_ADDR=https://127.0.0.1:" + way.address().getPort(),
                "VAULT_TLS_SERVER_NAME=" + NAME,
                "VAULT_CACERT=store.pem",
                vault,
                "operator",
                "init",
                "-key-shares=1",
                "-key-threshold=1"))
        .contains("Initial Root Token");
  }
}
