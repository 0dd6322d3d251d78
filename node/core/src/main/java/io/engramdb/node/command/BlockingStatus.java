package io.engramdb.node.command;

/**
 * What blocked clients wait for.
 *
 * @param keys keys that at least one client waits for
 * @param keysOnNoKey those of them whose deletion unblocks a client
 * @param clientsWithTimeout blocked clients that have a deadline
 */
public record BlockingStatus(int keys, int keysOnNoKey, long clientsWithTimeout) {}
