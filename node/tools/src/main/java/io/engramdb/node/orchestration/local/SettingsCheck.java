package io.engramdb.node.orchestration.local;

import static io.engramdb.node.orchestration.setup.SettingRules.range;
import static io.engramdb.node.orchestration.setup.SettingRules.require;
import static io.engramdb.node.orchestration.setup.SettingRules.reserve;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.node.orchestration.setup.SettingRules;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Validates settings. Messages name the options of {@code engram up}. */
public final class SettingsCheck {

  static final int MAX_SHARDS = 32;

  /** Member names have one letter for the zone. */
  private static final int MAX_ZONES = 26;

  private SettingsCheck() {}

  static void values(ClusterSettings settings) {
    range("--port", settings.port(), 1, Ports.MAX);
    range("--log-port", settings.logPort(), 1, Ports.MAX);
    range("--metrics-port", settings.metricsPort(), 0, Ports.MAX);
    range("--endpoint-port", settings.endpointPort(), 0, Ports.MAX);
    range("--sentinel-port", settings.sentinelPort(), 0, Ports.MAX);
    range("--shards", settings.shards(), 1, MAX_SHARDS);
    range("--shards-per-node", settings.shardsPerNode(), 1, MAX_SHARDS);
    range("--replicas", settings.replicas(), 0, ClusterPlan.MAX_REPLICAS);
    range("--election-timeout-ms", settings.electionTimeoutMs(), 50, 60_000);
    range("the number of zones", settings.zones().size(), 1, MAX_ZONES);
    settings.zones().forEach(SettingRules::zone);
    require(settings.host().matches("[\\w.:%-]{1,253}"), "--host is a host name or an address");
    String user = settings.user();
    SettingRules.login(user, settings.password());
    settings
        .directives()
        .forEach((name, value) -> directive(name.toLowerCase(Locale.ROOT), value, user != null));
    heap(settings.heap());
    flash(settings.directives());
  }

  private static void flash(Map<String, String> directives) {
    String size = directives.get(ClusterSettings.FLASH_SIZE);
    require(
        size == null
            || (size.matches("[0-9]{1,18}") && Long.parseLong(size) >= FlashSizing.MIN_SIZE_BYTES),
        Advice.FLASH_SIZE.text() + " is 0, or " + (FlashSizing.MIN_SIZE_BYTES >> 20) + "m or more");
    require(
        size != null || !directives.getOrDefault("flash-spill-all", "no").equalsIgnoreCase("yes"),
        "--set flash-spill-all needs " + Advice.FLASH_SIZE.text());
  }

  /** Checks the heap of one data node. */
  public static void heap(String heap) {
    try {
      require(
          HeapSize.bytes(heap) >= HeapSize.MIN_BYTES,
          Advice.HEAP.text() + " is 128m or more, not " + heap);
    } catch (IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, Advice.HEAP.text(), e);
    }
  }

  private static void directive(String name, String value, boolean hasUser) {
    boolean store = name.equals(ClusterSettings.SNAPSHOT_STORE);
    String refusal = ManagedDirectives.refusal(name);
    require(
        refusal == null
            || store
            || name.equals(DataKeyRules.DIRECTIVE)
            || name.equals(ClusterSettings.DATABASES)
            || name.equals(ClusterSettings.FLASH_SIZE),
        "--set " + name + ": " + refusal);
    require(!hasUser || !name.equals("aclfile"), "--set aclfile excludes --user");
    SettingRules.directive(name, value);
  }

  /** Checks the combination of settings for a new cluster, whose ports are consecutive. */
  public static void creation(ClusterSettings settings) {
    combination(settings);
    int dataNodes = settings.replicas() + 1;
    int clients = settings.shards() * (dataNodes + (settings.snapshotter() ? 1 : 0));
    int processes = Math.ceilDiv(settings.shards(), settings.shardsPerNode()) * dataNodes;
    Map<Integer, String> taken = new HashMap<>();
    reserve(taken, "--port", settings.port(), clients);
    reserve(
        taken, "--log-port", settings.logPort(), settings.shards() * settings.positions().size());
    reserve(taken, "--metrics-port", settings.metricsPort(), clients);
    reserve(taken, "--endpoint-port", settings.endpointPort(), processes);
    reserve(taken, "--sentinel-port", settings.sentinelPort(), processes);
  }

  private static void combination(ClusterSettings settings) {
    require(
        !settings.clusterEnabled()
            || settings.directives().getOrDefault(ClusterSettings.DATABASES, "1").equals("1"),
        "--databases needs --cluster-enabled no: clients of a Redis Cluster see one");
    require(
        settings.clusterEnabled() || settings.shards() == 1,
        "--shards needs clients that speak the Redis Cluster protocol: --cluster-enabled yes");
  }

  /** Refuses changes that a rolling restart cannot apply. */
  static void change(ClusterSettings from, ClusterSettings to) {
    combination(to);
    require(
        from.dataKeyFile() == null || to.dataKeyFile() != null,
        "encryption at rest cannot be switched off");
    ClusterSettings allowed =
        from.toBuilder()
            .shards(to.shards())
            .replicas(to.replicas())
            .singleNode(to.singleNode())
            .zones(to.zones())
            .heap(to.heap())
            .directives(to.directives())
            .metricsPort(to.metricsPort())
            .endpointPort(to.endpointPort())
            .sentinelPort(to.sentinelPort())
            .build();
    if (!allowed.equals(to) || from.databases() != to.databases()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "only shards, replicas, zones, heap, optional ports and directives other than databases"
              + " can change");
    }
    long heap = HeapSize.bytes(to.heap());
    long machine = HeapSize.machineBytes();
    if (machine > 0 && heap > Math.max(machine / to.shardsPerNode(), HeapSize.bytes(from.heap()))) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "a heap of "
              + (heap >> 20) * to.shardsPerNode()
              + " MB per process"
              + " exceeds this machine's "
              + (machine >> 20)
              + " MB");
    }
  }
}
