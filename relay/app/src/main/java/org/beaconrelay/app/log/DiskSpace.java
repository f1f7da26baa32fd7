package org.beaconrelay.app.log;

/// The volume that holds a log.
///
/// @param logBytes the size of all files of the log
record DiskSpace(long totalBytes, long freeBytes, long logBytes) {
  /// For a stream, and for a file system that reports no size.
  static final DiskSpace UNKNOWN = new DiskSpace(Long.MAX_VALUE, Long.MAX_VALUE, 0);

  /// The space that one broker must leave to others.
  long reserveBytes() {
    return Math.min(1L << 30, totalBytes / 10);
  }

  boolean isNearlyFull() {
    return freeBytes < reserveBytes();
  }
}
