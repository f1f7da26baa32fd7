package org.beaconrelay.app.options;

import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.endpoint.text.Quoted;
import org.beaconrelay.endpoint.text.SecretText;
import org.beaconrelay.endpoint.text.TypedText;

/// The text that was given for an option, and where.
///
/// @param origin `flag`, `env` or `file`
/// @param place the exact place: `flag --tls`, `BEACON_TLS` or `file relay.properties key tls`
public record Setting(String text, String origin, String place) {
  public Setting {
    text = TypedText.clean(text);
  }

  /// One of several values that were given together.
  Setting with(String part) {
    return new Setting(part, origin, place);
  }

  /// The start of a message about this value. It has no value that can contain a secret, nor a user
  /// and password in front of an `@`, which may have been meant for another option.
  String label(Option<?> option) {
    if (option.type().label().equals(ValueType.FILE.label()) && SecretText.isIn(text)) {
      return place + " (not shown: it looks like a secret. Give the name of a file, not its text)";
    }
    return option.type().isSecret() ? place : place + " " + Quoted.withoutPassword(text);
  }
}
