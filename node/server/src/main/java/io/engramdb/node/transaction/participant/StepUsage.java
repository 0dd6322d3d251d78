package io.engramdb.node.transaction.participant;

import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.shard.CommandMeter;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.common.ScratchDatabases;
import java.util.function.Supplier;

/** Reports the steps of drafts to what measures the use of keys: hot keys, slots, LRU and LFU. */
final class StepUsage {
  private StepUsage() {}

  /** Runs a step, and charges its cost to its keys. */
  static ScratchDatabases.Output metered(
      Shard shard, CommandSpec spec, DraftCall.Part part, Supplier<ScratchDatabases.Output> step) {
    CommandMeter meter = shard.executor().meter();
    if (meter == null) {
      return step.get();
    }
    long startNanos = System.nanoTime();
    ScratchDatabases.Output output = step.get();
    meter.record(
        spec, part.args(), part.database(), System.nanoTime() - startNanos, output.reply().length);
    return output;
  }

  /**
   * Counts a read in the scratch databases for the live keys. A write counts when it is applied.
   */
  static void countRead(Shard shard, CommandSpec spec, DraftCall.Part part) {
    boolean readsValues =
        spec.onlyReads() && spec.container() == null && !spec.coldReads(part.args()).isEmpty();
    if (!spec.isTouch() && (!readsValues || part.step().getCaller().getNoTouch())) {
      return;
    }
    for (DatabaseKey key : part.keys()) {
      Keyspace database = shard.keyspaces().database(key.database());
      Entry entry = new KeyInspector(database).find(key.name().array());
      if (entry != null) {
        database.noteReadOfCopy(entry);
      }
    }
  }
}
