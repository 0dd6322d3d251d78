/**
 * Full-text search. Start with {@link io.engramdb.node.search.text.TextIndex}, which stores the
 * words, and {@link io.engramdb.node.search.text.TextSearch}, which answers one query from it.
 */
@NullMarked
package io.engramdb.node.search.text;

import org.jspecify.annotations.NullMarked;
