package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Random;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.tls13.Content;
import org.beaconrelay.server.tls13.Tls13Client;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Endpoints that end their handshake in several records. They offer no proof, so a relay that has
/// read their announce answers with PROOF_REQUIRED.
@ExtendWith(Seeded.class)
final class SplitHandshakeIT {
  private final byte[] announce = Announce.of(Role.BROKER, InfoHashes.random()).toBytes();
  private TestRelay relay;

  @BeforeEach
  void start() throws Exception {
    TlsServer identity = TestIdentity.make("relay");
    relay =
        TestRelay.start(
            settings -> {
              settings.requireProof = true;
              settings.outerTls = () -> identity;
            });
  }

  @AfterEach
  void stop() throws Exception {
    relay.close();
  }

  @Test
  void readsTheAnnounceBehindThemWhereverTcpCutsThem(Random random) throws Exception {
    for (int bytesEach = 1; bytesEach < 50; bytesEach++) {
      try (Tls13Client client = Tls13Client.begin(relay.address())) {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        records.writeBytes(client.lastFlight(bytesEach));
        records.writeBytes(client.seal(Content.APPLICATION_DATA, announce));
        byte[] all = records.toByteArray();
        int cut = random.nextBoolean() ? 0 : random.nextInt(all.length);
        client.raw().send(Arrays.copyOf(all, cut));
        client.raw().send(Arrays.copyOfRange(all, cut, all.length));

        assertThat(client.open(client.receiveRecord()).bytes())
            .isEqualTo(new Frame.Rejected(RejectReason.PROOF_REQUIRED).toBytes());
      }
    }
  }

  /// Neither the handshake nor the announce alone has more than 64.
  @Test
  void countsEachOfTheirRecords() throws Exception {
    try (Tls13Client client = Tls13Client.begin(relay.address())) {
      ByteArrayOutputStream records = new ByteArrayOutputStream();
      records.writeBytes(client.lastFlight(1));
      for (byte next : announce) {
        records.writeBytes(client.seal(Content.APPLICATION_DATA, next));
      }
      client.raw().send(records.toByteArray());

      assertThat(client.open(client.receiveRecord()).type()).isEqualTo(Content.ALERT);
    }
  }

  @Test
  void refusesADamagedLastRecord() throws Exception {
    try (Tls13Client client = Tls13Client.begin(relay.address())) {
      byte[] records = client.lastFlight(8);
      records[records.length - 1] ^= 1;
      client.raw().send(records);

      assertThat(client.open(client.receiveRecord()).type()).isEqualTo(Content.ALERT);
    }
  }
}
