/**
 * Local snapshots: writing and loading them, transfers between members, seeds of new shards, and
 * the log compaction that they allow. Start with {@link
 * io.engramdb.node.checkpoint.SnapshotExchange}.
 */
@NullMarked
package io.engramdb.node.checkpoint;

import org.jspecify.annotations.NullMarked;
