package org.beaconrelay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.replicas.Ticket;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which relays accept each other as members.
final class MemberConnectionTest {
  private static final Hello HELLO = new Hello(true, 7800, 7801, 1);
  private static final int HELLO_LENGTH = 18;

  private final Issued ca = TestCertificates.ca(_ -> {});

  MemberConnectionTest() throws GeneralSecurityException {}

  /// On a busy host, a handshake can outlast [MemberConnection#SILENCE_MS].
  private static final class PatientSocket extends Socket {
    @Override
    public void setSoTimeout(int timeoutMs) {}
  }

  private static final class PatientServer extends ServerSocket {
    PatientServer() throws IOException {
      super(0, 1, InetAddress.getLoopbackAddress());
    }

    @Override
    public Socket accept() throws IOException {
      Socket socket = new PatientSocket();
      implAccept(socket);
      return socket;
    }
  }

  private static Socket dial(ServerSocket server) throws IOException {
    Socket socket = new PatientSocket();
    socket.connect(server.getLocalSocketAddress());
    return socket;
  }

  /// On a busy host, the first handshake of a process can outlast a certificate that expires soon.
  @BeforeAll
  static void loadTheClassesOfTls() throws Exception {
    Issued issuer = TestCertificates.ca(_ -> {});
    ClusterTls tls = tls(issuer, issuer, "replicas");
    try (ServerSocket server = new PatientServer();
        Socket dialled = dial(server);
        Socket accepted = server.accept()) {
      FutureTask<SSLSocket> other = new FutureTask<>(() -> tls.secure(dialled, true));
      Thread.ofVirtual().start(other);
      tls.secure(accepted, false);
      other.get();
    }
  }

  private static ClusterTls tls(Issued issuer, Issued trusted, String name)
      throws GeneralSecurityException, IOException {
    return tls(issuer, trusted, name, Instant.now().plus(Duration.ofDays(1)));
  }

  private static ClusterTls tls(Issued issuer, Issued trusted, String name, Instant expires)
      throws GeneralSecurityException, IOException {
    Issued own =
        TestCertificates.leaf(
            issuer,
            Role.BRIDGE,
            wanted -> {
              wanted.notAfter = expires;
              wanted.dnsNames.add(name);
              wanted.extendedKeyUsages.clear();
              wanted.extendedKeyUsages.add(KeyPurposeId.id_kp_serverAuth);
              wanted.extendedKeyUsages.add(KeyPurposeId.id_kp_clientAuth);
            });
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    store.setKeyEntry("own", own.key(), new char[0], new Certificate[] {own.certificate()});
    // Unlike PKIX, it decrypts the key now, and not while a handshake is timed.
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    return new ClusterTls(
        keys.getKeyManagers()[0], own.certificate(), List.of(trusted.certificate()));
  }

  private ClusterTls tls(String name) throws GeneralSecurityException, IOException {
    return tls(ca, ca, name);
  }

  /// Connects two relays.
  ///
  /// @return why the accepting relay refuses the other, or null
  private static @Nullable String problem(
      ClusterTls accepting, ClusterTls dialling, Hello diallingHello) throws Exception {
    try (ServerSocket server = new PatientServer()) {
      return problem(server, accepting, dialling, diallingHello);
    }
  }

  private static @Nullable String problem(
      ServerSocket server, ClusterTls accepting, ClusterTls dialling, Hello diallingHello)
      throws Exception {
    try (Socket dialled = dial(server);
        Socket accepted = server.accept()) {
      FutureTask<MemberConnection> other =
          new FutureTask<>(() -> MemberConnection.open(dialled, true, dialling, diallingHello));
      Thread.ofVirtual().start(other);
      try {
        MemberConnection connection = MemberConnection.open(accepted, false, accepting, HELLO);
        assertThat(connection.hello().id()).isEqualTo(diallingHello.id());
        assertThat(other.get().hello().id()).isEqualTo(HELLO.id());
        assertThat(connection.ownAddress()).isEqualTo("127.0.0.1:" + server.getLocalPort());
        assertThat(other.get().ownAddress()).isNull();
        return null;
      } catch (IOException e) {
        accepted.close();
        assertThat(failureOf(other)).isInstanceOf(IOException.class);
        return e.getMessage();
      }
    }
  }

  private static @Nullable Throwable failureOf(FutureTask<?> task) throws InterruptedException {
    try {
      task.get();
      return null;
    } catch (ExecutionException e) {
      return e.getCause();
    }
  }

