package io.engramdb.node.shard;

import org.jspecify.annotations.NullMarked;

/**
 * A record of a primary, which may not have been sent yet.
 *
 * @param sequence counts from 1 in each epoch; 0 stands before the first record
 */
@NullMarked
public record RecordPosition(long epoch, long sequence) {}
