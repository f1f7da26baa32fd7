package org.beaconrelay.app.options;

import java.io.File;
import org.beaconrelay.app.values.ValueType;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.text.SecretText;
import org.beaconrelay.base.text.TypedText;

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

  /// The start of a message about a value. Of a secret option, it shows only the name of a file
  /// that exists.
  record Label(Option<?> option, Setting setting) {
    @Override
    public String toString() {
      String text = setting.text;
      boolean isFile = option.type().label().equals(ValueType.FILE.label());
      boolean isSecret = option.type().isSecret();
      if (isFile && (isSecret ? !new File(text).exists() : SecretText.isIn(text))) {
        return setting.place + " (not shown, as it may be a secret in place of a file name)";
      }
      return setting.place + (isSecret && !isFile ? "" : " " + Quoted.withoutPassword(text));
    }
  }
}
