/**
 * Messages between the data nodes of a shard that are not in the log: published messages ({@link
 * io.engramdb.node.peer.PubSubRelay}, start there), and which members have stopped answering
 * ({@link io.engramdb.node.peer.SilentMembers}).
 */
@NullMarked
package io.engramdb.node.peer;

import org.jspecify.annotations.NullMarked;
