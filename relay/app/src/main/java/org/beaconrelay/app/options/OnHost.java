package org.beaconrelay.app.options;

import org.jspecify.annotations.Nullable;

/// A value whose meaning depends on the host. An address to listen on can have a name, or need
/// IPv6. The path of a log can lead to a file or to a pipe.
///
/// @param text null if the option was not given
public record OnHost<T>(Option<T> option, @Nullable String text) {
  /// @return null if the option was not given, or there is a problem
  public @Nullable T find(Findings findings) {
    return findings.parse(option, text);
  }

  /// Like [#find], or else the fixed default.
  public T get(Findings findings) {
    return option.orDefault(find(findings));
  }
}
