package io.engramdb.node.region.link;

import io.engramdb.node.metrics.LatencyHistogram;

/** What a node counts over all its links. Shard thread only. */
final class LinkCounters {
  /** From the stamp of each segment's first operation to its execution here. */
  final LatencyHistogram applyLag = new LatencyHistogram();

  long sentBytes;
  long refusals;

  void reset() {
    applyLag.reset();
    sentBytes = 0;
    refusals = 0;
  }
}
