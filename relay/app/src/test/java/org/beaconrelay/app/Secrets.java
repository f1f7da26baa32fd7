package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;

/// Searches output for secrets.
final class Secrets {
  /// Too long to occur by chance.
  private static final int PART_CHARS = 16;

  private Secrets() {}

  /// Searches for every part of each secret, because a message can cut, wrap or partly mask it.
  /// Fails if there is no output or no secret.
  static void assertHidden(String output, Collection<String> secrets) {
    assertThat(output).as("the output").isNotBlank();
    assertThat(secrets).as("the secrets").isNotEmpty();
    for (String secret : secrets) {
      int length = Math.min(PART_CHARS, secret.length());
      for (int from = 0; from + length <= secret.length(); from++) {
        assertThat(output).doesNotContain(secret.substring(from, from + length));
      }
    }
  }
}
