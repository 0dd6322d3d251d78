package io.engramdb.node.timeseries;

import io.engramdb.node.engine.value.Value;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The bucket that LATEST adds to a destination, with the samples of its source. */
record OpenBucket(Rule rule, Samples source, long floor) {

  /**
   * Returns null unless the series is the destination of a rule with an open bucket.
   *
   * @param values returns the value of a key, or null
   */
  static @Nullable OpenBucket of(Series destination, Function<byte[], @Nullable Value> values) {
    Value value = destination.source == null ? null : values.apply(destination.source);
    Rule rule = Links.ruleFor(destination.key, value);
    return rule != null && rule.isOpen() && value instanceof Series source
        ? new OpenBucket(rule, source.samples, source.ruleFloor())
        : null;
  }

  /** A copy for another thread, which may have to scan the whole bucket. */
  OpenBucket copy(Effort effort) {
    effort.reserve(rule.sizeBytes() + source.unsharedBytes());
    return new OpenBucket(rule.copy(rule.destination), source.copy(), floor);
  }

  /** The destination's samples with this bucket. They stay unchanged. */
  Samples after(Samples closed, Effort effort) {
    Accumulator bucket = rule.currentState(source, floor, effort);
    if (!bucket.has(rule.aggregator)) {
      return closed;
    }
    Samples samples = closed.copy();
    samples.put(Math.max(0, rule.start), rule.result(rule.start, bucket, source));
    return samples;
  }
}
