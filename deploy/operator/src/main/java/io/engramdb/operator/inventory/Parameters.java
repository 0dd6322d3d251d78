package io.engramdb.operator.inventory;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import io.engramdb.operator.api.ClusterSpec;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The spec's directives, with canonical names and values.
 *
 * @param clusterWide applied with CONFIG SET
 * @param perNode applied with a restart
 * @param defaults where this cluster's pods differ from a server's defaults
 */
public record Parameters(
    Map<String, String> clusterWide, Map<String, String> perNode, Map<String, String> defaults) {
  /** Sentinel clients must survive a scale-out. */
  private static final Map<String, String> DEFAULTS = Map.of("sentinel-use-endpoint", "yes");

  private static final ConfigTable TABLE = ConfigTable.standard();

  /** Directives that other fields set, that hold secrets, or that could lock the operator out. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "(.*-)?(port|bind|dir|file|file-pass)|.*-announce-.*|tls-(cluster|auth-clients)"
              + "|cluster-(id|enabled|slots|peers)|shard-(id|member)|node-name|availability-zone"
              + "|log-(create|join|bootstrap)|snapshot-(store|window|retention-days)|flash-size"
              + "|user|aclfile|requirepass|master(user|auth)|iam-.*-keys|client-allow-list"
              + "|protected-mode|rename-command|replicaof|logfile|unixsocket|databases"
              + "|managed-by-.*");

  static Parameters of(ClusterSpec spec, Defaults chosen) {
    Parameters result = new Parameters(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(DEFAULTS));
    if (chosen.atomicMultiKey()) {
      result.defaults.put("atomic-multi-key", "yes");
    }
    if (chosen.strictMultiKey()) {
      result.defaults.put("atomic-multi-key-strict", "yes");
    }
    new TreeMap<>(spec.parameters())
        .forEach(
            (key, value) -> {
              String name = find(key).name();
              SpecCheck.require(
                  !RESERVED.matcher(name).matches(), "parameters: the operator manages " + name);
              (ClusterParameters.contains(name) ? result.clusterWide : result.perNode)
                  .put(name, canonical(name, String.valueOf(value.getValue())));
            });
    return result;
  }

  static String canonical(String name, String value) {
    SpecCheck.require(
        value.chars().noneMatch(Character::isISOControl), name + " has a control character");
    try {
      return find(name).accept(value);
    } catch (ConfigException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, name, e);
    }
  }

  private static Parameter find(String name) {
    Parameter parameter = TABLE.find(name.toLowerCase(Locale.ROOT));
    if (parameter == null) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT, "parameters: there is no directive '" + name + "'");
    }
    return parameter;
  }

  /** Applies the checks of a starting server that involve several directives. */
  void checkTogether() {
    try {
      ConfigSources.load(
          TABLE,
          null,
          Map.of(),
          perNode.entrySet().stream()
              .map(each -> "--" + each.getKey() + "=" + each.getValue())
              .toList());
    } catch (ConfigException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "parameters", e);
    }
  }

  /** Returns the spec's value or the default. */
  public String value(String name) {
    return clusterWide.getOrDefault(
        name, perNode.getOrDefault(name, defaults.getOrDefault(name, find(name).initial())));
  }
}
