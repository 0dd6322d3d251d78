/**
 * Sends committed changes to consumers outside the shard, such as external replicas. Start with
 * {@link io.engramdb.node.feed.ReplicaFeed}.
 */
@NullMarked
package io.engramdb.node.feed;

import org.jspecify.annotations.NullMarked;
