/**
 * Nearest-neighbour search over one vector field. Start with {@link
 * io.engramdb.node.search.vector.VectorIndex}; {@code Space} measures distances, {@code Linker}
 * maintains the HNSW graph, and {@code VectorQuery} chooses between walking it and scanning. {@link
 * io.engramdb.node.search.vector.CodeGraph} offers the same graph to vector sets.
 */
@NullMarked
package io.engramdb.node.search.vector;

import org.jspecify.annotations.NullMarked;
