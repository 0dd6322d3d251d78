/**
 * FT.SEARCH from its arguments to its reply, FT.EXPLAIN and FT.PROFILE, and the reply shapes and
 * encoding that FT.AGGREGATE shares. Start with {@link
 * io.engramdb.node.search.results.DocumentSearch}.
 */
@NullMarked
package io.engramdb.node.search.results;

import org.jspecify.annotations.NullMarked;
