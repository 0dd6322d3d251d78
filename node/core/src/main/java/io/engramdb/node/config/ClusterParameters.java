package io.engramdb.node.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The directives that CONFIG SET changes on every node. All others belong to one node. */
@NullMarked
public final class ClusterParameters {
  /** Travels as a change of the default user, so that only its hash leaves the node. */
  public static final String PASSWORD = "requirepass";

  private static final Set<String> NAMES =
      Set.of(
          PASSWORD,
          "acl-pubsub-default",
          "async-max-lag-ms",
          "async-users",
          "atomic-multi-key",
          "atomic-multi-key-strict",
          "bf-error-rate",
          "bf-expansion-factor",
          "bf-initial-size",
          "bf.bloom-memory-usage-limit",
          "busy-reply-threshold",
          "cf-bucket-size",
          "cf-expansion-factor",
          "cf-initial-size",
          "cf-max-expansions",
          "cf-max-iterations",
          "changes-retention",
          "client-allow-list",
          "hash-max-listpack-entries",
          "hash-max-listpack-value",
          "hll-sparse-max-bytes",
          "iam-access-keys",
          "iam-cluster-name",
          "iam-login-keys",
          "iam-users",
          "json.max-document-size",
          "json.max-path-limit",
          "lfu-decay-time",
          "lfu-log-factor",
          "linearizable-read-timeout-ms",
          "linearizable-read-users",
          "list-max-listpack-size",
          ManagerLocks.CONTROL_PLANE,
          ManagerLocks.OPERATOR,
          "maxmemory-eviction-tenacity",
          "maxmemory-policy",
          "maxmemory-samples",
          "min-replicas-to-write",
          "notify-keyspace-events",
          "primary-spreading",
          "primary-spreading-delay-ms",
          "primary-spreading-pause-ms",
          "proto-max-bulk-len",
          "replica-read-only",
          "replica-serve-stale-data",
          "search-default-dialect",
          "search-max-prefix-expansions",
          "search-max-search-results",
          "search-min-prefix",
          "search-resp3-replies",
          "search-timeout",
          "sentinel-auth",
          "sentinel-master-name",
          "sentinel-use-endpoint",
          "server-identity",
          "set-max-intset-entries",
          "set-max-listpack-entries",
          "set-max-listpack-value",
          "stream-idmp-duration",
          "stream-idmp-maxsize",
          "stream-node-max-bytes",
          "stream-node-max-entries",
          "timeout",
          "tracking-table-max-keys",
          "ts-chunk-size-bytes",
          "ts-compaction-policy",
          "ts-duplicate-policy",
          "ts-encoding",
          "ts-ignore-max-time-diff",
          "ts-ignore-max-val-diff",
          "ts-retention-policy",
          "zset-max-listpack-entries",
          "zset-max-listpack-value");

  private ClusterParameters() {}

  public static boolean contains(String name) {
    return NAMES.contains(name);
  }

  /** Returns the current values of the cluster-wide parameters among the assignments. */
  public static Map<String, String> valuesOf(
      List<Configuration.Assignment> assignments, Configuration configuration) {
    Map<String, String> values = new TreeMap<>();
    for (Configuration.Assignment each : assignments) {
      if (NAMES.contains(each.parameter().name())) {
        values.put(each.parameter().name(), configuration.value(each.parameter()));
      }
    }
    return values;
  }

  /**
   * Applies a value from the catalog. A later release may have written one that is refused here.
   */
  public static void apply(Configuration configuration, String name, String value)
      throws ConfigException {
    Parameter parameter = configuration.table().find(name);
    if (parameter == null || !NAMES.contains(name)) {
      throw new ConfigException("not a cluster-wide parameter");
    }
    try {
      configuration.set(List.of(new Configuration.Assignment(parameter, value)));
    } catch (Configuration.RefusedChange refused) {
      throw new ConfigException(String.valueOf(refused.getMessage()));
    }
  }
}
