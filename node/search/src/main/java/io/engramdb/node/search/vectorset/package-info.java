/**
 * Redis' vector sets. Start with {@code VectorSetValue}, which keeps the elements in an immutable
 * tree and their graph as a cache. {@code SimilaritySearch} answers VSIM from both.
 */
@NullMarked
package io.engramdb.node.search.vectorset;

import org.jspecify.annotations.NullMarked;
