package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.DatabaseKey;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What an attempt remembers about its scripts, which run one after the other. */
public final class AttemptScripts {
  private final Set<DatabaseKey> declared = new HashSet<>();
  private final Set<String> writtenShards = new HashSet<>();
  private @Nullable RunningScript running;
  private long writes;

  /** Returns false if an earlier script has declared the key, which is then locked already. */
  public boolean declare(DatabaseKey key) {
    return declared.add(key);
  }

  public void started(RunningScript script) {
    Invariant.check(running == null, "two scripts run in one attempt");
    running = script;
  }

  public void ended() {
    running = null;
    writes = 0;
    writtenShards.clear();
  }

  @Nullable RunningScript running() {
    return running;
  }

  /** How many steps of the running script have changed something. */
  public long writes() {
    return writes;
  }

  void wroteOn(String shard) {
    writes++;
    writtenShards.add(shard);
  }

  /**
   * As in Redis, full memory no longer stops a script after its first write, here on each shard.
   */
  boolean isAdmittedBy(String shard) {
    return writtenShards.contains(shard);
  }
}
