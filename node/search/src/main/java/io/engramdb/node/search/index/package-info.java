/**
 * One index of one shard, as a data structure without locks or threads. Start with {@link
 * io.engramdb.node.search.index.Index}.
 */
@NullMarked
package io.engramdb.node.search.index;

import org.jspecify.annotations.NullMarked;
