/**
 * Change capture: the {@code CHANGES} commands. Start with {@link
 * io.engramdb.node.changes.ChangeCursor}. {@code ChangeRead} advances it on the node that the
 * client asked, and {@code ShardService} reads one shard for it. The design is in {@code
 * docs/internals/change-capture.md}.
 */
@NullMarked
package io.engramdb.node.changes;

import org.jspecify.annotations.NullMarked;
