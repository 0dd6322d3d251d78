package io.engramdb.node.search.live;

/**
 * The metrics of one index on this node. They may lag behind writes, and include slots that the
 * shard does not own.
 *
 * @param progress of the backfill, from 0 to 1
 */
public record IndexGauges(
    String name,
    long documents,
    long heapBytes,
    boolean backfilling,
    double progress,
    long queuedChanges,
    long unlinkedVectors,
    boolean failed) {}
