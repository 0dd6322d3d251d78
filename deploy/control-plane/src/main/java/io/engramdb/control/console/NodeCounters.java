package io.engramdb.control.console;

import io.engramdb.control.cluster.ClusterAccess;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One sample of a node's counters. The browser derives rates from consecutive samples.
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

  /** Left out, so that monitoring does not appear as load on an idle cluster. */
  private static final Pattern MANAGEMENT =
      Pattern.compile(
          "cmdstat_(acl|auth|client|cluster|config|engram|hello|hotkeys|info|keystats|slowlog)\\b");

  private static final Pattern COMMAND_STATS = Pattern.compile("calls=(\\d+),usec=(\\d+)");

  static NodeCounters read(NodeConnection connection) throws IOException {
    Map<String, String> info =
        connection.info("server clients memory stats commandstats raft flash");
    long commands = 0;
    long commandMicros = 0;
    for (Map.Entry<String, String> field : info.entrySet()) {
      Matcher stats = COMMAND_STATS.matcher(field.getValue());
      if (stats.lookingAt() && !MANAGEMENT.matcher(field.getKey()).lookingAt()) {
        commands += Long.parseLong(stats.group(1));
        commandMicros += Long.parseLong(stats.group(2));
      }
    }
    ClusterAccess.Node node = connection.node();
    return new NodeCounters(
        node.name(),
        node.shard(),
        node.primary(),
        number(info, "server_time_usec") / 1e6,
        commands,
        commandMicros,
        number(info, "raft_commits"),
        number(info, "raft_commit_usec_sum"),
        number(info, "keyspace_hits"),
        number(info, "keyspace_misses"),
        number(info, "used_memory"),
        number(info, "connected_clients") - 1, // Without this connection.
        info.containsKey("flash_size"),
        number(info, "tier_memory_items"),
        number(info, "tier_flash_items"),
        number(info, "tier_flash_bytes"),
        number(info, "tier_memory_hits"),
        number(info, "tier_flash_hits"),
        number(info, "flash_read_count"),
        number(info, "flash_read_usec_sum"));
  }

  /** Returns 0 for a field that the node's build does not report. */
  private static long number(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "0"));
  }
}
