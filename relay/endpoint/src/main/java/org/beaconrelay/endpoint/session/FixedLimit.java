package org.beaconrelay.endpoint.session;

/// The limit of `beacon-tunnel/2`: 1 MiB on any path. The receiver reports its total in ARRIVED.
///
/// **Thread:** the loop of its tunnel.
public final class FixedLimit implements InFlightLimit {
  private static final int TURN_BYTES = 1 << 16;
  private static final int MAX_BYTES = 1 << 20;

  private final TunnelOutput output;
  private long sentBytes;
  private long arrivedBytes;
  private long receivedBytes;
  private long reportedBytes;

  public FixedLimit(TunnelOutput output) {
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

  /// So many bytes of DATA have arrived at the peer.
  public void onArrived(long totalBytes) {
    arrivedBytes = totalBytes;
  }

  /// Bytes of DATA have arrived here, whether they belong to a connection or not.
  public void onReceived(int bytes, boolean isAlone) {
    receivedBytes += bytes;
    if (receivedBytes - reportedBytes >= (isAlone ? MAX_BYTES : MAX_BYTES / 4)) {
      reportedBytes = receivedBytes;
      output.arrived(receivedBytes);
    }
  }
}
