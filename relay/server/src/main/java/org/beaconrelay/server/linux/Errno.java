package org.beaconrelay.server.linux;

/// The error numbers of errno(3) that this code handles; they are the same on x86_64 and aarch64.
public final class Errno {
  public static final int EPERM = 1;
  public static final int EINTR = 4;
  public static final int EAGAIN = 11;
  public static final int ENOMEM = 12;
  public static final int EACCES = 13;
  public static final int ENFILE = 23;
  public static final int EMFILE = 24;
  public static final int EPIPE = 32;
  public static final int ENAMETOOLONG = 36;
  public static final int EPROTO = 71;
  public static final int EMSGSIZE = 90;
  public static final int EADDRINUSE = 98;
  public static final int EADDRNOTAVAIL = 99;
  public static final int ENOBUFS = 105;
  public static final int ECONNRESET = 104;
  public static final int ENOTCONN = 107;
  public static final int ETIMEDOUT = 110;
  public static final int ECONNREFUSED = 111;
  public static final int EINPROGRESS = 115;
  public static final int ECANCELED = 125;

  private Errno() {}

  /// The text of an error for messages.
  public static String text(int errno) {
    return switch (errno) {
      case EPERM -> "operation not permitted";
      case EACCES -> "permission denied";
      case ENFILE, EMFILE -> "too many open files";
      case EMSGSIZE -> "message too long";
      case ENAMETOOLONG -> "file name too long";
      case EADDRINUSE -> "address already in use";
      case ETIMEDOUT -> "no answer in time";
      case EADDRNOTAVAIL -> "cannot assign requested address";
      default -> "errno " + errno;
    };
  }
}
