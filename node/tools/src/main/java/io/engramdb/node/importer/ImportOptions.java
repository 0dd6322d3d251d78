package io.engramdb.node.importer;

import io.engramdb.node.replication.ServerAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the user has asked for.
 *
 * @param database the only one to import, or null for all
 * @param singleShard whether the other shards of the source's cluster are ignored
 * @param targets members of the target, of which one must answer
 * @param quiet how long writers that cannot be paused must be idle
 * @param maxKeysPerSecond of a scan; 0 for no limit
 */
public record ImportOptions(
    ServerAddress source,
    @Nullable Integer database,
    boolean singleShard,
    List<ServerAddress> targets,
    TargetKeys targetKeys,
    Method method,
    Until until,
    boolean skipModules,
    Duration pause,
    Duration quiet,
    Duration reconnect,
    int maxKeysPerSecond) {

  /** How the source is read. */
  public enum Method {
    /** PSYNC, unless the source refuses it. */
    AUTO,
    PSYNC,
    SCAN
  }

  /** What ends an import. */
  public enum Until {
    /** All keys have been copied once. */
    SNAPSHOT,
    /** The target has everything, and the user has stopped the writers before. */
    CAUGHT_UP,
    /** The writers were stopped, and the target has everything. */
    CUT_OVER,
    /** The user ends it. */
    TOLD
  }

  /** What happens to keys that the target has at the start. */
  public enum TargetKeys {
    REFUSE,
    KEEP,
    /** They are from an earlier import of this source, and are replaced or deleted. */
    RESUME
  }
}
