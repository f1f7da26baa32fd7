package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;
import org.beaconrelay.testing.TrustingAll;

/// A Kubernetes API server on loopback, which issues the tokens of pods in the namespace `shop`.
final class ApiServer implements AutoCloseable {
  static final String ISSUER = "https://kubernetes.default.svc";
  private static final String NAMESPACE = "/api/v1/namespaces/shop/";

  /// The server signs with these.
  final Jwts keys = new Jwts();

  private final int port = StablePorts.next();
  private final List<Process> processes;
  private final HttpClient client;

  ApiServer(Path folder, String... accounts) throws Exception {
    Files.writeString(folder.resolve("accounts.key"), keys.privatePem());
    Files.writeString(folder.resolve("users"), "admin,admin,admin,system:masters\n");
    int etcdPort = StablePorts.next();
    String etcd = "http://127.0.0.1:" + etcdPort;
    processes =
        List.of(
            Programs.startServer(
                folder,
                etcdPort,
                Tools.find("etcd"),
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + StablePorts.next()),
            Programs.startServer(
                folder,
                port,
                Tools.find("kube-apiserver"),
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                // It refuses loopback here, and never dials this.
                "--advertise-address=192.0.2.1",
                "--cert-dir=.",
                "--token-auth-file=users",
                "--service-cluster-ip-range=10.96.0.0/16",
                "--service-account-issuer=" + ISSUER,
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key"));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {new TrustingAll()}, null);
    client = HttpClient.newBuilder().sslContext(tls).proxy(HttpClient.Builder.NO_PROXY).build();
    Patience.until(Duration.ofMinutes(2), "the API server is ready", this::isReady);
    create("/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
    for (String account : accounts) {
      create(NAMESPACE + "serviceaccounts", "{'metadata':{'name':'%s'}}".formatted(account));
    }
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
        .header("Authorization", "Bearer admin");
  }

  private boolean isReady() {
    try {
      return client
              .send(request("/readyz").build(), HttpResponse.BodyHandlers.discarding())
              .statusCode()
          == 200;
    } catch (IOException _) {
      return false;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private String create(String path, String json) throws Exception {
    HttpResponse<String> answer =
        client.send(
            request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
    return answer.body();
  }

  /// Creates a pod, and requests its token as a kubelet does.
  String tokenOfNewPod(String pod, String account, String audience) throws Exception {
    create(
        NAMESPACE + "pods",
        "{'metadata':{'name':'%s'},'spec':{'serviceAccountName':'%s','containers':[{'name':'a','image':'a'}]}}"
            .formatted(pod, account));
    String answer =
        create(
            NAMESPACE + "serviceaccounts/%s/token".formatted(account),
            "{'spec':{'audiences':['%s'],'expirationSeconds':600,'boundObjectRef':{'kind':'Pod','apiVersion':'v1','name':'%s'}}}"
                .formatted(audience, pod));
    Matcher token = Pattern.compile("\"token\": ?\"([^\"]+)").matcher(answer);
    assertThat(token.find()).isTrue();
    return token.group(1);
  }

  void deletePod(String pod) throws Exception {
    HttpRequest request = request(NAMESPACE + "pods/" + pod).DELETE().build();
    assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
        .isEqualTo(200);
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    client.shutdownNow();
  }
}
