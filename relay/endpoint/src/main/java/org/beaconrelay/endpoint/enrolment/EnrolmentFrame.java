package org.beaconrelay.endpoint.enrolment;

/// The frames of an enrolment. Each end sends each of its frames at most once.
enum EnrolmentFrame {
  /// Both: the sender is done, or stops. The broker then closes the link.
  CLOSE(6),
  /// Bridge to broker: the bridge knows the broker, and waits for its request.
  SERVICES(9),
  /// Broker to bridge: a request by PKCS #10 (RFC 2986), and then a token or an options report, if
  /// any.
  CERTIFY(10),
  /// Bridge to broker: the answer to CERTIFY.
  CERTIFICATES(11),
  /// Bridge to broker: one byte, a `DenyReason`. The bridge then closes the link.
  DENIED(12);

  /// The type on the wire.
  final int code;

  EnrolmentFrame(int code) {
    this.code = code;
  }
}
