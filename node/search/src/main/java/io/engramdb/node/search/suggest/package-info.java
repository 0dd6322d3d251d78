/**
 * The value type of {@code FT.SUGADD}, which is independent of indexes. Start with {@link
 * io.engramdb.node.search.suggest.SuggestionCommands}.
 */
@NullMarked
package io.engramdb.node.search.suggest;

import org.jspecify.annotations.NullMarked;
