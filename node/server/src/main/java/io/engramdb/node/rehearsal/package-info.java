/**
 * Makes the JVM compile the primary's write path before a replica leads. Start with {@code
 * ReplicaRehearsal}, which writes to a {@code ScratchShard} while the {@code Machine} has resources
 * to spare.
 */
@NullMarked
package io.engramdb.node.rehearsal;

import org.jspecify.annotations.NullMarked;
