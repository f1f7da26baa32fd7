package org.beaconrelay.app.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.beaconrelay.app.prove.MemorySearch;
import org.beaconrelay.app.prove.PinnedTls;
import org.beaconrelay.app.prove.Program;
import org.beaconrelay.app.prove.RelayRun;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.pki.CertificateAuthority;
import org.beaconrelay.endpoint.pki.KeyedCertificate;
import org.beaconrelay.endpoint.pki.PkiException;
import org.beaconrelay.endpoint.pki.SelfSigned;
import org.beaconrelay.endpoint.pki.Validity;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.InfoHash;

/// Fetches one secret through a relay, and shows what the relay saw.
///
/// Everything runs on loopback: the relay in its own process, the rest in this one.
final class Demo {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String LOOPBACK = "127.0.0.1";
  private static final int POOL = 4;
  private static final int LINKS_PER_PAIR = 2;
  private static final int SAMPLE_BYTES = 32;

  private final DemoOutput output;
  private final String token = randomHex();
  private final String secret = randomHex();
  private final InstantSource clock = InstantSource.system();

  private Demo(DemoOutput output) {
    this.output = output;
  }

  /// Runs the demo and prints its results.
  ///
  /// @return whether every step worked
  /// @throws IOException if a part cannot start or does not respond
  static boolean run(DemoOutput output) throws IOException, InterruptedException {
    try {
      return new Demo(output).run();
    } catch (PkiException e) {
      throw new IOException(e.problem(), e);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use the new certificate", e);
    }
  }

