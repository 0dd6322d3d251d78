/**
 * The catalog: users and parameters that hold on every node of a cluster. The home shard orders
 * changes in its log, and the other primaries copy them into theirs.
 *
 * <p>Start with {@link io.engramdb.node.catalog.CatalogService}. Everything runs on the shard
 * thread. {@code docs/internals/catalog.md} describes the protocol.
 */
@NullMarked
package io.engramdb.node.catalog;

import org.jspecify.annotations.NullMarked;
