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
          "endpoint-receipts",
          "busy-reply-threshold",
          "client-allow-list",
          "hash-max-listpack-entries",
          "hash-max-listpack-value",
          "hll-sparse-max-bytes",
          "iam-access-keys",
          "iam-cluster-name",
          "iam-login-keys",
          "iam-users",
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
          "zset-max-listpack-entries",
          "zset-max-listpack-value");

  private ClusterParameters() {}

  /** For callers without a table, which mean the installed features. */
  public static boolean contains(String name) {
    Parameter parameter = Standard.TABLE.find(name);
    return parameter != null && parameter.clusterWide() && parameter.name().equals(name);
  }

  private static final class Standard {
    static final ConfigTable TABLE = ConfigTable.standard();
  }

  /** A feature marks its own rows with {@link ConfigTable.Row#clusterWide}. */
  static boolean isBuiltIn(String name) {
    return NAMES.contains(name);
  }

  /** Returns the current values of the cluster-wide parameters among the assignments. */
  public static Map<String, String> valuesOf(
      List<Configuration.Assignment> assignments, Configuration configuration) {
    Map<String, String> values = new TreeMap<>();
    for (Configuration.Assignment each : assignments) {
      if (each.parameter().clusterWide()) {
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
    if (parameter == null || !parameter.clusterWide() || !parameter.name().equals(name)) {
      throw new ConfigException("not a cluster-wide parameter");
    }
    try {
      configuration.set(List.of(new Configuration.Assignment(parameter, value)));
    } catch (Configuration.RefusedChange refused) {
      throw new ConfigException(String.valueOf(refused.getMessage()));
    }
  }
}
