package io.engramdb.testing;

import java.util.List;
import java.util.Properties;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reads {@code -Dseed=N}, which sets the seed of a random test. */
public final class Seeds {
  private static final String PROPERTY = "seed";
  private static final List<String> WRONG_NAMES =
      List.of("engram.seed", "engram.test.seed", "sim.first.seed", "sim.seed", "test.seed");

  private Seeds() {}

  /** The chosen seed, or else the test's own. */
  public static long or(long fallback) {
    Long chosen = chosen();
    return chosen == null ? fallback : chosen;
  }

  /** The chosen seed, or else a new one. The test must print it, at least when it fails. */
  public static long orRandom() {
    return or(System.nanoTime());
  }

  /** Only the chosen seed, or else those from {@code first} up to but excluding {@code end}. */
  public static LongStream orRange(long first, long end) {
    Long chosen = chosen();
    return chosen == null ? LongStream.range(first, end) : LongStream.of(chosen);
  }

  /** The chosen seed, or null. */
  public static @Nullable Long chosen() {
    return chosen(System.getProperties());
  }

  static @Nullable Long chosen(Properties properties) {
    for (String name : WRONG_NAMES) {
      String value = properties.getProperty(name);
      if (value != null) {
        throw new AssertionError("no test reads -D" + name + "; use -D" + PROPERTY + "=" + value);
      }
    }
    String value = properties.getProperty(PROPERTY);
    try {
      return value == null ? null : Long.valueOf(value);
    } catch (NumberFormatException e) {
      throw new AssertionError("-D" + PROPERTY + " must be an integer, not '" + value + "'", e);
    }
  }
}
