package io.engramdb.node.orchestration.local;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Placement;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.snapshot.objects.StoreUrl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a local cluster.
 *
 * @param port first client port
 * @param logPort first log port
 * @param metricsPort first HTTP port for figures and health, 0 for none
 * @param shards how many shards have a part of the slots each
 * @param replicas data nodes of a shard beside its primary
 * @param user user that may do everything, or null: the default user
 * @param password password of that user, or of the default user; null without one
 * @param electionTimeoutMs lower bound of the election time-out; the upper bound is twice that
 * @param heap heap of a data node as the JVM reads it, for example 512m
 * @param directives of data nodes beside those that this program writes, by name
 * @param snapshotter whether a process of its own makes the snapshots
 * @param shardsPerNode how many shards share a process
 * @param singleNode whether a shard without replicas also has no log voters
 * @param endpointPort first port of the single endpoint, 0 for none
 * @param sentinelPort first Sentinel port, 0 for none
 */
public record ClusterSettings(
    String host,
    int port,
    int logPort,
    int metricsPort,
    int shards,
    int replicas,
    boolean tls,
    @Nullable String user,
    @Nullable String password,
    boolean clusterEnabled,
    int electionTimeoutMs,
    String heap,
    Map<String, String> directives,
    boolean snapshotter,
    int shardsPerNode,
    List<String> zones,
    boolean singleNode,
    int endpointPort,
    int sentinelPort) {

  public static final String SNAPSHOT_STORE = "snapshot-store";

  /** The directive, as a number of bytes; absent without a flash tier. */
  public static final String FLASH_SIZE = "flash-size";

  /** The directive; absent if the data nodes share no port. */
  public static final String SHARED_PORT = "shared-port";

  /** The directive with which plain client ports also accept TLS. */
  public static final String TLS_OPTIONAL = "tls-optional";

  static final List<String> DEFAULT_ZONES = List.of("a", "b", "c");

  /** The directive; in cluster mode there is one database whatever it says. */
  public static final String DATABASES = "databases";

  private static final String DEFAULT_DATABASES = "16";

  public ClusterSettings {
    zones = List.copyOf(zones);
    // A cluster that was made before there were any has none.
    directives = directives == null ? Map.of() : Map.copyOf(directives);
  }

  /** Adds the defaults that differ from those of an upgraded cluster. */
  public ClusterSettings forNewCluster() {
    return withDefault("atomic-multi-key", "yes").withDefault("atomic-multi-key-strict", "yes");
  }

  /** Adds a directive, unless these settings name it. */
  public ClusterSettings withDefault(String name, String value) {
    Map<String, String> all = new TreeMap<>(directives);
    if (all.keySet().stream().noneMatch(name::equalsIgnoreCase)) {
      all.put(name, value);
    }
    return toBuilder().directives(all).build();
  }

  /** Databases that the client ports serve, in cluster mode one. */
  @JsonIgnore
  public int databases() {
    return clusterEnabled
        ? 1
        : Integer.parseInt(directives.getOrDefault(DATABASES, DEFAULT_DATABASES));
  }

  /** The flash tier of each data node; 0 if there is none. */
  @JsonIgnore
  public long flashBytes() {
    return Long.parseLong(directives.getOrDefault(FLASH_SIZE, "0"));
  }

  /** The port that the data nodes share; 0 if there is none. */
  @JsonIgnore
  public int sharedPort() {
    return Integer.parseInt(directives.getOrDefault(SHARED_PORT, "0"));
  }

  /** Whether the client ports accept TLS, alone or beside plain connections. */
  boolean acceptsTls() {
    return tls || directives.getOrDefault(TLS_OPTIONAL, "no").equalsIgnoreCase("yes");
  }

  public static SettingsBuilder builder() {
    return new SettingsBuilder();
  }

  public SettingsBuilder toBuilder() {
    return builder()
        .host(host)
        .port(port)
        .logPort(logPort)
        .metricsPort(metricsPort)
        .shards(shards)
        .replicas(replicas)
        .tls(tls)
        .user(user)
        .password(password)
        .clusterEnabled(clusterEnabled)
        .electionTimeoutMs(electionTimeoutMs)
        .heap(heap)
        .directives(directives)
        .snapshotter(snapshotter)
        .shardsPerNode(shardsPerNode)
        .zones(zones)
        .singleNode(singleNode)
        .endpointPort(endpointPort)
        .sentinelPort(sentinelPort);
  }

  /** Returns the members of each shard. */
  List<Position> positions() {
    List<Position> positions = new ArrayList<>(Placement.of(replicas, singleNode, zones));
    if (snapshotter) {
      positions.add(
          new Position(MemberRole.SNAPSHOTTER, zones.get(positions.size() % zones.size())));
    }
    return positions;
  }

  /** The key file of the data nodes; null without encryption at rest. */
  public @Nullable Path dataKeyFile() {
    String file = directives.get(DataKeyRules.DIRECTIVE);
    return file == null ? null : Path.of(file);
  }

  /** The snapshot store as a URL with which tools can open it. */
  public @Nullable String storeUrl() {
    String url = directives.get(SNAPSHOT_STORE);
    StoreUrl store = store();
    return store == null || url == null || store.equals(StoreUrl.parse(url))
        ? url
        : store + "?" + StoreUrl.KEY_FILE + "=" + dataKeyFile();
  }

  @Nullable StoreUrl store() {
    String url = directives.get(SNAPSHOT_STORE);
    return url == null ? null : StoreUrl.parse(url).withDataKey(dataKeyFile());
  }

  @Override
  public String toString() {
    return "ClusterSettings[port="
        + port
        + ", shards="
        + shards
        + ", replicas="
        + replicas
        + ", tls="
        + tls
        + "]";
  }
}
