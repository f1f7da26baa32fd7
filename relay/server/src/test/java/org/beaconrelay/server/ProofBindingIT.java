package org.beaconrelay.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestProver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A proof inside outer TLS is valid only for the certificate that the relay has presented on this
/// link (docs/protocol.md, section 7).
final class ProofBindingIT {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

  private final AtomicReference<TlsServer> identity = new AtomicReference<>();
  private TestProver prover;

  @BeforeEach
  void makeCertificates() throws Exception {
    prover = TestProver.create();
    renewCertificate();
  }

  private void renewCertificate() throws Exception {
    identity.set(
        new BlockingIdentity(TestCertificates.ca(wanted -> wanted.keyUsage = 0)).current());
  }

  private TestRelay start() throws Exception {
    return TestRelay.start(
        settings -> {
          settings.requireProof = true;
          settings.outerTls = identity::get;
        });
  }

  private TestLink announce(TestRelay relay) throws Exception {
    return TestLink.announceTls(relay.address(), prover.announce(Role.BRIDGE));
  }

  private void prove(TestLink link, byte... binding) throws Exception {
    link.send(prover.prove(Role.BRIDGE, link.awaitChallenge(), binding).toBytes());
  }

  @Test
  @Tag("slow")
  void usesTheCertificateOfTheHandshakeAfterARenewal() throws Exception {
    try (TestRelay relay = start();
        TestLink early = announce(relay)) {
      renewCertificate();
      try (TestLink late = announce(relay);
          TestLink wrong = announce(relay)) {
        assertThat(early.binding()).isNotEqualTo(late.binding());
        prove(early, early.binding());
        prove(late, late.binding());
        prove(wrong, early.binding());
        early.accepted().awaitWaiting();
        late.accepted().awaitWaiting();
        assertThat(wrong.awaitRejected()).isEqualTo(RejectReason.PROOF_INVALID);
      }
    }
  }

  @Test
  void refusesTheProofOfAPlainLink() throws Exception {
    try (TestRelay relay = start();
        TestLink link = announce(relay)) {
      prove(link);
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.PROOF_INVALID);
    }
  }

  /// The certificate as another TLS library shows it.
  @Test
  @Needs("openssl")
  void acceptsAProofMadeWithOpenssl() throws Exception {
    try (TestRelay relay = start()) {
      Process openssl =
          new ProcessBuilder(
                  "openssl", "s_client", "-connect", "127.0.0.1:" + relay.address().getPort())
              .redirectErrorStream(true)
              .start();
      try (OutputStream toRelay = openssl.getOutputStream();
          InputStream said = openssl.getInputStream()) {
        toRelay.write(prover.announce(Role.BRIDGE).toBytes());
        toRelay.flush();
        Matcher shown = CERTIFICATE.matcher(readUpTo(said, new Frame.Challenge()));
        assertThat(shown.find()).isTrue();
        byte[] certificate = Base64.getMimeDecoder().decode(shown.group(1));
        byte[] nonce = said.readNBytes(Proof.NONCE_LENGTH);
        byte[] binding = MessageDigest.getInstance("SHA-256").digest(certificate);
        toRelay.write(prover.prove(Role.BRIDGE, nonce, binding).toBytes());
        toRelay.flush();
        // The relay ends its TLS when it has accepted the proof, and so does openssl.
        assertThat(relay.awaitCloseReasons(1)).containsExactly(CloseReason.WITHDRAWN);
      } finally {
        openssl.destroy();
        openssl.waitFor();
      }
    }
  }

  /// Reads up to and including a frame.
  private static String readUpTo(InputStream in, Frame frame) throws IOException {
    String wanted = new String(frame.toBytes(), ISO_8859_1);
    StringBuilder text = new StringBuilder();
    while (!text.toString().endsWith(wanted)) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("no " + frame + " in: " + text);
      }
      text.append((char) next);
    }
    return text.toString();
  }
}
