package org.beaconrelay.testing;

import com.sun.security.auth.module.UnixSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Finds installed programs, and checks what a test [Needs].
public final class Tools implements BeforeAllCallback, BeforeEachCallback {
  /// Returns the path of a program.
  ///
  /// @throws AssertionError if it is not installed
  public static String find(String name) {
    String path = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/local/sbin";
    return Stream.of(path.split(":", -1))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst()
        .orElseThrow(() -> new AssertionError("this test needs " + name + ": install it"));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    check(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    check(context);
  }

  private static void check(ExtensionContext context) {
    AnnotationSupport.findAnnotation(context.getElement(), Needs.class).ifPresent(Tools::check);
  }

  private static void check(Needs needs) {
    if (needs.root() && new UnixSystem().getUid() != 0) {
      throw new AssertionError("this test needs root");
    }
    for (String name : needs.value()) {
      find(name);
    }
  }
}
