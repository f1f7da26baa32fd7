package org.beaconrelay.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Stands in for a cluster of OpenBao with one KV engine. By default, it takes any token.
///
/// A standby answers reads from its own copy, and compares a check-and-set with that copy before it
/// forwards the write. If it cannot forward, it redirects.
public final class StandInStore implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CONFLICT =
      "check-and-set parameter did not match the current version";

  public enum Role {
    ACTIVE,
    STANDBY,
    /// With `disable_standby_reads`, and in Vault.
    FORWARDING,
    /// Answers each request with 503.
    SEALED,
    /// Accepts requests, and never answers.
    SILENT
  }

  private record Write(String path, JsonNode fields, long timeNs) {}

  private record Reply(int status, Map<String, ?> body) {
    static Reply error(int status, String... errors) {
      return new Reply(status, Map.of("errors", List.of(errors)));
    }
  }

  public static final String EXPIRED_TOKEN = "expired";

  public final int port = StablePorts.next();

  /// Whether the login at `auth/pods` accepts each token, or none.
  public volatile boolean acceptsPods;

  /// The requests that a real store would audit, as method and path.
  public final List<String> audit = new CopyOnWriteArrayList<>();

  /// The token of each of these.
  public final List<String> tokens = new CopyOnWriteArrayList<>();

  public volatile boolean refusesTokens;

  /// Like a proxy without keep-alive.
  public volatile boolean closesConnections;

  /// Further fields for `sys/health`.
  public final Map<String, Object> health = new ConcurrentHashMap<>();

  private final @Nullable SSLContext tls;
  private final List<HttpServer> servers = new ArrayList<>();
  private final List<Write> log = new ArrayList<>();

  /// @param tls null for http
  public StandInStore(@Nullable SSLContext tls) {
    this.tls = tls;
  }

  public final class Node {
    public volatile Role role;
    public volatile Duration lag = Duration.ofMillis(30);

    /// Runs once, after the next answer to `sys/health` was decided.
    public volatile Runnable afterHealth = () -> {};

    /// The number of writes that it has got; negative while it gets all.
    private int cutAt = -1;

    private boolean canReachActive = true;

    private Node(Role role) {
      this.role = role;
    }

    /// It gets no more writes, and cannot forward. An active node becomes a standby.
    public void cut() {
      synchronized (log) {
        stall();
        canReachActive = false;
        role = role == Role.ACTIVE ? Role.STANDBY : role;
      }
    }

    /// It gets no more writes, but still forwards.
    public void stall() {
      synchronized (log) {
        cutAt = copy().size();
      }
    }

    public void rejoin() {
      synchronized (log) {
        canReachActive = true;
        cutAt = -1;
      }
    }

    private List<Write> copy() {
      long limitNs = System.nanoTime() - lag.toNanos();
      return cutAt >= 0
          ? log.subList(0, cutAt)
          : role == Role.STANDBY
              ? log.stream().takeWhile(write -> write.timeNs() - limitNs <= 0).toList()
              : log;
    }

    private Reply answer(HttpExchange request, JsonNode body) {
      String path = request.getRequestURI().getPath();
      String namespace = request.getRequestHeaders().getFirst("X-Vault-Namespace");
      if (role == Role.SEALED) {
        return Reply.error(503, "Vault is sealed");
      }
      if (path.equals("/v1/sys/health")) {
        Map<String, Object> state = new HashMap<>(health);
        state.put("standby", role != Role.ACTIVE);
        Reply reply =
            namespace == null
                ? new Reply(200, state)
                : Reply.error(400, "operation unavailable in namespaces");
        Runnable next = afterHealth;
        afterHealth = () -> {};
        next.run();
        return reply;
      }
      boolean canForward =
          canReachActive
              && !request.getRequestHeaders().containsKey("X-Vault-No-Request-Forwarding");
      if (role == Role.FORWARDING && !canForward) {
        return Reply.error(307);
      }
      audit.add(request.getRequestMethod() + " " + path);
      String token = String.valueOf(request.getRequestHeaders().getFirst("X-Vault-Token"));
      tokens.add(token);
      if (refusesTokens || token.equals(EXPIRED_TOKEN)) {
        return Reply.error(403, "permission denied");
      }
      if (path.equals("/v1/auth/pods/login")) {
        return acceptsPods
            ? new Reply(200, Map.of("auth", Map.of("client_token", "b.pod", "token_type", "batch")))
            : Reply.error(400, "role could not be found");
      }
      if (namespace != null && !namespace.equals("team")) {
        return Reply.error(404, "namespace not found");
      }
      if (path.startsWith("/v1/sys/internal/ui/mounts/")) {
        return data(Map.of("type", "kv", "options", Map.of("version", "2")));
      }
      if (path.equals("/v1/auth/token/lookup-self")) {
        return data(Map.of("ttl", 0));
      }
      return request.getRequestMethod().equals("GET")
          ? read(path, request.getRequestURI().getQuery())
          : write(path, body, canForward);
    }

    private Reply read(String path, @Nullable String query) {
      Map<String, String> parameters = new HashMap<>();
      for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
        String[] parts = parameter.split("=", 2);
        parameters.put(parts[0], parts[1]);
      }
      List<Write> versions = versionsOf(path, copy());
      String wanted = parameters.remove("version");
      int version = wanted == null ? versions.size() : Integer.parseInt(wanted);
      if (version == 0 || version > versions.size()) {
        return Reply.error(404);
      }
      return new Reply(
          200,
          Map.of(
              "data",
              Map.of(
                  "data",
                  versions.get(version - 1).fields(),
                  "metadata",
                  Map.of("version", version)),
              "warnings",
              List.of("unknown parameters: " + parameters.keySet())));
    }

    private Reply write(String path, JsonNode body, boolean canForward) {
      long version = body.at("/options/cas").asLong();
      if (version != versionsOf(path, copy()).size()) {
        return Reply.error(400, CONFLICT);
      }
      if (role != Role.ACTIVE && !canForward) {
        return Reply.error(307);
      }
      if (version != versionsOf(path, log).size()) {
        return Reply.error(400, CONFLICT);
      }
      log.add(new Write(path, body.at("/data"), System.nanoTime()));
      return data(Map.of("version", version + 1));
    }
  }

  private static Reply data(Map<String, ?> data) {
    return new Reply(200, Map.of("data", data));
  }

  private static List<Write> versionsOf(String path, List<Write> copy) {
    return copy.stream().filter(write -> write.path().equals(path)).toList();
  }

  public Node start(String address, Role role) throws IOException {
    Node node = new Node(role);
    balance(address, node);
    return node;
  }

  /// Gives each new connection to the next of these nodes.
  public void balance(String address, Node... nodes) throws IOException {
    HttpServer server = HttpServer.create();
    if (tls != null) {
      HttpsServer secure = HttpsServer.create();
      secure.setHttpsConfigurator(new HttpsConfigurator(tls));
      server.stop(0);
      server = secure;
    }
    Map<InetSocketAddress, Node> connections = new HashMap<>();
    server.createContext("/", exchange -> serve(exchange, connections, nodes));
    // With one thread, a client that is frozen in the middle of a request would hold up all others.
    server.setExecutor(Thread::startVirtualThread);
    server.bind(new InetSocketAddress(address, port), 0);
    server.start();
    servers.add(server);
  }

  private void serve(HttpExchange exchange, Map<InetSocketAddress, Node> connections, Node[] nodes)
      throws IOException {
    Node node;
    synchronized (connections) {
      Node next = nodes[connections.size() % nodes.length];
      node = connections.computeIfAbsent(exchange.getRemoteAddress(), _ -> next);
    }
    if (node.role == Role.SILENT) {
      return;
    }
    JsonNode body = JSON.readTree(exchange.getRequestBody().readAllBytes());
    Reply reply;
    synchronized (log) {
      reply = node.answer(exchange, body);
    }
    byte[] json = JSON.writeValueAsBytes(reply.body());
    if (closesConnections) {
      exchange.getResponseHeaders().add("Connection", "close");
    }
    exchange.sendResponseHeaders(reply.status(), json.length);
    try (exchange) {
      exchange.getResponseBody().write(json);
    }
  }

  /// @return restores a snapshot of this moment, with its versions
  public Runnable snapshot() {
    synchronized (log) {
      int size = log.size();
      return () -> {
        synchronized (log) {
          log.subList(size, log.size()).clear();
        }
      };
    }
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
  }
}
