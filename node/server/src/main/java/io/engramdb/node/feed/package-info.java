/**
 * Reads the committed log for consumers outside the shard. Start with {@link
 * io.engramdb.node.feed.LogCursor}; {@link io.engramdb.node.feed.ReplicaFeed} serves external
 * replicas with it.
 */
@NullMarked
package io.engramdb.node.feed;

import org.jspecify.annotations.NullMarked;
