/**
 * Transactions across shards: two-phase commit with key locks. Start at {@link
 * io.engramdb.node.transaction.Transactions}, which connects a shard's {@code Coordinator} and its
 * {@code Participant}. Everything runs on the shard thread.
 */
@NullMarked
package io.engramdb.node.transaction;

import org.jspecify.annotations.NullMarked;
