package io.engramdb.node.config;

import org.jspecify.annotations.NullMarked;

/**
 * Directives added by Redis 7.4 to 8.8 and Valkey 8 and 9, and those that these servers omit from
 * {@code CONFIG GET *}, so that their configuration files load. Tuning is accepted without effect,
 * and hidden from the patterns of CONFIG GET; a setting that clients would depend on accepts only
 * its default.
 */
@NullMarked
final class NewerParameters {
  private static final long LONG = Long.MAX_VALUE;

  private NewerParameters() {}

  static void declare(ConfigTable.Builder table) {
    redisTuning(table);
    valkeyTuning(table);
    unlistedTuning(table);
    unsupported(table);
  }

  private static void redisTuning(ConfigTable.Builder t) {
    t.memory("aof-load-corrupt-tail-max-size", 0, 0, LONG).withoutEffect().hidden();
    t.integer("array-slice-size", 4096, -1, LONG).withoutEffect().hidden();
    t.integer("array-sparse-kmax", 10, -1, LONG).withoutEffect().hidden();
    t.integer("array-sparse-kmin", 5, -1, LONG).withoutEffect().hidden();
    t.integer("cluster-compatibility-sample-ratio", 0, -1, LONG).withoutEffect().hidden();
    t.memory("cluster-slot-migration-handoff-max-lag-bytes", 1048576, 0, LONG)
        .withoutEffect()
        .hidden();
    t.integer("cluster-slot-migration-write-pause-timeout", 10000, -1, LONG)
        .withoutEffect()
        .hidden();
    t.bool("hide-user-data-from-log", false).withoutEffect().hidden();
    t.bool("key-memory-histograms", false).withoutEffect().hidden();
    t.integer("lookahead", 16, -1, LONG).withoutEffect().hidden();
    t.integer("max-new-connections-per-cycle", 10, -1, LONG).withoutEffect().hidden();
    t.integer("max-new-tls-connections-per-cycle", 1, -1, LONG).withoutEffect().hidden();
    t.memory("replica-full-sync-buffer-limit", 0, 0, LONG).withoutEffect().hidden();
    t.integer("slowlog-entry-max-argc", 32, -1, LONG).withoutEffect().hidden();
    t.memory("slowlog-entry-max-string-len", 128, 0, LONG).withoutEffect().hidden();
    t.bool("vset-force-single-threaded-execution", false).withoutEffect().hidden();
  }

  private static void valkeyTuning(ConfigTable.Builder t) {
    t.integer("active-defrag-cycle-us", 500, -1, LONG).withoutEffect().hidden();
    t.integer("cluster-blacklist-ttl", 60, -1, LONG).withoutEffect().hidden();
    t.words("cluster-config-save-behavior", "sync").withoutEffect().hidden();
    t.integer("cluster-manual-failover-timeout", 5000, -1, LONG).withoutEffect().hidden();
    t.integer("cluster-slot-migration-log-max-len", 1000, -1, LONG).withoutEffect().hidden();
    t.bool("dual-channel-replication-enabled", false).withoutEffect().hidden();
    t.integer("events-per-io-thread", 2, -1, LONG).withoutEffect().hidden();
    t.bool("extended-redis-compatibility", false).withoutEffect().hidden();
    t.words("hash-seed", "").withoutEffect().hidden();
    t.words("log-timestamp-format", "legacy").withoutEffect().hidden();
    t.bool("mptcp", false).withoutEffect().hidden();
    t.integer("prefetch-batch-max-size", 16, -1, LONG).withoutEffect().hidden();
    t.words("rdb-version-check", "strict").withoutEffect().hidden();
    t.words("rdma-bind", "").withoutEffect().hidden();
    t.integer("rdma-completion-vector", -1, -1, LONG).withoutEffect().hidden();
    t.memory("rdma-rx-size", 1048576, 0, LONG).withoutEffect().hidden();
    t.bool("repl-mptcp", false).withoutEffect().hidden();
    t.words("slot-migration-max-failover-repl-bytes", "0").withoutEffect().hidden();
    t.integer("tls-auto-reload-interval", 0, -1, LONG).withoutEffect().hidden();
  }

  private static void unlistedTuning(ConfigTable.Builder t) {
    t.integer("cluster-message-gossip-perc", 10, 0, 100).withoutEffect().hidden();
    t.integer("cluster-ping-interval", 0, 0, LONG).withoutEffect().hidden();
    t.integer("cluster-slot-migration-max-archived-tasks", 32, 0, LONG).withoutEffect().hidden();
    t.integer("cluster-slot-migration-sync-buffer-drain-timeout", 60000, 0, LONG)
        .withoutEffect()
        .hidden();
    t.text("debug-context", "").withoutEffect().hidden();
    t.bool("enable-debug-assert", false).withoutEffect().hidden();
    t.bool("io-threads-always-active", false).withoutEffect().hidden();
    t.bool("lazyexpire-nested-arbitrary-keys", true).withoutEffect().hidden();
    t.memory("loading-process-events-interval-bytes", 2097152, 0, LONG).withoutEffect().hidden();
    t.integer("min-io-threads-avoid-copy-reply", 7, 0, LONG).withoutEffect().hidden();
    t.memory("min-string-size-avoid-copy-reply", 16384, 0, LONG).withoutEffect().hidden();
    t.memory("min-string-size-avoid-copy-reply-threaded", 65536, 0, LONG).withoutEffect().hidden();
    t.bool("repl-rdb-channel", true).withoutEffect().hidden();
    t.bool("use-exit-on-panic", false).withoutEffect().hidden();
    t.integer("watchdog-period", 0, 0, LONG).withoutEffect().hidden();
  }

  private static void unsupported(ConfigTable.Builder t) {
    String announced =
        "use cluster-announce-ip, cluster-announce-port or cluster-announce-tls-port";
    t.text("cluster-announce-client-ipv4", "").fixed(announced);
    t.text("cluster-announce-client-ipv6", "").fixed(announced);
    t.integer("cluster-announce-client-port", 0, 0, 65535).fixed(announced);
    t.integer("cluster-announce-client-tls-port", 0, 0, 65535).fixed(announced);
    t.integer("cluster-databases", 1, 1, LONG)
        .fixed("cluster ports serve one database; use the endpoint");
    t.bool("import-mode", false).fixed("use engram import or REPLICAOF");
    t.bool("lua-enable-deprecated-api", false)
        .alias("lua-enable-insecure-api")
        .fixed("getfenv, setfenv and newproxy would let a script leave its sandbox")
        .hidden();
    t.integer("rdma-port", 0, 0, 65535).fixed("RDMA is not supported");
    t.text("unixsocketgroup", "").fixed("the socket has the group of the process");
  }
}
