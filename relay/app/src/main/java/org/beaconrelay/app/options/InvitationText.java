package org.beaconrelay.app.options;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.text.TextEncoding;
import org.beaconrelay.base.text.TypedText;
import org.jspecify.annotations.Nullable;

/// The text of `--invite`: the value itself, or that of a file, with or without `@` in front.
public final class InvitationText {
  private static final int MAX_BYTES = 1 << 20;

  private InvitationText() {}

  /// Warns if other users can read the file.
  ///
  /// @throws PkiException if the file cannot be read; the message does not contain its name, which
  ///   may be an invitation
  public static String of(String value, Findings findings) throws PkiException {
    Path file = fileOf(value);
    if (file == null) {
      return value;
    }
    String text = read(file);
    CertificateFiles.warnIfReadableByOthers(findings::warn, "invitation", file);
    return text;
  }

  /// @return null if the value is the text itself
  public static @Nullable Path fileOf(String value) {
    boolean isFile = value.startsWith("@");
    try {
      Path file = Path.of(isFile ? TypedText.clean(value.substring(1)) : value);
      return isFile || Files.exists(file) ? file : null;
    } catch (InvalidPathException _) {
      return null;
    }
  }

  /// @throws PkiException see [#of]
  public static String read(Path file) throws PkiException {
    try (InputStream in = Files.newInputStream(file)) {
      return TextEncoding.decode(in.readNBytes(MAX_BYTES));
    } catch (IOException e) {
      throw new PkiException("the file with the invitation cannot be read: " + IoProblems.text(e));
    }
  }
}
