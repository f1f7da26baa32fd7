package org.beaconrelay.server.linux;

/// A system call has failed. Its message is the text of the error.
public final class ErrnoException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int errno;

  public ErrnoException(int errno) {
    super(Errno.text(errno));
    this.errno = errno;
  }

  /// Returns the result of a system call, unless it is `-errno`.
  static int check(int result) throws ErrnoException {
    if (result < 0) {
      throw new ErrnoException(-result);
    }
    return result;
  }

  /// One of the values of [Errno].
  public int errno() {
    return errno;
  }
}
