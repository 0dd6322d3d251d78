/**
 * Parses queries and the arguments that FT.SEARCH and FT.AGGREGATE share. Start with {@link
 * io.engramdb.node.search.query.QueryParser}.
 */
@NullMarked
package io.engramdb.node.search.query;

import org.jspecify.annotations.NullMarked;