  @Test
  void membersHaveANameInCommon() throws Exception {
    Hello other = new Hello(true, 7800, 7801, 2);
    assertThat(problem(tls("replicas"), tls("replicas"), other)).isNull();
    assertThat(problem(tls("replicas"), tls("web-server"), other))
        .isEqualTo(
            "has a certificate without the DNS name replicas, which members of this cluster have");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, -1})
  void anOfferHasATagOnlyIfItsBridgeHasOne(int tag) throws IOException {
    LinkMessage offered =
        new LinkMessage.Offered(new Ticket(1, 2, 3), new InfoHash(4, 5, 6, 7), 8, tag);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    offered.write(new DataOutputStream(bytes));

    assertThat(bytes.toByteArray()).hasSize(tag == 0 ? 61 : 65).startsWith(tag == 0 ? 1 : 4);
    assertThat(LinkMessage.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()))))
        .isEqualTo(offered);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void refusesAMemberWithAnUnknownProtocol(boolean dials, boolean hasAlpn) throws Exception {
    assertThat(failureWithAnotherProtocol(tls("replicas"), dials, hasAlpn))
        .isInstanceOf(UnfitMemberException.class)
        .hasMessageContaining("speaks an unknown protocol");
  }

  @Test
  void aStrangerWithAnotherProtocolIsNoUnfitMember() throws Exception {
    ClusterTls stranger = tls(TestCertificates.ca(_ -> {}), ca, "replicas");
    assertThat(failureWithAnotherProtocol(stranger, false, true))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(UnfitMemberException.class);
  }

  private @Nullable Throwable failureWithAnotherProtocol(
      ClusterTls others, boolean dials, boolean hasAlpn) throws Exception {
    try (ServerSocket server = new PatientServer();
        Socket near = dial(server);
        Socket far = server.accept()) {
      SSLSocket other =
          (SSLSocket) others.newContext().getSocketFactory().createSocket(far, null, 0, true);
      other.setUseClientMode(!dials);
      if (hasAlpn) {
        SSLParameters parameters = other.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"beacon-replicas/2"});
        other.setSSLParameters(parameters);
      }
      Thread.ofVirtual().start(new FutureTask<>(() -> other.getInputStream().read()));
      return catchThrowable(() -> MemberConnection.open(near, dials, tls("replicas"), HELLO));
    }
  }

  @Test
  void refusesAnUnknownAuthority() throws Exception {
    Issued foreign = TestCertificates.ca(_ -> {});
    assertThat(problem(tls("replicas"), tls(foreign, ca, "replicas"), HELLO)).contains("PKIX path");
  }

  @Test
  void trustEndsOnlyWhenTheAuthorityHasBeenAbsentForTheDelay() throws Exception {
    ClusterTls renewed = tls("replicas");
    ClusterTls without = tls(ca, TestCertificates.ca(_ -> {}), "replicas");
    Duration delay = Duration.ofNanos(30);
    try (ServerSocket server = new PatientServer();
        Socket dialled = dial(server);
        Socket accepted = server.accept()) {
      FutureTask<MemberConnection> other =
          new FutureTask<>(() -> MemberConnection.open(dialled, true, renewed, HELLO));
      Thread.ofVirtual().start(other);
      MemberConnection own = MemberConnection.open(accepted, false, tls("replicas"), HELLO);
      for (MemberTrust trust : List.of(own.trust(), other.get().trust())) {
        assertThat(trust.hasEnded(renewed, delay, 0)).isFalse();
        assertThat(trust.hasEnded(renewed, delay, 100)).isFalse();
        assertThat(trust.hasEnded(without, delay, 200)).isFalse();
        assertThat(trust.hasEnded(renewed, delay, 229)).as("it was half written").isFalse();
        assertThat(trust.hasEnded(without, delay, 300)).isFalse();
        assertThat(trust.hasEnded(without, delay, 329)).isFalse();
        assertThat(trust.hasEnded(without, delay, 330)).isTrue();
      }
    }
  }

  /// The JDK resumes sessions with the same address, and would not look at the certificate then.
  @Test
  @Tag("slow")
  void checksTheCertificateInEveryHandshake() throws Exception {
    ClusterTls own = tls("replicas");
    Instant expires = Instant.now().plusSeconds(5);
    ClusterTls expiring = tls(ca, ca, "replicas", expires);
    Hello other = new Hello(true, 7800, 7801, 2);
    try (ServerSocket server = new PatientServer()) {
      assertThat(problem(server, own, expiring, other)).isNull();
      Patience.until(
          Duration.ofSeconds(20), "it has expired", () -> Instant.now().isAfter(expires));
      assertThat(problem(server, own, expiring, other)).contains("validity check failed");
    }
  }

  @Test
  void membersAgreeOnRequireProof() throws Exception {
    Hello lax = new Hello(false, 7800, 7801, 2);
    assertThat(problem(tls("replicas"), tls("replicas"), lax))
        .isEqualTo(
            "has --require-proof off, unlike this relay. Set it to the same on all replicas");
  }

  @Test
  void saysThatTheOtherSideHasClosedTheConnection() throws Exception {
    try (ServerSocket server = new PatientServer();
        Socket dialled = dial(server);
        Socket accepted = server.accept()) {
      FutureTask<Void> other =
          new FutureTask<>(
              () -> {
                try (SSLSocket secured = tls("replicas").secure(accepted, false)) {
                  new DataInputStream(secured.getInputStream()).readUTF();
                  secured.getInputStream().readNBytes(HELLO_LENGTH);
                }
                return null;
              });
      Thread.ofVirtual().start(other);
      assertThatThrownBy(() -> MemberConnection.open(dialled, true, tls("replicas"), HELLO))
          .hasMessage("it has closed the connection");
      other.get();
    }
  }
}
