package org.beaconrelay.perf.plan;

import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.perf.SizeInUnit;
import picocli.CommandLine.ITypeConverter;

/// Read the options that have a unit in their name. `--memory-mib 4096` is `--memory-mib 4GiB`.
final class UnitConverters {
  private UnitConverters() {}

  static final class Kib implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) throws BadValueException {
      return SizeInUnit.parse(text, 1 << 10);
    }
  }

  static final class Mib implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) throws BadValueException {
      return (long) SizeInUnit.parse(text, 1 << 20);
    }
  }

  static final class Gbit implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) throws BadValueException {
      return SizeInUnit.parse(text, 1_000_000_000 / Byte.SIZE);
    }
  }
}
