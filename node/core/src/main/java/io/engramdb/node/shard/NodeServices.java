package io.engramdb.node.shard;

import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.SpanningPort;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a shard uses of its node. Most of it depends on the shard, so {@link Shard#start} takes it.
 *
 * @param catalog null on a node that belongs to no cluster
 * @param endpointScope null if the shard serves no endpoints
 * @param spanning null without cluster mode
 * @param spoolSpace null if the shard has no disk
 * @param replicasOnline counts the replicas with data that answer
 * @param linkedToSource whether the shard is connected to the server that it replicates
 */
@NullMarked
public record NodeServices(
    @Nullable CatalogPort catalog,
    @Nullable EndpointScope endpointScope,
    @Nullable SpanningPort spanning,
    @Nullable SpoolSpace spoolSpace,
    IntSupplier replicasOnline,
    BooleanSupplier linkedToSource) {

  public static final NodeServices NONE =
      new NodeServices(null, null, null, null, () -> 0, () -> false);
}
