package io.engramdb.node.command;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The catalog as one node knows it.
 *
 * @param version 0 until the catalog is active
 * @param conflictUsers URL-encoded
 * @param operation what a reconciler is doing to the cluster, or empty
 */
@NullMarked
public record CatalogState(
    long version,
    long featureVersion,
    String homeShard,
    List<String> shards,
    List<String> removedShards,
    List<String> pendingShards,
    List<String> conflictShards,
    List<String> conflictUsers,
    String operation) {}
