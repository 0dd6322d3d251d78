/**
 * Lets the shards of a cluster take their daily snapshots at a consistent cut. Start with {@link
 * io.engramdb.node.backup.cut.CutRound}. Shard thread only, except for the store.
 */
@NullMarked
package io.engramdb.node.backup.cut;

import org.jspecify.annotations.NullMarked;
