package org.beaconrelay.app.commands.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.beaconrelay.app.commands.demo.DemoEndpoints.LOOPBACK;
import static org.beaconrelay.app.commands.demo.DemoEndpoints.POOL;
import static org.beaconrelay.app.commands.demo.DemoEndpoints.TIMEOUT;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.beaconrelay.app.commands.prove.MemorySearch;
import org.beaconrelay.app.commands.prove.PinnedTls;
import org.beaconrelay.app.commands.prove.RelayRun;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.protocol.InfoHash;

/// Fetches one secret through a relay, and shows what the relay saw. Then shows a [KilledRelay].
///
/// Everything runs on loopback: the relay in its own process, the rest in this one.
final class Demo {
  private static final int LINKS_PER_PAIR = 2;
  private static final int SAMPLE_BYTES = 32;
  private static final int KEY_SAMPLE_BYTES = 16;

  private final DemoOutput output;
  private final String token = randomHex();
  private final String secret = randomHex();

  Demo(DemoOutput output) {
    this.output = output;
  }

  private static String randomHex() {
    byte[] bytes = new byte[12];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /// Runs the demo and prints its results.
  ///
  /// @return whether every step worked
  /// @throws IOException if a part cannot start or does not respond
  boolean run() throws IOException, InterruptedException, PkiException, GeneralSecurityException {
    long startNs = System.nanoTime();
    try (DemoRelay relay = DemoRelay.start()) {
      boolean ok = showSecret(relay) && new KilledRelay(output).show(relay);
      printResult(ok, startNs);
      return ok;
    }
  }

  private boolean showSecret(DemoRelay relay)
      throws IOException, InterruptedException, PkiException, GeneralSecurityException {
    KeyedCertificate storeTls =
        SelfSigned.make("demo secret store", List.of(LOOPBACK), InstantSource.system());
    DemoEndpoints endpoints = DemoEndpoints.create();
    DemoObserver observer = new DemoObserver();
    try (SecretStore store = SecretStore.start(storeTls.serverContext(), token, secret);
        Wiretap wiretap = Wiretap.inFrontOf(relay.run().address());
        Bridge _ = Bridge.start(endpoints.bridge(List.of(relay), store.port()), observer);
        Broker broker =
            Broker.start(
                endpoints.broker(List.of(relay), List.of(new HostPort(LOOPBACK, wiretap.port()))),
                observer)) {
      observer.awaitReady(TIMEOUT);
      printParts(relay.run(), store, broker, endpoints.ofBridge().infoHash());
      boolean received = fetchSecret(broker, storeTls);
      broker.close(); // ends its tunnel, so that the relay logs the pair
      printObservations(ObservedLinks.await(relay.run(), LINKS_PER_PAIR));
      boolean nothingCopied = checkMemory(relay, wiretap, endpoints);
      observer.problems().forEach(problem -> output.print("problem", problem));
      return received && nothingCopied;
    }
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
            .sslContext(PinnedTls.trusting(Sha256.of(storeTls.certificate())))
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
  private boolean checkMemory(DemoRelay relay, Wiretap wiretap, DemoEndpoints endpoints)
      throws IOException {
    long splicedBytes = relay.splicedBytes();
    long copiedBytes = relay.copiedBytes();
    byte[] known = MemorySearch.ofObject(endpoints.ofBridge().infoHash());
    byte[] sent = wiretap.lastBytesToRelay(SAMPLE_BYTES);
    byte[] received = wiretap.lastBytesFromRelay(SAMPLE_BYTES);
    List<byte[]> secrets = secretsOf(endpoints);
    MemorySearch search =
        MemorySearch.of(
            relay.run().pid(),
            Stream.concat(Stream.of(known, sent, received), secrets.stream())
                .toArray(byte[][]::new));
    boolean hasSecret = secrets.stream().anyMatch(each -> !search.places(each).isEmpty());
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
                + " wiretap recorded, and for the token, the password and the private keys of CA,"
                + " bridge and broker:",
            search.searchedBytes() >> 20));
    output.print("", "relayed bytes  " + (isFound ? "FOUND" : "not found"));
    output.print("", "secrets        " + (hasSecret ? "FOUND" : "not found"));
    output.print(
        "", "info_hash      " + (searchWorks ? "found, so the search works" : "NOT FOUND"));
    return searchWorks && !isFound && !hasSecret && splicedBytes > 0 && copiedBytes == 0;
  }

  private List<byte[]> secretsOf(DemoEndpoints endpoints) {
    Stream<byte[]> keys =
        endpoints.keys().stream()
            .map(key -> ((ECPrivateKey) key).getS().toByteArray())
            .map(key -> Arrays.copyOfRange(key, key.length - KEY_SAMPLE_BYTES, key.length));
    return Stream.concat(Stream.of(token.getBytes(UTF_8), secret.getBytes(UTF_8)), keys).toList();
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
