package io.engramdb.control.console;

import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.control.history.NodeInfo;
import java.io.IOException;

/**
 * One sample of a node's counters.
 *
 * @param time the node's clock, in epoch seconds
 * @param tiered whether the node has a flash tier; the counters after it are 0 otherwise
 */
record NodeCounters(
    String name,
    String shard,
    boolean primary,
    double time,
    long commands,
    long commandMicros,
    long commits,
    long commitMicros,
    long hits,
    long misses,
    long usedMemory,
    long connections,
    boolean tiered,
    long memoryItems,
    long flashItems,
    long flashBytes,
    long memoryHits,
    long flashHits,
    long flashReads,
    long flashReadMicros) {

  static NodeCounters read(NodeConnection connection) throws IOException {
    NodeInfo info =
        new NodeInfo(connection.info("server clients memory stats commandstats raft flash"));
    ClusterAccess.Node node = connection.node();
    return new NodeCounters(
        node.name(),
        node.shard(),
        node.primary(),
        info.number("server_time_usec") / 1e6,
        info.commandTotal("calls"),
        info.commandTotal("usec"),
        info.number("raft_commits"),
        info.number("raft_commit_usec_sum"),
        info.number("keyspace_hits"),
        info.number("keyspace_misses"),
        info.number("used_memory"),
        info.connections(),
        info.isTiered(),
        info.number("tier_memory_items"),
        info.number("tier_flash_items"),
        info.number("tier_flash_bytes"),
        info.number("tier_memory_hits"),
        info.number("tier_flash_hits"),
        info.number("flash_read_count"),
        info.number("flash_read_usec_sum"));
  }
}
