/**
 * The endpoint: a port on which the whole cluster looks like one standalone primary.
 *
 * <p>Start with {@link io.engramdb.node.proxy.EndpointService} for the side that clients connect
 * to, and {@link io.engramdb.node.proxy.RelayHost} for the side of the primary. Both run on the
 * shard thread. {@code docs/internals/endpoint.md} describes the protocol.
 */
@NullMarked
package io.engramdb.node.proxy;

import org.jspecify.annotations.NullMarked;
