package org.beaconrelay.perf.plan;

import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;

/// How much a load needs of something that is limited.
///
/// @param name unique in a plan
/// @param remedy the change that helps if there is too little
record Usage(String name, double needed, double available, Unit unit, Basis basis, Remedy remedy) {
  /// The unit of `needed` and `available`.
  enum Unit {
    COUNT,
    CORES,
    BYTES,
    GBIT,
    SECONDS
  }

  /// The source from which the need is calculated.
  enum Basis {
    RULES("the product's rules"),
    MEASURED("measured costs"),
    PUBLISHED("published costs");

    final String text;

    Basis(String text) {
      this.text = text;
    }
  }

  /// @param kind the party that has to change something
  record Remedy(Kind kind, String text) {
    /// From the smallest change to the largest.
    enum Kind {
      /// A value that the user has set is too low.
      CONFIGURATION,
      /// More replicas help, as long as they are one group.
      REPLICAS,
      /// Only larger hosts or several groups help.
      GROUPS
    }

    static Remedy replicas(String text) {
      return new Remedy(Kind.REPLICAS, text);
    }

    static Remedy groups(String text) {
      return new Remedy(Kind.GROUPS, text);
    }

    /// For an option that the plan raises as far as it can, unless the user has set it.
    Remedy unlessSet(Option<?> option, OptionValues config) {
      return config.isGiven(option) ? raise(option) : this;
    }

    static Remedy raise(Option<?> option) {
      return new Remedy(
          Kind.CONFIGURATION,
          "Raise %s, or remove it from your file, so that the plan chooses it"
              .formatted(option.flag()));
    }
  }

  static Usage count(String name, double needed, double available, Remedy remedy) {
    return new Usage(name, needed, available, Unit.COUNT, Basis.RULES, remedy);
  }

  static Usage bytes(String name, double needed, long available, Remedy remedy) {
    return new Usage(name, needed, (double) available, Unit.BYTES, Basis.RULES, remedy);
  }

  double share() {
    return needed / available;
  }

  boolean fits() {
    return needed <= available;
  }
}
