package io.engramdb.control.history;

import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A node's gauges and counters at one moment.
 *
 * @param nanoTime of the control plane, so that a step of the node's clock distorts no rate
 */
record Reading(long nanoTime, NodeInfo info, Latencies commands) {
  private static final String[] INFO =
      "INFO server clients memory persistence stats cpu commandstats keyspace flash raft"
          .split(" ", -1);

  /** A rate over a longer time would not belong to the interval in which it is shown. */
  private static final long MAX_SPAN_SECONDS = 3 * Tier.FINE.stepSeconds;

  /** What a node did between two readings. */
  record Activity(Map<Metric, Double> rates, Latencies commands, Latencies commits) {}

  static Reading take(MemberClient client) {
    NodeInfo info = new NodeInfo(RespClient.infoFields(Replies.text(client.call(INFO))));
    long nanoTime = System.nanoTime();
    Latencies commands = Latencies.NONE;
    if (client.call("LATENCY", "HISTOGRAM") instanceof List<?> byCommand) {
      for (int i = 0; i + 1 < byCommand.size(); i += 2) {
        if (!NodeInfo.isManagement(Replies.text(byCommand.get(i)))
            && byCommand.get(i + 1) instanceof List<?> details
            && details.getLast() instanceof List<?> buckets) {
          commands = commands.plus(histogram(buckets.stream().map(Replies::text)));
        }
      }
    }
    return new Reading(nanoTime, info, commands);
  }

  private static Latencies histogram(Stream<String> numbers) {
    return Latencies.ofCumulative(numbers.map(Long::valueOf).toList());
  }

  boolean isPrimary() {
    return info.text("raft_state").equals("leading");
  }

  long term() {
    return info.number("raft_term");
  }

  /** On a primary: the records that another member has yet to store. */
  OptionalLong unsentRecords(String member) {
    return info.numbered("raft_peer").stream()
        .filter(peer -> peer.text("name").equals(member))
        .mapToLong(peer -> peer.number("lag"))
        .findFirst();
  }

  long unappliedRecords() {
    return Math.max(0, info.number("raft_last_index") - info.number("raft_applied_index"));
  }

  Map<Metric, Double> gauges() {
    Map<Metric, Double> gauges = new EnumMap<>(Metric.class);
    gauges.put(Metric.MEMORY_BYTES, info.decimal("used_memory"));
    Stream.of("maxmemory", "mem_budget_data_limit")
        .map(info::decimal)
        .filter(limit -> limit > 0)
        .min(Double::compare)
        .ifPresent(limit -> gauges.put(Metric.MEMORY_LIMIT_BYTES, limit));
    gauges.put(
        Metric.KEYS, info.numbered("db").stream().mapToDouble(db -> db.decimal("keys")).sum());
    gauges.put(Metric.CONNECTIONS, (double) info.connections());
    gauges.put(Metric.DISK_BYTES, sum("raft_log_bytes", "snapshot_size_bytes", "flash_disk_bytes"));
    if (info.isTiered()) {
      gauges.put(Metric.MEMORY_ITEMS, info.decimal("tier_memory_items"));
      gauges.put(Metric.FLASH_ITEMS, info.decimal("tier_flash_items"));
      gauges.put(Metric.FLASH_BYTES, info.decimal("flash_used_bytes"));
      gauges.put(Metric.FLASH_LIMIT_BYTES, info.decimal("flash_size"));
    }
    return gauges;
  }

  private Map<Metric, Double> counters() {
    Map<Metric, Double> counters = new EnumMap<>(Metric.class);
    counters.put(Metric.COMMANDS, (double) info.commandTotal("calls"));
    counters.put(Metric.HITS, info.decimal("keyspace_hits"));
    counters.put(Metric.MISSES, info.decimal("keyspace_misses"));
    counters.put(Metric.EVICTIONS, info.decimal("evicted_keys"));
    counters.put(Metric.EXPIRATIONS, info.decimal("expired_keys"));
    counters.put(Metric.CPU_SECONDS, sum("used_cpu_sys", "used_cpu_user"));
    counters.put(Metric.COMMITS, info.decimal("raft_commits"));
    counters.put(Metric.COMMIT_MICROS, info.decimal("raft_commit_usec_sum"));
    if (info.isTiered()) {
      counters.put(Metric.MEMORY_HITS, info.decimal("tier_memory_hits"));
      counters.put(Metric.FLASH_HITS, info.decimal("tier_flash_hits"));
      counters.put(Metric.FLASH_READS, info.decimal("flash_read_count"));
      counters.put(Metric.FLASH_READ_MICROS, info.decimal("flash_read_usec_sum"));
    }
    return counters;
  }

  private double sum(String... fields) {
    return Stream.of(fields).mapToDouble(info::decimal).sum();
  }

  private Latencies commits() {
    return histogram(
        Stream.of(info.text("raft_commit_usec_histogram").split("[,=]", -1))
            .filter(number -> !number.isEmpty()));
  }

  /** Returns nothing after a restart, CONFIG RESETSTAT or a long silence. */
  Optional<Activity> since(Reading earlier) {
    double seconds = (nanoTime - earlier.nanoTime) / 1e9;
    Map<Metric, Double> before = earlier.counters();
    Map<Metric, Double> rates = counters();
    rates.replaceAll((metric, count) -> (count - before.getOrDefault(metric, 0.0)) / seconds);
    Activity activity =
        new Activity(rates, commands.minus(earlier.commands), commits().minus(earlier.commits()));
    // Each reading opens a connection, so this counter reveals a reset that others have outgrown.
    String connections = "total_connections_received";
    boolean continuous =
        seconds > 0
            && seconds <= MAX_SPAN_SECONDS
            && info.text("run_id").equals(earlier.info.text("run_id"))
            && info.number(connections) > earlier.info.number(connections)
            && rates.values().stream().allMatch(rate -> rate >= 0)
            && !activity.commands().hasNegativeCount()
            && !activity.commits().hasNegativeCount();
    return continuous ? Optional.of(activity) : Optional.empty();
  }
}
