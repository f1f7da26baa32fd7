package org.beaconrelay.base.text;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// The decoder for text files, which must be UTF-8.
public final class TextEncoding {
  /// The character that [#decode] returns for other bytes. No hash, token or Base64 has this
  /// character, so they pass only in a comment, such as the name of a CA in an old bundle.
  public static final char UNKNOWN = '\uFFFD';

  private TextEncoding() {}

  /// Decodes a file, without its byte order mark.
  ///
  /// @throws IOException if it has a zero byte, as each line of UTF-16 does
  public static String decode(byte[] file) throws IOException {
    String text = new String(file, StandardCharsets.UTF_8);
    if (text.indexOf(0) >= 0) {
      throw new IOException("it is UTF-16 or binary. Save it as UTF-8");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
