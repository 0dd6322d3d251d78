package io.engramdb.node.peer;

import io.engramdb.node.base.Endpoint;
import org.jspecify.annotations.NullMarked;

/**
 * The client addresses that a node declares for itself.
 *
 * @param internal its {@code client=} address, which other nodes connect to
 * @param announced shown in redirects and CLUSTER replies, and by INFO and ROLE for a primary
 * @param asReplica shown in the replica lists of INFO and ROLE
 * @param hostname announced host name, or empty
 * @param sentinelPort announced {@code sentinel-port}, or 0
 * @param endpointPort its {@code endpoint-port}, or 0
 */
@NullMarked
public record NodeEndpoints(
    Endpoint internal,
    Endpoint announced,
    Endpoint asReplica,
    String hostname,
    int sentinelPort,
    int endpointPort) {}
