/**
 * Sparse arrays by document or node id, in pages that exist only while they hold a value. Start
 * with {@link io.engramdb.node.search.columns.IntColumn}.
 */
@NullMarked
package io.engramdb.node.search.columns;

import org.jspecify.annotations.NullMarked;
