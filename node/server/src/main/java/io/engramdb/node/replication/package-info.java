/**
 * The server that data come from while it goes on serving: the connection of a replica to it, its
 * keys and its stream as commands, and, for a shard that follows one, what runs them here. Start
 * with {@link io.engramdb.node.replication.SourceLink}.
 */
@NullMarked
package io.engramdb.node.replication;

import org.jspecify.annotations.NullMarked;
