/**
 * Assembles search and runs its reading commands. Start with {@link
 * io.engramdb.node.search.SearchFeature}. {@code Coordination} follows one command on the node that
 * the client asked, and {@code ShardService} is its counterpart on the other shards.
 */
@NullMarked
package io.engramdb.node.search;

import org.jspecify.annotations.NullMarked;
