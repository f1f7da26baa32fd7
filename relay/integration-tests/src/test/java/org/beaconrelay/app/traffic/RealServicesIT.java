package org.beaconrelay.app.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ThroughRelay;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Unmodified services through bridge, relay and broker: nginx over HTTPS with curl, and Redis with
/// its own client.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Needs({"nginx", "curl", "redis-server", "redis-cli"})
@Tag("system")
final class RealServicesIT {
  private static final long GIBIBYTE = 1L << 30;
  private static final int REQUESTS = 200;

  @TempDir private Path folder;

  private @Nullable Process server;

  @AfterEach
  void stopServer() {
    if (server != null) {
      server.destroyForcibly();
      server.onExit().join();
    }
  }

  // ---- nginx

  /// @return its port
  private int startNginx() throws Exception {
    String nginx = Tools.find("nginx");
    KeyedCertificate own =
        SelfSigned.make("store", List.of("store.example"), InstantSource.system());
    Files.writeString(folder.resolve("store.pem"), own.certificatePem());
    Files.writeString(folder.resolve("store.key"), own.keyPem());
    Files.createDirectory(folder.resolve("www"));
    Files.writeString(folder.resolve("www/secret"), "open sesame\n");
    int port = StablePorts.next();
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        error_log stderr;
        events { worker_connections 1024; }
        http {
          access_log off;
          client_body_temp_path body;
          proxy_temp_path proxy;
          fastcgi_temp_path fastcgi;
          uwsgi_temp_path uwsgi;
          scgi_temp_path scgi;
          client_max_body_size 0;
          server {
            listen 127.0.0.1:%d ssl;
            server_name store.example;
            ssl_certificate store.pem;
            ssl_certificate_key store.key;
            root www;
            dav_methods PUT;
          }
        }
        """
            .formatted(port));
    server =
        Programs.startServer(
            folder, port, nginx, "-p", folder + "/", "-c", "nginx.conf", "-e", "stderr");
    return port;
  }

  private String curl(ThroughRelay way, String... arguments) throws Exception {
    int port = way.address().getPort();
    return run(
        List.of(
            "curl",
            "--no-progress-meter",
            "--fail",
            "--cacert",
            "store.pem",
            "--connect-to",
            "store.example:443:127.0.0.1:" + port),
        arguments);
  }

  /// Runs a client, and checks that it succeeds.
  private String run(List<String> client, String... arguments) throws Exception {
    return Programs.run(folder, command(client, arguments));
  }

  private static String[] command(List<String> client, String... arguments) {
    List<String> command = new ArrayList<>(client);
    command.set(0, Tools.find(client.getFirst()));
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  @Test
  void carriesAGibibyteEachWay() throws Exception {
    int port = startNginx();
    Path large = writeRandom(folder.resolve("www/large"));
    Path got = folder.resolve("got");
    try (ThroughRelay way = ThroughRelay.to(port, folder)) {
      curl(way, "--output", "got", "https://store.example/large");
      assertThat(Files.mismatch(large, got)).isEqualTo(-1);
      Files.delete(large);
      curl(way, "--upload-file", "got", "https://store.example/put");
      assertThat(Files.mismatch(got, folder.resolve("www/put"))).isEqualTo(-1);
      assertQuiet(way);
    }
  }

  @Test
  void servesManyRequestsAtATime() throws Exception {
    int port = startNginx();
    try (ThroughRelay way = ThroughRelay.to(port, folder)) {
      String said =
          curl(
              way,
              "--parallel",
              "--parallel-immediate",
              "--parallel-max",
              String.valueOf(REQUESTS),
              "--http1.1",
              "--header",
              "Connection: close",
              "https://store.example/secret?[1-%d]".formatted(REQUESTS));
      // No assertQuiet: a busy broker may try a second bridge, and the first one logs that.
      assertThat(said.lines()).hasSize(REQUESTS).containsOnly("open sesame");
    }
  }

  @Test
  void keepsConnectionsForFurtherRequests() throws Exception {
    int port = startNginx();
    try (ThroughRelay way = ThroughRelay.to(port, folder)) {
      String said =
          curl(
              way,
              "--write-out",
              "%{num_connects} ",
              "https://store.example/secret",
              "https://store.example/secret",
              "https://store.example/secret");
      assertThat(said).isEqualTo("open sesame\n1 open sesame\n0 open sesame\n0 ");
    }
  }

  /// Random pieces of one block, because a gibibyte of random numbers takes longer than the test.
  private static Path writeRandom(Path file) throws IOException {
    Random random = new Random(7);
    int pieceBytes = 1 << 20;
    byte[] block = new byte[2 * pieceBytes];
    random.nextBytes(block);
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long written = 0; written < GIBIBYTE; written += pieceBytes) {
        out.write(block, random.nextInt(pieceBytes), pieceBytes);
      }
    }
    return file;
  }

  private static void assertQuiet(ThroughRelay way) {
    for (BeaconProcess end : List.of(way.bridge(), way.broker())) {
      assertThat(end.err().lines()).allMatch(line -> line.contains("beacon: connected to "));
    }
  }

  // ---- Redis

  /// @return its port
  private int startRedis() throws IOException {
    String redis = Tools.find("redis-server");
    int port = StablePorts.next();
    server =
        Programs.startServer(
            folder,
            port,
            redis,
            "--port",
            String.valueOf(port),
            "--bind",
            "127.0.0.1",
            "--save",
            "",
            "--appendonly",
            "no");
    return port;
  }

  private static List<String> redisCli(ThroughRelay way) {
    return List.of("redis-cli", "-p", String.valueOf(way.address().getPort()));
  }

  @Test
  void storesAndGetsBack() throws Exception {
    int port = startRedis();
    try (ThroughRelay way = ThroughRelay.to(port, folder)) {
      assertThat(run(redisCli(way), "SET", "key", "value")).isEqualTo("OK\n");
      assertThat(run(redisCli(way), "GET", "key")).isEqualTo("value\n");
      assertThat(run(redisCli(way), "-r", "500", "INCR", "count").lines())
          .hasSize(500)
          .endsWith("500");
      assertQuiet(way);
    }
  }

  /// A stream on which both ends can send at any time.
  @Test
  void carriesMessagesToASubscriber() throws Exception {
    int port = startRedis();
    try (ThroughRelay way = ThroughRelay.to(port, folder)) {
      Process subscriber = new ProcessBuilder(command(redisCli(way), "SUBSCRIBE", "news")).start();
      try (BufferedReader out = subscriber.inputReader(UTF_8)) {
        assertThat(out.readLine()).isEqualTo("subscribe");
        assertThat(out.readLine()).isEqualTo("news");
        assertThat(out.readLine()).isEqualTo("1");
        Process publisher = new ProcessBuilder(command(redisCli(way))).start();
        try (OutputStream in = publisher.getOutputStream()) {
          for (int i = 0; i < 1000; i++) {
            in.write("PUBLISH news message-%d\n".formatted(i).getBytes(US_ASCII));
            in.flush();
            assertThat(out.readLine()).isEqualTo("message");
            assertThat(out.readLine()).isEqualTo("news");
            assertThat(out.readLine()).isEqualTo("message-" + i);
          }
        }
        assertThat(publisher.waitFor(20, TimeUnit.SECONDS)).isTrue();
      } finally {
        subscriber.destroyForcibly();
      }
    }
  }
}
