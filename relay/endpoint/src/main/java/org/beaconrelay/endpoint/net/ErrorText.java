package org.beaconrelay.endpoint.net;

import io.netty.channel.ChannelException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.FileNotFoundException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/// Turns exceptions into error messages.
public final class ErrorText {
  /// `error:10000438:SSL routines:OPENSSL_internal:TLSV1_ALERT_INTERNAL_ERROR`, perhaps after the
  /// name of Netty's exception
  private static final Pattern OPENSSL = Pattern.compile("(?:\\S+: )?error:[0-9a-f]+:.*:(\\w+)");

  /// `finishConnect(..) failed with error(-111): Connection refused`
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("\\w+\\(\\.\\.\\) failed[^:]*: (\\w)(.*)");

  private static final Pattern ALERT = Pattern.compile("(?:SSLV3|TLSV1)_ALERT_(\\w+)");

  private ErrorText() {}

  public static String of(Throwable problem) {
    if (problem.getCause() instanceof CertificateException refused) {
      return String.valueOf(refused.getMessage());
    }
    String message = problem.getMessage();
    return switch (problem) {
      case UnknownHostException _ -> "no such host, or DNS fails";
      case SocketTimeoutException _ -> "no answer in time";
      // Netty gives these two no message, or only the address.
      case NoRouteToHostException _ -> "no route to the host";
      case FileNotFoundException _ -> "no such socket";

      case ChannelException _ when problem.getCause() != null -> of(problem.getCause());
      case FileSystemException e when e.getReason() != null -> e.getReason();
      case ClosedChannelException _ -> "the connection was closed";
      case NotSslRecordException _ -> "TLS failed: the peer does not speak TLS";
      case SSLException _ when message != null -> ofTls(message);
      default -> message == null ? problem.getClass().getSimpleName() : ofSystemCall(message);
    };
  }

  /// Whether this end has refused the certificate of its peer, or the peer lacks its key.
  public static boolean isRefusedCertificate(Throwable problem) {
    return problem.getCause() instanceof CertificateException
        || (problem instanceof SSLException
            && String.valueOf(problem.getMessage()).endsWith(":BAD_SIGNATURE"));
  }

  /// Returns the text of strerror(3), as other messages have it.
  private static String ofSystemCall(String message) {
    Matcher failed = SYSTEM_CALL.matcher(message);
    return failed.matches() ? failed.group(1).toLowerCase(Locale.ROOT) + failed.group(2) : message;
  }

  private static String ofTls(String message) {
    Matcher openSsl = OPENSSL.matcher(message);
    String reason = openSsl.matches() ? openSsl.group(1) : message;
    if (reason.equals("NO_SHARED_GROUP")) {
      return "TLS failed: no key exchange in common. See --require-post-quantum";
    }
    if (reason.equals("SSLV3_ALERT_BAD_RECORD_MAC")) {
      return "TLS failed: the peer got a damaged record";
    }
    Matcher alert = ALERT.matcher(reason);
    return alert.matches()
        ? "the peer rejected the TLS handshake with the alert "
            + alert.group(1).toLowerCase(Locale.ROOT)
        : "TLS failed: " + reason.replace('_', ' ').toLowerCase(Locale.ROOT);
  }
}
