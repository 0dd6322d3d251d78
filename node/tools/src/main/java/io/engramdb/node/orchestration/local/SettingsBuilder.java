package io.engramdb.node.orchestration.local;

import io.engramdb.node.orchestration.setup.DataKeyRules;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds {@link ClusterSettings}, with the defaults of {@code engram up}. */
public final class SettingsBuilder {

  private static final int LOG_PORT_DISTANCE = 10_000;

  private String host = "127.0.0.1";
  private int port = 7000;
  private @Nullable Integer logPort;
  private int metricsPort;
  private int shards = 1;
  private int replicas = 2;
  private boolean tls;
  private @Nullable String user;
  private @Nullable String password;
  private boolean clusterEnabled = true;
  private int electionTimeoutMs = 300;
  private @Nullable String heap;
  private Map<String, String> directives = Map.of();
  private @Nullable Long flashBytes;
  private @Nullable Path dataKeyFile;
  private boolean snapshotter;
  private int shardsPerNode = 1;
  private List<String> zones = ClusterSettings.DEFAULT_ZONES;
  private boolean singleNode;
  private int endpointPort;
  private int sentinelPort;
  private int clustersOnMachine = 1;

  SettingsBuilder() {}

  public SettingsBuilder host(String value) {
    host = value;
    return this;
  }

  public SettingsBuilder port(int value) {
    port = value;
    return this;
  }

  public SettingsBuilder logPort(int value) {
    logPort = value;
    return this;
  }

  public SettingsBuilder metricsPort(int value) {
    metricsPort = value;
    return this;
  }

  public SettingsBuilder shards(int value) {
    shards = value;
    return this;
  }

  public SettingsBuilder replicas(int value) {
    replicas = value;
    return this;
  }

  public SettingsBuilder tls(boolean value) {
    tls = value;
    return this;
  }

  public SettingsBuilder user(@Nullable String value) {
    user = value;
    return this;
  }

  public SettingsBuilder password(@Nullable String value) {
    password = value;
    return this;
  }

  public SettingsBuilder clusterEnabled(boolean value) {
    clusterEnabled = value;
    return this;
  }

  public SettingsBuilder electionTimeoutMs(int value) {
    electionTimeoutMs = value;
    return this;
  }

  public SettingsBuilder heap(String value) {
    heap = value;
    return this;
  }

  public SettingsBuilder directives(Map<String, String> value) {
    directives = value;
    return this;
  }

  /** Sets the flash tier of each data node, whatever the directives say; 0 for none. */
  public SettingsBuilder flashBytes(long value) {
    flashBytes = value;
    return this;
  }

  /** Sets the key file of the data nodes, whatever the directives say. */
  public SettingsBuilder dataKeyFile(Path value) {
    dataKeyFile = value.toAbsolutePath();
    return this;
  }

  public SettingsBuilder snapshotter(boolean value) {
    snapshotter = value;
    return this;
  }

  public SettingsBuilder shardsPerNode(int value) {
    shardsPerNode = value;
    return this;
  }

  public SettingsBuilder zones(List<String> value) {
    zones = value;
    return this;
  }

  public SettingsBuilder singleNode(boolean value) {
    singleNode = value;
    return this;
  }

  public SettingsBuilder endpointPort(int value) {
    endpointPort = value;
    return this;
  }

  public SettingsBuilder sentinelPort(int value) {
    sentinelPort = value;
    return this;
  }

  /** Divides the default heap among this many clusters. */
  public SettingsBuilder clustersOnMachine(int value) {
    clustersOnMachine = value;
    return this;
  }

  /** Fails with INVALID_ARGUMENT if a value is out of range. */
  public ClusterSettings build() {
    ClusterSettings settings = withLogPort(logPort == null ? port : logPort);
    SettingsCheck.values(settings);
    if (logPort != null) {
      return settings;
    }
    int last = port + LOG_PORT_DISTANCE + shards * settings.positions().size() - 1;
    return withLogPort(last <= Ports.MAX ? port + LOG_PORT_DISTANCE : port - LOG_PORT_DISTANCE);
  }

  private Map<String, String> allDirectives() {
    Map<String, String> all = new HashMap<>(directives);
    if (flashBytes != null) {
      all.remove(ClusterSettings.FLASH_SIZE);
      if (flashBytes != 0) {
        all.put(ClusterSettings.FLASH_SIZE, flashBytes.toString());
      }
    }
    if (dataKeyFile != null) {
      all.put(DataKeyRules.DIRECTIVE, dataKeyFile.toString());
    }
    return all;
  }

  private ClusterSettings withLogPort(int first) {
    return new ClusterSettings(
        host,
        port,
        first,
        metricsPort,
        shards,
        replicas,
        tls,
        user,
        password,
        clusterEnabled,
        electionTimeoutMs,
        heap == null ? HeapSize.byMachine(Math.max(1, shards) * clustersOnMachine) : heap,
        allDirectives(),
        snapshotter,
        shardsPerNode,
        zones,
        singleNode,
        endpointPort,
        sentinelPort);
  }
}
