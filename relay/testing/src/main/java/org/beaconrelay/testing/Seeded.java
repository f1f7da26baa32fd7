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
/// A test with the tag `long` gets the same cases in each run of the first two tiers, so that a
/// rare case cannot fail an unrelated change. It gets new cases in the third tier.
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
    boolean isFixed = PERCENT < 100 && context.getTags().contains("long");
    long drawn =
        isFixed ? context.getUniqueId().hashCode() : ThreadLocalRandom.current().nextLong();
    long seed = Long.getLong(PROPERTY, drawn);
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
