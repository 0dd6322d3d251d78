package io.engramdb.node.changes;

import io.engramdb.node.extension.ServerFeature;

/**
 * The components of change capture on one data node.
 *
 * @param cluster a digest of {@code cluster-id}, which cursors carry
 */
record ChangesNode(
    ServerFeature.Host host, long cluster, ShardCalls calls, ChangesMetrics metrics) {}
