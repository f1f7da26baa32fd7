package org.beaconrelay.app.values;

import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.text.SecretText;

/// An invalid value of an option.
public final class BadValueException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String adviceWithoutParts;

  /// @param advice the fault, and a correct form
  public BadValueException(String advice) {
    this(advice, advice);
  }

  /// @param advice has a part of the value
  /// @param adviceWithoutParts takes its place if the value can have a password
  BadValueException(String advice, String adviceWithoutParts) {
    super(advice);
    this.adviceWithoutParts = adviceWithoutParts;
  }

  /// @param fault the text behind the quoted part, such as `is not a name`
  static BadValueException inPart(String part, String fault) {
    return new BadValueException(
        Quoted.withoutPassword(part) + " " + fault, "a part of it " + fault);
  }

  /// @param rule which part comes first
  /// @param swapped the value in the right order
  static BadValueException inOrder(String rule, String swapped) {
    return new BadValueException(rule + ": write " + swapped, rule);
  }

  public String advice() {
    return String.valueOf(getMessage());
  }

  String adviceWithoutParts() {
    return adviceWithoutParts;
  }

  /// The advice, without any part of the value if `typed` can contain a secret. A part alone cannot
  /// be recognised as one: it may lack the `@` behind a password.
  public String adviceFor(String typed) {
    return typed.contains("@") || SecretText.isIn(typed) ? adviceWithoutParts : advice();
  }

  BadValueException followedBy(String more) {
    return new BadValueException(advice() + more, adviceWithoutParts + more);
  }

  /// Adds the position in a list, for the advice that must not quote the value.
  BadValueException inList(int index, int size) {
    return size == 1
        ? this
        : new BadValueException(
            advice(), "value %d of %d: %s".formatted(index + 1, size, adviceWithoutParts));
  }
}
