package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a rule remembers of the samples that retention has removed from its source: their aggregate
 * in the last bucket that had any, and the last number among them. Immutable.
 *
 * @param start of that bucket. The rule cannot recompute earlier ones
 * @param until the newest removed sample, or {@link Samples#NONE}. All stored samples are newer
 */
record Fold(long start, long until, Accumulator state) {
  /** Of a rule that has lost no sample. */
  static final Fold NONE = new Fold(Rule.NO_BUCKET, Samples.NONE, new Accumulator(List.of()));

  static final int OBJECT_BYTES =
      32 + Accumulator.OBJECT_BYTES + ReferenceWidth.widening(Fold.class);

  private static final int ENCODED_BYTES = 2 * Long.BYTES + Accumulator.ENCODED_BYTES;

  boolean isNone() {
    return start == Rule.NO_BUCKET;
  }

  /** Whether it holds the first samples of a bucket. */
  boolean begins(long bucketStart) {
    return bucketStart == start && until >= start;
  }

  /** Whether it lies wholly before a time. */
  boolean precedes(long time) {
    return time > until && time >= start;
  }

  /** The folds of a series' rules, once they have taken the samples before a time. */
  static byte[] encode(Series series, long time) {
    ByteBuffer out = ByteBuffer.allocate(series.rules.size() * ENCODED_BYTES);
    for (Rule rule : series.rules) {
      Fold fold = rule.foldBefore(time, series.samples);
      fold.state.encode(out.putLong(fold.start).putLong(fold.until));
    }
    return out.array();
  }

  /** Returns one fold for each rule. */
  static List<Fold> decode(byte[] encoded, List<Rule> rules) throws IOException {
    SeriesFormat.require(encoded.length == rules.size() * ENCODED_BYTES, "the number of folds");
    ByteBuffer in = ByteBuffer.wrap(encoded);
    List<Fold> folds = new ArrayList<>();
    for (Rule rule : rules) {
      Fold fold = new Fold(in.getLong(), in.getLong(), Accumulator.decode(in, rule.aggregator));
      SeriesFormat.require(fold.isNone() || fold.fits(rule.buckets), "a fold");
      folds.add(fold.isNone() ? NONE : fold);
    }
    return folds;
  }

  private boolean fits(Buckets buckets) {
    return start == buckets.startOf(Math.max(0, start))
        && until >= Samples.NONE
        && until <= buckets.lastOf(start)
        && state.lastTime >= Samples.NONE
        && RuleFormat.isCount(state.count)
        && RuleFormat.isCount(state.nans);
  }
}
