package io.engramdb.node.region.conflict;

import io.engramdb.node.base.Bytes;

/**
 * The latest write on a key that one region has lost to another.
 *
 * @param keyPrefix at most {@link ConflictLog#MAX_KEY_BYTES} of the key
 * @param winner {@link Write#UNKNOWN} if the write fails because of one that has left the journal
 * @param writes this and the earlier such writes
 */
public record Conflict(
    int database, Bytes keyPrefix, int keyLength, Write lost, Write winner, long writes) {}
