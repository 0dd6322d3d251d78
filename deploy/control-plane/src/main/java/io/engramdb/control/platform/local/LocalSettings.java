package io.engramdb.control.platform.local;

import static java.util.Objects.requireNonNull;

import io.engramdb.control.auth.AccessKeys;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.SubnetGroup;
import io.engramdb.control.store.Table;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.HeapSize;
import io.engramdb.node.orchestration.local.SettingsBuilder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates between a cluster of the API and the reconciler's settings. */
record LocalSettings(Table<SubnetGroup> subnetGroups, Table<RegionalCluster> regionalClusters) {
  /** No user of the API can have this name. */
  private static final String MANAGEMENT_USER = "engram_admin";

  private static final String STORE = "snapshot-store";
  private static final String WINDOW = "snapshot-window";
  private static final String RETENTION = "snapshot-retention-days";
  private static final ConfigTable DIRECTIVES = ConfigTable.standard();

  ClusterSettings initial(Cluster cluster) {
    Cluster.Address address = cluster.site().address();
    SettingsBuilder builder = ClusterSettings.builder();
    Optional.ofNullable(cluster.site().dataKeyFile()).ifPresent(builder::dataKeyFile);
    Map<String, String> directives = new TreeMap<>();
    directives.put(ClusterSettings.SHARED_PORT, Integer.toString(address.port()));
    if (!cluster.site().tls() && regionalClusters.find(cluster.name()).isPresent()) {
      directives.put(ClusterSettings.TLS_OPTIONAL, "yes"); // For the links.
    }
    return updated(
        builder
            .host(address.host())
            .port(address.port())
            .directives(directives)
            .logPort(address.logPort())
            .endpointPort(address.proxyPort())
            .sentinelPort(address.sentinelPort())
            .tls(cluster.site().tls())
            .user(MANAGEMENT_USER)
            .password(AccessKeys.randomSecret(32))
            .build(),
        cluster);
  }

  /** Leaves equivalent values as they are written, because a changed one restarts every member. */
  ClusterSettings updated(ClusterSettings current, Cluster cluster) {
    Cluster.Shape shape = cluster.shape();
    Map<String, String> directives = new TreeMap<>(current.directives());
    if (shape.retentionDays() > 0 || backupStore(current) != null) {
      Map.of(
              STORE,
              cluster.site().backupStore(),
              WINDOW,
              shape.snapshotWindow(),
              RETENTION,
              Integer.toString(shape.retentionDays()))
          .forEach(
              (name, value) -> {
                if (!value.equals(
                    name.equals(STORE) ? backupStore(current) : directive(current, name))) {
                  directives.put(name, value);
                }
              });
    }
    String group = cluster.site().subnetGroup();
    return current.toBuilder()
        .shards(shape.shards())
        .replicas(shape.replicas())
        .singleNode(shape.singleNode())
        .heap(
            HeapSize.bytes(current.heap()) == shape.heapBytes()
                ? current.heap()
                : (shape.heapBytes() >> 20) + "m")
        .zones(group == null ? current.zones() : subnetGroups.get(group).zones())
        .directives(directives)
        .flashBytes(shape.flashBytes())
        .build();
  }

  /** Takes from the known shape what the settings do not record. */
  static Cluster.Shape shape(ClusterSettings settings, Cluster.@Nullable Shape known) {
    long heap = HeapSize.bytes(settings.heap());
    boolean hasStore = backupStore(settings) != null;
    return new Cluster.Shape(
        known != null && known.heapBytes() == heap
            ? known.nodeType()
            : Cluster.Shape.CUSTOM_TYPE + settings.heap(),
        heap,
        settings.flashBytes(),
        settings.shards(),
        settings.replicas(),
        settings.singleNode(),
        hasStore || known == null ? directive(settings, WINDOW) : known.snapshotWindow(),
        hasStore ? Integer.parseInt(directive(settings, RETENTION)) : 0);
  }

  static @Nullable String backupStore(ClusterSettings settings) {
    return settings.storeUrl();
  }

  private static String directive(ClusterSettings settings, String name) {
    return settings
        .directives()
        .getOrDefault(name, requireNonNull(DIRECTIVES.find(name)).initial());
  }
}
