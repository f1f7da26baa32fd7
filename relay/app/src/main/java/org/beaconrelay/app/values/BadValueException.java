package org.beaconrelay.app.values;

import org.beaconrelay.endpoint.text.Quoted;

/// An invalid value of an option.
public final class BadValueException extends Exception {
  private static final long serialVersionUID = 1L;

  /// Of the part of the value with which the advice begins. Zero if it quotes none.
  private final int partLength;

  /// @param advice what is wrong and what to write instead
  public BadValueException(String advice) {
    this("", advice);
  }

  private BadValueException(String quotedPart, String rest) {
    super(quotedPart + rest);
    partLength = quotedPart.length();
  }

  /// @param fault what follows the quoted part, such as `is not a name`
  static BadValueException inPart(String part, String fault) {
    return new BadValueException(Quoted.withoutPassword(part), " " + fault);
  }

  public String advice() {
    return String.valueOf(getMessage());
  }

  BadValueException followedBy(String more) {
    return new BadValueException(
        advice().substring(0, partLength), advice().substring(partLength) + more);
  }

  BadValueException withoutPart() {
    return partLength == 0
        ? this
        : new BadValueException("a part of it" + advice().substring(partLength));
  }
}
