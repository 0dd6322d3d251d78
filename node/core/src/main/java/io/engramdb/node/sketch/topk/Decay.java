package io.engramdb.node.sketch.topk;

/**
 * The random decay of cells during one request. The log holds only the seed, so every draw is part
 * of the log's format: the generator is our own SplitMix64, and the functions are {@link
 * StrictMath}'s.
 */
final class Decay {
  /** The work of lowering a cell by one. */
  private static final int STEPS = 48;

  /** A unit lowers a cell with the probability exp(-rate × count). */
  private final double rate;

  private long state;

  Decay(double decay, long seed) {
    rate = -StrictMath.log(decay);
    state = seed;
  }

  /** About the most work that an increment can be expected to cause in one cell. */
  double steps(long increment) {
    boolean isShort = rate == 0 || increment <= 1;
    return isShort ? 0 : STEPS * Math.log1p((double) increment * rate) / rate;
  }

  /**
   * Lets the units of an increment lower the cell of another item.
   *
   * @return the count that is left; or, negated, the units that claim the emptied cell
   */
  long lower(long count, long increment) {
    if (rate == 0) {
      return increment < count ? count - increment : count - increment - 1;
    }
    long left = increment;
    for (long remaining = count; remaining > 0; remaining--) {
      left -= unitsUntilDecay(rate * (double) remaining, left);
      if (left < 0) {
        return remaining;
      }
    }
    return -(left + 1);
  }

  /** Draws from the geometric distribution instead of once per unit. At most {@code left + 1}. */
  private long unitsUntilDecay(double exponent, long left) {
    double draw = next();
    // exp(x) exceeds 1 + x + x²/2, so this decides most draws as the next test would. The margin is
    // far above any rounding error.
    if (draw * (1 + exponent + exponent * exponent / 2) > 1.001 * (double) left) {
      return left + 1;
    }
    double probability = StrictMath.exp(-exponent);
    // These two bounds decide every increment of one without a logarithm.
    if (draw >= (double) left * probability) {
      return left + 1;
    }
    if (draw < probability) {
      return 1;
    }
    return Math.min(left, (long) (StrictMath.log1p(-draw) / StrictMath.log1p(-probability))) + 1;
  }

  /** Uniform in [0, 1). */
  private double next() {
    state += 0x9e3779b97f4a7c15L;
    long bits = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return (double) ((bits ^ (bits >>> 31)) >>> 11) * 0x1p-53;
  }
}
