package org.beaconrelay.identity.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.TextEncoding;
import org.beaconrelay.base.text.TypedText;
import org.jspecify.annotations.Nullable;

/// A token or a JWT for a secret store. A file is read for each use, so that an agent can replace
/// it. A pipe is read once.
///
/// Messages do not name the file: somebody may have given the token in its place.
///
/// **Thread:** any; blocks.
public final class Credential {
  static final Pattern TOKEN = Pattern.compile("[!-~]+");
  private static final int MAX_FILE_BYTES = 64 << 10;

  /// The credential cannot be read, or is not a valid token.
  static final class UnusableException extends IOException {
    private static final long serialVersionUID = 1L;

    /// The message without the origin.
    final String problem;

    UnusableException(Credential of, String problem) {
      super(of.origin + ": " + problem);
      this.problem = problem;
    }
  }

  private final String origin;
  private final @Nullable Path file;

  /// The text of a variable or a pipe.
  private @Nullable String fixed;

  private Credential(String origin, @Nullable Path file, @Nullable String fixed) {
    this.origin = origin;
    this.file = file;
    this.fixed = fixed;
  }

  /// @param origin its name in messages, such as a flag
  public static Credential ofFile(String origin, Path file) {
    return new Credential(origin, file, null);
  }

  public static Credential ofVariable(String name, String value) {
    return new Credential(name, null, value);
  }

  synchronized String read() throws UnusableException {
    String text = fixed != null ? fixed : file != null ? read(file) : "";
    String token = TypedText.clean(text);
    if (!TOKEN.matcher(token).matches()) {
      throw new UnusableException(
          this,
          "the %s must have one token, and nothing else"
              .formatted(file == null ? "variable" : "file"));
    }
    return token;
  }

  private String read(Path from) throws UnusableException {
    String text;
    try (InputStream in = Files.newInputStream(from)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IOException("the file is too large for a token");
      }
      text = TextEncoding.decode(bytes);
    } catch (IOException e) {
      throw new UnusableException(this, IoProblems.text(e));
    }
    if (isPipe(from)) {
      fixed = text;
    }
    return text;
  }

  /// Whether a second read would get nothing. A file that is just being replaced is no pipe.
  public static boolean isPipe(Path path) {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).isOther();
    } catch (IOException _) {
      return false; // reading it reports the error
    }
  }

  /// The option or variable that gave it, and never its value.
  @Override
  public String toString() {
    return origin;
  }
}
