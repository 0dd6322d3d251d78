package io.engramdb.node.example;

import io.engramdb.node.engine.value.ValueLimits;

/** The value of the feature's directive on one shard. */
final class TallyLimits {
  static final String MAX_AMOUNT = "tally-max-amount";

  volatile long maxAmount = Long.MAX_VALUE;

  static TallyLimits of(ValueLimits limits) {
    return limits.part(TallyLimits.class, TallyLimits::new);
  }
}
