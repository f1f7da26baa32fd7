package org.beaconrelay.endpoint.tunnel.v1;

/// The messages of `beacon-tunnel/1`. Each has a [FrameHeader].
///
/// The value of the type is its position in this enum, from 1. The broker numbers its connections
/// from 1. A PONG has the number of its PING.
enum FrameType {
  /// Broker to bridge: begins a connection. The payload is an [OpenRequest].
  OPEN,
  /// Bytes of the connection.
  DATA,
  /// The sender sends no more DATA. The other direction continues.
  END,
  /// Bridge to broker: the connection was not made. The payload is one byte, a [RefuseReason].
  REFUSED,
  /// The connection is aborted in both directions.
  RESET,
  /// No connection after this number was or will be started. A payload of 8 bytes means that the
  /// bridge can receive nothing more of this connection either, and says how much it has received:
  /// the number of bytes, and one more if there was an END.
  CLOSE,
  /// Asks for a PONG.
  PING,
  /// Answers a PING when everything before it was processed.
  PONG,
  /// Bridge to broker: the first frame of a tunnel. The payload is a [ServiceOffer].
  SERVICES,
  /// Broker to bridge: asks for a certificate. The payload is a request by PKCS #10 (RFC 2986), and
  /// then the token, if the invitation needs one.
  CERTIFY,
  /// Bridge to broker: answers CERTIFY. The payload is not read in this package.
  CERTIFICATES,
  /// Bridge to broker: the bridge does not serve this broker. The payload is one byte, a
  /// [DenyReason]. The tunnel ends.
  DENIED
}
