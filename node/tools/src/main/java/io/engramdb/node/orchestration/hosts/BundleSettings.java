package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.range;
import static io.engramdb.node.orchestration.setup.SettingRules.require;
import static io.engramdb.node.orchestration.setup.SettingRules.reserve;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.orchestration.local.SettingsCheck;
import io.engramdb.node.orchestration.setup.SettingRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The validated options of {@code engram bundle}. Each further shard uses the next client, log,
 * metrics and admin port.
 *
 * @param heap of one member
 */
public record BundleSettings(
    int shards,
    String heap,
    int port,
    int metricsPort,
    int adminPort,
    int endpointPort,
    int sentinelPort,
    String user,
    Map<String, String> directives) {
  /** A log port accepts 256 connections, and needs one for each other shard. */
  private static final int MAX_SHARDS = 200;

  private static final int LOG_PORT_DISTANCE = 10_000;

  public static final BundleSettings DEFAULT =
      new BundleSettings(1, "1g", 6379, 9100, 9400, 0, 0, "default", Map.of());

  public BundleSettings {
    range("--shards", shards, 1, MAX_SHARDS);
    SettingsCheck.heap(heap);
    range("--port", port, 1, SettingRules.MAX_PORT - LOG_PORT_DISTANCE);
    range("--metrics-port", metricsPort, 1, SettingRules.MAX_PORT);
    range("--admin-port", adminPort, 1, SettingRules.MAX_PORT);
    range("--endpoint-port", endpointPort, 0, SettingRules.MAX_PORT);
    range("--sentinel-port", sentinelPort, 0, SettingRules.MAX_PORT);
    Map<Integer, String> taken = new HashMap<>();
    reserve(taken, "--port", port, shards);
    reserve(taken, "the log port", port + LOG_PORT_DISTANCE, shards);
    reserve(taken, "--metrics-port", metricsPort, shards);
    reserve(taken, "--admin-port", adminPort, shards);
    reserve(taken, "--endpoint-port", endpointPort, 1);
    reserve(taken, "--sentinel-port", sentinelPort, 1);
    directives = Collections.unmodifiableMap(new TreeMap<>(directives));
    directives.forEach(BundleSettings::checkDirective);
    require(
        load(directives).flag("cluster-enabled") || shards == 1,
        "--shards needs cluster-enabled yes");
  }

  int logPort() {
    return port + LOG_PORT_DISTANCE;
  }

  boolean hasFlashTier() {
    return load(directives).number("flash-size") > 0;
  }

  /** Refuses what cannot be installed one host at a time. */
  void checkChangeTo(BundleSettings next) {
    require(next.shards >= shards, "--shards cannot fall below " + shards);
    require(next.port == port, "--port cannot change from " + port);
    for (String name : List.of("cluster-enabled", "databases")) {
      require(
          load(directives).text(name).equals(load(next.directives).text(name)),
          name + " cannot change");
    }
  }

  private static void checkDirective(String name, String value) {
    String refusal =
        switch (name) {
          case "port", "metrics-port", "admin-port", "endpoint-port", "sentinel-port" ->
              "use --" + name;
          case "requirepass", "aclfile" -> "use --user and --password";
          case "dir",
              "node-name",
              "availability-zone",
              "cluster-id",
              "shard-id",
              "shard-member",
              "cluster-slots",
              "cluster-peers",
              "log-create",
              "log-join",
              "log-bootstrap",
              "tls-port",
              "tls-cluster",
              "tls-cert-file",
              "tls-key-file",
              "tls-ca-cert-file",
              "tls-cluster-ca-cert-file" ->
              "the bundle sets it";
          default -> "";
        };
    require(refusal.isEmpty(), "--set " + name + ": " + refusal);
    SettingRules.directive(name, value);
  }

  private static Configuration load(Map<String, String> directives) {
    List<String> flags = new ArrayList<>(List.of("--cluster-enabled=yes"));
    directives.forEach((name, value) -> flags.add("--" + name + "=" + value));
    try {
      return ConfigSources.load(ConfigTable.standard(), null, Map.of(), flags);
    } catch (ConfigException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "--set", e);
    }
  }
}
