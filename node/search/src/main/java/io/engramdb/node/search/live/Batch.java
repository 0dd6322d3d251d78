package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.IndexDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes that the index thread applies together.
 *
 * @param version what the index is afterwards
 * @param paced whether its writers wait for the vectors to be linked, unlike a backfill or replay
 * @param endsBackfill whether the index has seen every key afterwards
 * @param extension the definition with further fields that applies to all later batches
 */
record Batch(
    Version version,
    List<Change> changes,
    boolean paced,
    boolean endsBackfill,
    @Nullable IndexDefinition extension) {

  /** The new state of a key; without a document, the key leaves the index. */
  record Change(Bytes key, int slot, @Nullable DocumentCopy document) {}

  /**
   * A state of an index.
   *
   * @param complete whether it lies between two transactions. Only inline queries see others
   * @param epoch in which a primary took it; 0 on a replica
   * @param sequence the newest record of that epoch whose changes it may contain
   * @param totals of all batches up to this one
   */
  record Version(long number, boolean complete, long epoch, long sequence, Totals totals) {
    static final Version NONE = new Version(0, false, 0, 0, new Totals(0, 0, 0));
  }

  /**
   * Running sums, whose differences describe the queue.
   *
   * @param growthBytes the estimated effect on the index's size
   */
  record Totals(long changes, long queuedBytes, long growthBytes) {}

  /** Releases the copies of a batch that will not be applied. */
  void discard() {
    for (Change change : changes) {
      if (change.document() != null) {
        change.document().close();
      }
    }
  }
}
