package io.engramdb.node.spreading;

import java.util.List;

/**
 * Where a shard's primary is, and where it could move now.
 *
 * @param paused whether an operation on this shard suspends spreading in the whole cluster
 */
public record Placement(
    String shard, long epoch, Site primary, List<Site> candidates, boolean paused) {}
