package org.beaconrelay.testing;

import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/// Provides the [Random] of a property test. If the test fails, the message contains the seed that
/// repeats it.
///
/// The first two tiers run a part of the cases, and always the same ones: they must fail only
/// because of a change. A run of all cases draws new ones.
public final class Seeded implements ParameterResolver, TestExecutionExceptionHandler {
  private static final String PROPERTY = "beacon.seed";
  private static final int PERCENT = Integer.getInteger("beacon.cases.percent", 100);

  /// How many random cases a test runs: fewer in the first tier, which must be quick.
  public static int cases(int all) {
    return Math.toIntExact(Math.ceilDiv((long) all * PERCENT, 100));
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Random.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    long seed =
        Long.getLong(
            PROPERTY,
            PERCENT < 100
                ? context.getUniqueId().hashCode()
                : ThreadLocalRandom.current().nextLong());
    store(context).put(PROPERTY, seed);
    return new Random(seed);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
    if (failure instanceof TestAbortedException aborted) {
      throw aborted;
    }
    throw new AssertionError(
        "with -D%s=%s: %s".formatted(PROPERTY, store(context).get(PROPERTY), failure.getMessage()),
        failure);
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(Namespace.create(Seeded.class, context.getUniqueId()));
  }
}
