/** A shard that owns keys of a transaction: its locks and drafts, its vote, and its commit. */
@NullMarked
package io.engramdb.node.transaction.participant;

import org.jspecify.annotations.NullMarked;
