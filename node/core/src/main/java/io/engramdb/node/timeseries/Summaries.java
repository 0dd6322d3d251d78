package io.engramdb.node.timeseries;

import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Aggregates a long range in logarithmic time, from the remembered aggregates of blocks and tree
 * nodes. Those are immutable, so nothing is ever invalid. Sums may differ from a scan's in their
 * last bits, and between members, so only a primary's logged results may depend on them.
 */
final class Summaries {
  private static final ThreadLocal<Summaries> OF_THREAD = ThreadLocal.withInitial(Summaries::new);

  /** Together they need all of an accumulator. */
  private static final List<Aggregator> EVERYTHING =
      List.of(Aggregator.RANGE, Aggregator.VAR_P, Aggregator.TWA);

  /** Of each map, which then takes 400 KB. That many nodes hold some ten million samples. */
  private static final int MAX_ENTRIES = 2048;

  // Apart, so that the many blocks of a first scan displace no nodes. Both compare identities.
  private final Map<Object, Accumulator> ofBlocks = new WeakHashMap<>();
  private final Map<Object, Accumulator> ofNodes = new WeakHashMap<>();

  private final Block buffer = new Block();

  private Summaries() {}

  /** Adds the samples of an inclusive range. */
  static void addTo(Accumulator bucket, Samples samples, long first, long last) {
    Summaries summaries = OF_THREAD.get();
    Cursor cursor = new Cursor(samples, Effort.UNLIMITED, summaries.buffer);
    summaries.add(bucket, samples.blocks, 0, first, last, cursor);
    long packedUntil = samples.blocks.lastTime();
    if (last > packedUntil) {
      scan(bucket, Math.max(first, packedUntil + 1), last, cursor);
    }
  }

  /** The node has no samples before {@code nodeFirst}. */
  private void add(
      Accumulator bucket, BlockTree node, long nodeFirst, long first, long last, Cursor cursor) {
    for (int i = 0; i < node.size(); i++) {
      long from = i == 0 ? nodeFirst : node.lastTimeOf(i - 1) + 1;
      long to = node.lastTimeOf(i);
      if (first <= from && to <= last) {
        bucket.addAll(summaryOf(node.child(i), from, to, cursor));
      } else if (first <= to && from <= last) {
        addPart(bucket, node.child(i), from, Math.max(first, from), Math.min(last, to), cursor);
      }
    }
  }

  private void addPart(
      Accumulator bucket, Object child, long childFirst, long first, long last, Cursor cursor) {
    if (child instanceof BlockTree node) {
      add(bucket, node, childFirst, first, last, cursor);
    } else {
      scan(bucket, first, last, cursor);
    }
  }

  private Accumulator summaryOf(Object child, long first, long last, Cursor cursor) {
    Map<Object, Accumulator> known = child instanceof BlockTree ? ofNodes : ofBlocks;
    Accumulator summary = known.get(child);
    if (summary == null) {
      summary = new Accumulator(EVERYTHING);
      addPart(summary, child, first, first, last, cursor);
      if (known.size() >= MAX_ENTRIES) {
        known.clear();
      }
      known.put(child, summary);
    }
    return summary;
  }

  private static void scan(Accumulator bucket, long first, long last, Cursor cursor) {
    bucket.addUpTo(cursor.forward(first, last, SampleFilter.ALL), last);
  }
}
