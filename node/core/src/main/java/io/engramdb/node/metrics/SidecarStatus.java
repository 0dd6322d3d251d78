package io.engramdb.node.metrics;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@code engram endpoint} at one moment.
 *
 * @param problem why it cannot serve; null if it is ready
 * @param watchedNodes the nodes that report the topology to it
 * @param recoveredLinks lost links whose requests were settled by their receipts
 * @param abortedClients clients that were closed with unanswered requests, or by a primary
 * @param timedOutRequests requests that no primary took in time
 */
@NullMarked
public record SidecarStatus(
    @Nullable String problem,
    int watchedNodes,
    int shards,
    int shardsWithoutPrimary,
    int clients,
    long connectionsReceived,
    long connectionsRejected,
    long inputBytes,
    long outputBytes,
    long recoveredLinks,
    long abortedClients,
    long evictedClients,
    long timedOutRequests,
    long bufferBytes,
    long bufferLimitBytes) {}
