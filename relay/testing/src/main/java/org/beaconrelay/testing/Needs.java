package org.beaconrelay.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// Marks tests that need more than a JDK, bash and coreutils. `mvn verify` leaves them out.
/// Wherever they run, they fail if something is missing.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("tools")
@ExtendWith(Tools.class)
public @interface Needs {
  /// Names of programs.
  String[] value() default {};

  boolean root() default false;
}
