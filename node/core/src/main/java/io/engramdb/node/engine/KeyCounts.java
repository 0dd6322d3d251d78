package io.engramdb.node.engine;

import org.jspecify.annotations.NullMarked;

/**
 * The statistics of a database as clients see it, without keys of slots that the shard does not
 * own.
 *
 * @param expiringHashes hashes with fields that expire
 * @param averageTtlMs of the expiring keys; 0 if there are none
 */
@NullMarked
public record KeyCounts(long keys, long expiring, long expiringHashes, long averageTtlMs) {}
