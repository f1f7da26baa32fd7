package org.beaconrelay.app.log;

/// The volume that holds a log.
///
/// @param logBytes the size of all files of the log
record DiskSpace(long totalBytes, long freeBytes, long logBytes) {
  /// For a stream, and for a file system that reports no size.
  static final DiskSpace UNKNOWN = new DiskSpace(Long.MAX_VALUE, Long.MAX_VALUE, 0);

  /// Whether less than 1 GiB, and less than a tenth of the volume, is free.
  boolean isNearlyFull() {
    return freeBytes < Math.min(1L << 30, totalBytes / 10);
  }
}
