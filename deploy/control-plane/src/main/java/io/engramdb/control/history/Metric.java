package io.engramdb.control.history;

import java.util.Locale;

/** What the history records. The codes are part of the stored format, and are never reused. */
enum Metric {
  NODES_DOWN(1, Scope.DERIVED),
  SHARDS_DOWN(2, Scope.DERIVED),

  MEMORY_BYTES(3, Scope.PRIMARIES),
  MEMORY_LIMIT_BYTES(4, Scope.PRIMARIES),
  KEYS(5, Scope.PRIMARIES),
  CONNECTIONS(6, Scope.ALL_NODES),
  DISK_BYTES(7, Scope.HIGHEST_NODE),
  REPLICA_LAG_RECORDS(8, Scope.DERIVED),
  MEMORY_ITEMS(9, Scope.PRIMARIES),
  FLASH_ITEMS(10, Scope.PRIMARIES),
  FLASH_BYTES(11, Scope.PRIMARIES),
  FLASH_LIMIT_BYTES(12, Scope.PRIMARIES),

  // Rates per second. A ratio is stored as its two rates, because ratios cannot be averaged.
  COMMANDS(13, Scope.ALL_NODES),
  HITS(14, Scope.ALL_NODES),
  MISSES(15, Scope.ALL_NODES),
  EVICTIONS(16, Scope.ALL_NODES),
  EXPIRATIONS(17, Scope.ALL_NODES),
  CPU_SECONDS(18, Scope.HIGHEST_NODE),
  COMMITS(19, Scope.ALL_NODES),
  COMMIT_MICROS(20, Scope.ALL_NODES),
  MEMORY_HITS(21, Scope.ALL_NODES),
  FLASH_HITS(22, Scope.ALL_NODES),
  FLASH_READS(23, Scope.ALL_NODES),
  FLASH_READ_MICROS(24, Scope.ALL_NODES),

  // Percentiles of one interval, in microseconds.
  COMMAND_P50(25, Scope.DERIVED),
  COMMAND_P99(26, Scope.DERIVED),
  COMMAND_P999(27, Scope.DERIVED),
  COMMIT_P50(28, Scope.DERIVED),
  COMMIT_P99(29, Scope.DERIVED),
  COMMIT_P999(30, Scope.DERIVED);

  /** How the value of a shard or cluster follows from those of its nodes. */
  enum Scope {
    PRIMARIES,
    ALL_NODES,
    HIGHEST_NODE,
    /** By a rule of its own in {@link Interval}. */
    DERIVED
  }

  final int code;
  final Scope scope;

  Metric(int code, Scope scope) {
    this.code = code;
    this.scope = scope;
  }

  /** Returns the name in responses. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