  private static String randomHex() {
    byte[] bytes = new byte[12];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private boolean run()
      throws IOException, InterruptedException, PkiException, GeneralSecurityException {
    long startNs = System.nanoTime();
    KeyedCertificate storeTls = SelfSigned.make("demo secret store", List.of(LOOPBACK), clock);
    CertificateAuthority bridgeCa = CertificateAuthority.create("Demo bridge CA", clock);
    EndpointIdentity bridgeIdentity = identity(bridgeCa, bridgeCa.issueBridge(Validity.LEAF));
    EndpointIdentity brokerIdentity = identity(bridgeCa, bridgeCa.issueBroker(Validity.LEAF));
    DemoObserver observer = new DemoObserver();
    try (RelayRun relay = startRelay();
        SecretStore store = SecretStore.start(storeTls.serverContext(), token, secret);
        Wiretap wiretap = Wiretap.inFrontOf(relay.address());
        Bridge _ = Bridge.start(bridge(relay, bridgeIdentity, store), observer);
        Broker broker = Broker.start(broker(relay, brokerIdentity, wiretap), observer)) {
      observer.awaitReady(TIMEOUT);
      printParts(relay, store, broker, bridgeIdentity.infoHash());
      boolean received = fetchSecret(broker, storeTls);
      broker.close(); // ends its tunnel, so that the relay logs the pair
      printObservations(ObservedLinks.await(relay, LINKS_PER_PAIR));
      boolean nothingCopied = checkMemory(relay, wiretap, bridgeIdentity.infoHash());
      observer.problems().forEach(problem -> output.print("problem", problem));
      printResult(received && nothingCopied, startNs);
      return received && nothingCopied;
    }
  }

  private static RelayRun startRelay() throws IOException, InterruptedException {
    return RelayRun.start(
        Program.ofThisProcess(List.of("demo")),
        List.of(),
        List.of("--admin", "127.0.0.1:0", "--connection-log", "stdout"));
  }

  private static EndpointIdentity identity(CertificateAuthority bridgeCa, KeyedCertificate own) {
    return new EndpointIdentity(bridgeCa.own().certificate(), own.chain(), own.key());
  }

  private static Bridge.Settings bridge(
      RelayRun relay, EndpointIdentity identity, SecretStore store) {
    return new Bridge.Settings(
        List.of(new HostPort(LOOPBACK, relay.address().getPort())),
        Map.of(),
        new RelayTrust.Pins(Set.of(relay.ready().certificateSha256())),
        List.of(identity),
        List.of(new NamedService("", new ServiceAddress.Tcp(new HostPort(LOOPBACK, store.port())))),
        null,
        POOL,
        POOL * 2,
        4_096,
        1_024,
        BrokerRules.CERTIFICATE_IS_ENOUGH,
        false);
  }

  private static Broker.Settings broker(
      RelayRun relay, EndpointIdentity identity, Wiretap wiretap) {
    return new Broker.Settings(
        List.of(new HostPort(LOOPBACK, wiretap.port())),
        Map.of(),
        new RelayTrust.Pins(Set.of(relay.ready().certificateSha256())),
        identity,
        List.of(new Listener(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "")),
        SocketAccess.DEFAULT,
        TIMEOUT,
        0,
        1,
        false);
  }

  // ---- steps

  private void printParts(RelayRun relay, SecretStore store, Broker broker, InfoHash infoHash) {
    output.heading("The parts");
    output.print(
        "store",
        "a secret store: HTTPS on port %d, not reachable from outside".formatted(store.port()));
    output.print("bridge", "beside the store; it has no open port and connects to the relay");
    output.print(
        "broker",
        "in the cluster; it listens on port %d for the workload and connects to the relay"
            .formatted(broker.address().getPort()));
    output.print(
        "relay",
        "port %d, a separate process (PID %d); it has none of their keys"
            .formatted(relay.address().getPort(), relay.pid()));
    output.heading("How the relay pairs them");
    output.print("info_hash", infoHash.toHex());
    output.print("", "SHA-256 of the bridge CA certificate, which both sides send to the relay");
    output.print("waiting", "%d links of the bridge wait for a broker".formatted(POOL));
  }

  /// Sends the request of the workload.
  ///
  /// @return whether it received the secret
  private boolean fetchSecret(Broker broker, KeyedCertificate storeTls)
      throws IOException, InterruptedException, GeneralSecurityException {
    URI address =
        URI.create(
            "https://%s:%d%s".formatted(LOOPBACK, broker.address().getPort(), SecretStore.PATH));
    output.heading("The workload asks for a secret");
    output.print("asked", "GET " + address);
    long startNs = System.nanoTime();
    try (HttpClient workload =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(PinnedTls.trusting(RelayTrust.fingerprint(storeTls.certificate())))
            .build()) {
      HttpResponse<String> response =
          workload.send(
              HttpRequest.newBuilder(address)
                  .header(SecretStore.TOKEN_HEADER, token)
                  .timeout(TIMEOUT)
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      output.print("answered", "%d %s".formatted(response.statusCode(), response.body()));
      output.print(
          "took",
          "%d ms for connecting, pairing, mutual TLS between broker and bridge, and inside it TLS"
                  .formatted(Duration.ofNanos(System.nanoTime() - startNs).toMillis())
              + " between workload and store");
      return response.statusCode() == SecretStore.OK && response.body().contains(secret);
    }
  }

  private void printObservations(ObservedLinks links) {
    output.heading("Everything that the relay saw");
    links.print(output);
    output.print("", "It saw neither request nor response, and keeps none of this.");
  }

  /// Checks that no relayed byte was ever in the memory of the relay.
  private boolean checkMemory(RelayRun relay, Wiretap wiretap, InfoHash infoHash)
      throws IOException, InterruptedException {
    String metrics = metrics(relay);
    long splicedBytes = metric(metrics, "beacon_spliced_bytes_total ");
    long copiedBytes = metric(metrics, "beacon_copied_bytes_total ");
    byte[] known = MemorySearch.ofObject(infoHash);
    byte[] sent = wiretap.lastBytesToRelay(SAMPLE_BYTES);
    byte[] received = wiretap.lastBytesFromRelay(SAMPLE_BYTES);
    MemorySearch search = MemorySearch.of(relay.pid(), known, sent, received);
    boolean searchWorks = !search.places(known).isEmpty();
    boolean isFound = !search.places(sent).isEmpty() || !search.places(received).isEmpty();
    output.heading("The proof that it copied nothing");
    output.print(
        "bytes",
        String.format(
            Locale.ROOT, "%,d spliced inside the kernel, %,d copied", splicedBytes, copiedBytes));
    output.print(
        "memory",
        String.format(
            Locale.ROOT,
            "searched all %d MiB of the relay for the last relayed bytes of each direction, which a"
                + " wiretap recorded:",
            search.searchedBytes() >> 20));
    output.print("", "relayed bytes  " + (isFound ? "FOUND" : "not found"));
    output.print(
        "", "info_hash      " + (searchWorks ? "found, so the search works" : "NOT FOUND"));
    return searchWorks && !isFound && splicedBytes > 0 && copiedBytes == 0;
  }

  private static String metrics(RelayRun relay) throws IOException {
    URI page = URI.create("http://%s/metrics".formatted(relay.ready().value("admin")));
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static long metric(String text, String name) throws IOException {
    return text.lines()
        .filter(line -> line.startsWith(name))
        .map(line -> (long) Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow(() -> new IOException("the relay has no metric " + name));
  }

  private void printResult(boolean ok, long startNs) {
    output.heading(
        "%s, in %.1f s"
            .formatted(
                ok ? "Done" : "Failed",
                Duration.ofNanos(System.nanoTime() - startNs).toMillis() / 1000.0));
    if (ok) {
      output.print("next", "run beacon relay, bridge, invite and broker yourself: see README.md");
    }
  }
}
