package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.ConnectorContext;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/** Publishes the committed writes of an Engram cluster. Divides fixed slot ranges among tasks. */
public final class EngramSourceConnector extends SourceConnector {
  static final String VERSION =
      Objects.requireNonNullElse(
          EngramSourceConnector.class.getPackage().getImplementationVersion(), "unknown");

  /** The connectors that run in this worker, by name. */
  private static final Map<String, EngramSourceConnector> RUNNING = new ConcurrentHashMap<>();

  private Map<String, String> properties = Map.of();

  /** Shows a task's failure in its connector's status, if both run in the same worker. */
  static void failIfLocal(String name, Exception failure) {
    EngramSourceConnector connector = RUNNING.get(name);
    ConnectorContext status = connector == null ? null : connector.context;
    if (status != null) {
      status.raiseError(failure);
    }
  }

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return SourceConfig.definition();
  }

  @Override
  public Class<? extends Task> taskClass() {
    return EngramSourceTask.class;
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> settings) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public void start(Map<String, String> settings) {
    SourceConfig config = new SourceConfig(settings);
    Collection<String> conflicts = config.conflicts().values();
    if (!conflicts.isEmpty()) {
      throw new ConfigException(String.join("; ", conflicts));
    }
    properties = new HashMap<>(settings);
    RUNNING.put(config.connectorName(), this);
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    List<SlotRange> ranges =
        SlotRange.split(new SourceConfig(properties).getInt(SourceConfig.SLOT_RANGES));
    int tasks = Math.min(maxTasks, ranges.size());
    List<Map<String, String>> configs = new ArrayList<>();
    for (int task = 0; task < tasks; task++) {
      List<SlotRange> own =
          ranges.subList(task * ranges.size() / tasks, (task + 1) * ranges.size() / tasks);
      Map<String, String> config = new HashMap<>(properties);
      config.put(SourceConfig.TASK_SLOTS, SlotRange.format(own));
      configs.add(config);
    }
    return configs;
  }

  @Override
  public void stop() {
    RUNNING.values().remove(this);
  }

  /** Checks each setting, then their combination, then the connection and the permissions. */
  @Override
  public Config validate(Map<String, String> settings) {
    Config result = super.validate(settings);
    if (result.configValues().stream().anyMatch(value -> !value.errorMessages().isEmpty())) {
      return result;
    }
    SourceConfig config = new SourceConfig(settings);
    Map<String, String> problems = new HashMap<>(config.conflicts());
    problems.putAll(config.creationConflicts());
    if (problems.isEmpty()) {
      problems = probe(config);
    }
    for (ConfigValue value : result.configValues()) {
      String problem = problems.get(value.name());
      if (problem != null) {
        value.addErrorMessage(problem);
      }
    }
    return result;
  }

  private static Map<String, String> probe(SourceConfig config) {
    try (Nodes nodes = new Nodes(config, 0)) {
      nodes.call("CHANGES", List.of("START", "NOW"));
      return config.cursorOptions().contains("COPY") ? probeCopy(nodes) : Map.of();
    } catch (ClientSettings.BadFileException e) {
      return Map.of(e.setting, String.valueOf(e.getMessage()));
    } catch (JedisException e) {
      if (e instanceof JedisDataException && Nodes.isTemporary(e)) {
        return Map.of();
      }
      String setting =
          switch (Nodes.code(e)) {
            case "WRONGPASS", "NOAUTH" -> SourceConfig.PASSWORD;
            case "NOPERM" -> SourceConfig.USER;
            default -> SourceConfig.ADDRESSES;
          };
      return Map.of(setting, String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, String> probeCopy(Nodes nodes) {
    try {
      nodes.call("CHANGES", List.of("START", "NOW", "COPY"));
      return Map.of();
    } catch (JedisDataException e) {
      return Nodes.isTemporary(e)
          ? Map.of()
          : Map.of(SourceConfig.COPY, "the cluster refuses the option COPY: " + e.getMessage());
    }
  }
}
