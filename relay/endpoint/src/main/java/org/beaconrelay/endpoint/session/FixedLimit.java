package org.beaconrelay.endpoint.session;

/// The limit of `beacon-tunnel/2`: 1 MiB on any path. The receiver reports its total in ARRIVED.
///
/// **Thread:** the loop of its tunnel.
final class FixedLimit implements InFlightLimit {
  private static final int TURN_BYTES = 1 << 16;
  private static final int MAX_BYTES = 1 << 20;

  private final TunnelOutput output;
  private long sentBytes;
  private long arrivedBytes;
  private long receivedBytes;
  private long reportedBytes;

  FixedLimit(TunnelOutput output) {
    this.output = output;
  }

  @Override
  public int nextTurnBytes(boolean isAlone) {
    return isAlone || sentBytes - arrivedBytes < MAX_BYTES ? TURN_BYTES : 0;
  }

  @Override
  public void onSent(int bytes, boolean needsConfirm) {
    sentBytes += bytes;
  }

  @Override
  public void onArrived(long totalBytes) {
    arrivedBytes = totalBytes;
  }

  @Override
  public void onReceived(int bytes, boolean isAlone) {
    receivedBytes += bytes;
    if (receivedBytes - reportedBytes >= (isAlone ? MAX_BYTES : MAX_BYTES / 4)) {
      reportedBytes = receivedBytes;
      output.arrived(receivedBytes);
    }
  }

  // ---- this version has no marks

  @Override
  public boolean probe() {
    return false;
  }

  @Override
  public void onAnswer(long arrivalMs) throws ProtocolException {
    throw new ProtocolException("the peer answered a mark that was not sent");
  }

  @Override
  public long roundTripMs() {
    return -1;
  }
}
