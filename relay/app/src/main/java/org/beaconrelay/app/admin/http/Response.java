package org.beaconrelay.app.admin.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import org.beaconrelay.base.text.JsonText;

/// An HTTP response. Close it after sending, or if it is not sent.
///
/// @param status HTTP status
/// @param fields additional header fields
/// @param length bytes of the body; [#UNKNOWN] if it is generated while it is sent, so it may be
///   large
/// @param onClose releases the resources of the body, whether it was sent or not
public record Response(
    int status,
    String contentType,
    Map<String, String> fields,
    long length,
    Writer body,
    Runnable onClose)
    implements AutoCloseable {
  public static final String TEXT = "text/plain; charset=utf-8";
  private static final long UNKNOWN = -1;
  private static final int CHUNK_BYTES = 16_384;

  /// Writes a body.
  public interface Writer {
    void writeTo(OutputStream out) throws IOException;
  }

  /// Sends each array as a chunk (RFC 9112, section 7.1), so that the client can detect a truncated
  /// body.
  private static final class Chunks extends OutputStream {
    private final OutputStream out;

    Chunks(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      out.write((Integer.toHexString(count) + "\r\n").getBytes(US_ASCII));
      out.write(bytes, offset, count);
      out.write("\r\n".getBytes(US_ASCII));
    }
  }

  /// A plain-text response of one line.
  public static Response text(int status, String text) {
    return of(status, TEXT, text + "\n");
  }

  /// Indented JSON.
  public static Response json(Object page) {
    return of(200, "application/json", JsonText.of(page) + "\n");
  }

  public static Response of(int status, String contentType, String text) {
    byte[] body = text.getBytes(UTF_8);
    return new Response(
        status, contentType, Map.of(), body.length, out -> out.write(body), () -> {});
  }

  /// A response whose body is generated while it is sent.
  public static Response stream(String contentType, Writer body, Runnable onClose) {
    return new Response(200, contentType, Map.of(), UNKNOWN, body, onClose);
  }

  /// Returns a copy with an additional header field.
  public Response with(String name, String value) {
    Map<String, String> more = new HashMap<>(fields);
    more.put(name, value);
    return new Response(status, contentType, more, length, body, onClose);
  }

  /// Sends the response. The caller must close the connection afterwards.
  public void send(AdminRequest request, OutputStream out) throws IOException {
    boolean isChunked = length == UNKNOWN && !request.isHttp10();
    StringBuilder head = new StringBuilder();
    head.append("HTTP/1.1 ").append(status).append(' ').append(reason(status)).append("\r\n");
    field(head, "Content-Type", contentType);
    field(head, "Connection", "close");
    field(head, "Cache-Control", "no-store");
    field(head, "X-Content-Type-Options", "nosniff");
    field(head, "Referrer-Policy", "no-referrer");
    field(head, "Cross-Origin-Resource-Policy", "same-origin");
    fields.forEach((name, value) -> field(head, name, value));
    if (isChunked) {
      field(head, "Transfer-Encoding", "chunked");
    } else if (length != UNKNOWN) {
      field(head, "Content-Length", String.valueOf(length));
    }
    out.write(head.append("\r\n").toString().getBytes(UTF_8));
    if (!request.isHead() && isChunked) {
      OutputStream chunks = new BufferedOutputStream(new Chunks(out), CHUNK_BYTES);
      body.writeTo(chunks);
      chunks.flush();
      out.write("0\r\n\r\n".getBytes(US_ASCII)); // not after an exception
    } else if (!request.isHead()) {
      body.writeTo(out);
    }
    out.flush();
  }

  @Override
  public void close() {
    onClose.run();
  }

  private static void field(StringBuilder head, String name, String value) {
    assert value.chars().noneMatch(c -> c < ' ') : value;
    head.append(name).append(": ").append(value).append("\r\n");
  }

  private static String reason(int status) {
    return switch (status) {
      case 200 -> "OK";
      case 400 -> "Bad Request";
      case 403 -> "Forbidden";
      case 404 -> "Not Found";
      case 405 -> "Method Not Allowed";
      case 421 -> "Misdirected Request";
      case 431 -> "Request Header Fields Too Large";
      case 500 -> "Internal Server Error";
      case 503 -> "Service Unavailable";
      case 505 -> "HTTP Version Not Supported";
      default -> throw new IllegalArgumentException("status " + status);
    };
  }
}
