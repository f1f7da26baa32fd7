package org.beaconrelay.endpoint.tunnel.v1;

import org.beaconrelay.endpoint.session.ProtocolException;

/// What one end of a [Tunnel] may send, and which received frames count. It does no I/O.
///
/// A tunnel carries one connection at a time. Each end finishes its direction of a connection with
/// exactly one last frame: END, REFUSED or RESET. An end that gets a RESET before it has sent its
/// last frame answers with RESET. The broker opens the next connection only after both last frames,
/// so no byte of the old one can be in transit.
///
/// **Thread:** confined to one.
final class TunnelState {
  private int number;
  private boolean sentLast = true;
  private boolean receivedLast = true;
  private boolean aborted;
  private boolean closed;

  /// The number of the latest connection, 0 before the first.
  int number() {
    return number;
  }

  /// Whether there is no connection.
  boolean isIdle() {
    return sentLast && receivedLast;
  }

  /// Whether this end has not finished its direction yet.
  boolean maySend() {
    return !sentLast;
  }

  // ---- sent frames

  /// The broker sends OPEN.
  ///
  /// @return the number of the new connection
  /// @throws IllegalStateException if the tunnel is not idle
  int open() {
    if (!isIdle()) {
      throw new IllegalStateException("connection %d has not ended".formatted(number));
    }
    begin(number + 1);
    return number;
  }

  private void begin(int next) {
    number = next;
    sentLast = false;
    receivedLast = false;
    aborted = false;
  }

  /// This end sends END or REFUSED.
  void finish() {
    sentLast = true;
  }

  /// This end sends RESET, and ignores what the peer still sends of this connection.
  void abort() {
    sentLast = true;
    aborted = true;
  }

  /// This end sends CLOSE. A bridge then ignores an OPEN that was on its way, because the broker
  /// gives that connection to another tunnel.
  void close() {
    closed = true;
  }

  // ---- received frames

  /// Records a received frame.
  ///
  /// @param of the connection number of the frame
  /// @return whether the frame counts; otherwise it is dropped
  /// @throws ProtocolException if the peer must not send this frame now
  boolean receive(FrameType type, int of) throws ProtocolException {
    return switch (type) {
      case PING, PONG -> true;
      case CERTIFY, CERTIFICATES, DENIED -> {
        require(of == 0, type, of);
        yield true;
      }
      case SERVICES -> {
        require(of == 0 && number == 0, type, of);
        yield true;
      }
      case CLOSE -> {
        require(of >= 0 && of <= number, type, of);
        yield true;
      }
      case OPEN -> {
        require(isIdle() && of == number + 1, type, of);
        begin(of);
        if (closed) {
          abort();
        }
        yield !closed;
      }
      case DATA -> {
        require(of > 0 && of <= number && (of < number || !receivedLast), type, of);
        yield of == number && !aborted;
      }
      case END, REFUSED -> {
        require(of > 0 && of <= number && (of < number || !receivedLast), type, of);
        yield of == number && receiveLast();
      }
      case RESET -> {
        require(of > 0 && of <= number, type, of);
        yield of == number && !isIdle() && receiveLast();
      }
    };
  }

  private boolean receiveLast() {
    receivedLast = true;
    return !aborted;
  }

  private void require(boolean allowed, FrameType type, int of) throws ProtocolException {
    if (!allowed) {
      throw new ProtocolException(
          "the peer sent %s for connection %d, but the latest is %d".formatted(type, of, number));
    }
  }
}
