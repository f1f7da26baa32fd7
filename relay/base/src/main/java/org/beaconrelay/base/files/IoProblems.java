package org.beaconrelay.base.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/// Error messages for I/O errors. The JDK's messages are often missing, or just the name of the
/// file or host.
public final class IoProblems {
  private IoProblems() {}

  public static String text(UncheckedIOException problem) {
    IOException cause = problem.getCause();
    String attempt = String.valueOf(problem.getMessage());
    return cause == null ? attempt : attempt + ": " + text(cause);
  }

  public static String text(IOException problem) {
    return switch (problem) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException denied -> FileRights.explain(denied);
      case CharacterCodingException _ -> "not UTF-8 text";
      case NotDirectoryException _ -> "not a directory";
      case FileAlreadyExistsException _ -> "it exists already";
      case UnknownHostException _ -> "unknown host";
      case NoRouteToHostException _ -> "no route to the host";
      case SocketTimeoutException _ -> "no answer in time";
      case JsonProcessingException e -> e.getOriginalMessage(); // the other one has several lines
      case FileSystemException e when e.getReason() != null -> e.getReason();
      case ClosedChannelException _ -> "the connection was closed";
      case EOFException e when e.getMessage() == null -> "the data ends too early";
      default ->
          Objects.requireNonNullElse(problem.getMessage(), problem.getClass().getSimpleName());
    };
  }
}
