package io.engramdb.node.orchestration.autoscale;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a data node's INFO adds to its status. The first three values are counters.
 *
 * @param busyMicros the time that the shard thread has worked
 * @param commandMicros the part of it that commands took
 * @param databases those that have keys
 */
record NodeReading(
    long busyMicros,
    long commandMicros,
    long netBytes,
    String evictionPolicy,
    long keys,
    long expiringKeys,
    Set<Integer> databases) {

  private static final Pattern DATABASE = Pattern.compile("db([0-9]{1,9})");
  private static final Pattern COUNTS = Pattern.compile("keys=([0-9]+),expires=([0-9]+)");

  static NodeReading of(Map<String, String> info) {
    long keys = 0;
    long expiringKeys = 0;
    Set<Integer> databases = new HashSet<>();
    for (Map.Entry<String, String> field : info.entrySet()) {
      Matcher database = DATABASE.matcher(field.getKey());
      Matcher counts = COUNTS.matcher(field.getValue());
      if (database.matches() && counts.lookingAt()) {
        databases.add(Integer.parseInt(database.group(1)));
        keys += Long.parseLong(counts.group(1));
        expiringKeys += Long.parseLong(counts.group(2));
      }
    }
    return new NodeReading(
        number(info, "eventloop_duration_sum"),
        number(info, "eventloop_duration_cmd_sum"),
        number(info, "total_net_input_bytes") + number(info, "total_net_output_bytes"),
        info.getOrDefault("maxmemory_policy", "noeviction"),
        keys,
        expiringKeys,
        databases);
  }

  private static long number(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "0"));
  }

  /** Returns the counters' increase. After CONFIG RESETSTAT, that is their value. */
  NodeReading since(NodeReading earlier) {
    return busyMicros < earlier.busyMicros
        ? this
        : new NodeReading(
            busyMicros - earlier.busyMicros,
            commandMicros - earlier.commandMicros,
            netBytes - earlier.netBytes,
            evictionPolicy,
            keys,
            expiringKeys,
            databases);
  }

  boolean mayEvictAll() {
    return evictionPolicy.startsWith("allkeys") || (mayEvictExpiring() && expiringKeys == keys);
  }

  boolean mayEvictExpiring() {
    return evictionPolicy.startsWith("volatile") && expiringKeys > 0;
  }
}
