/**
 * Valkey's {@code CLUSTER MIGRATESLOTS} and its relatives. They address the shard that has the
 * slots, while a slot move is driven by its target. So {@link io.engramdb.node.migration.Exports}
 * asks the target's {@link io.engramdb.node.migration.Imports} to run each move, and follows it.
 * The queue and the history are not logged. Shard thread only.
 */
@NullMarked
package io.engramdb.node.migration;

import org.jspecify.annotations.NullMarked;
