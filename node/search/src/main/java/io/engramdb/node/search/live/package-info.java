/**
 * Keeps a shard's indexes equal to its keyspace, and runs queries on them. Start with {@link
 * io.engramdb.node.search.live.ShardIndexes}.
 *
 * <p>A change passes from {@code IndexFeed} on the shard thread through {@code SharedIndex} to
 * {@code IndexWriter} on the index thread. A query is a {@code LiveQuery}: it starts on the shard
 * thread, selects on the {@code QueryPool}, and returns to the shard thread for its hits and for
 * {@code ReadConfirmer}.
 */
@NullMarked
package io.engramdb.node.search.live;

import org.jspecify.annotations.NullMarked;
