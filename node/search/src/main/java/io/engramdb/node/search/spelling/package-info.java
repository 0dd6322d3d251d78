/**
 * Spell checking, and the dictionaries that it can use. Start with {@link
 * io.engramdb.node.search.spelling.SpellCheck} or {@link
 * io.engramdb.node.search.spelling.StoredDictionary}.
 */
@NullMarked
package io.engramdb.node.search.spelling;

import org.jspecify.annotations.NullMarked;
