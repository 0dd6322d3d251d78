/**
 * The types that all parts of search share. Start with {@link
 * io.engramdb.node.search.model.IndexDefinition} and {@link
 * io.engramdb.node.search.model.SearchJob}.
 */
@NullMarked
package io.engramdb.node.search.model;

import org.jspecify.annotations.NullMarked;
