package io.engramdb.node.changes;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.InsertionRuns;
import io.engramdb.node.commands.InsertionScript;
import io.engramdb.node.shard.RecordBatches;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins the late stream entries of one batch into few events. One thread. */
final class LateEntryEvents {
  /** An event then fits Kafka's default limit of 1 MB, also in Base64. */
  private static final int MAX_EVENT_BYTES = 512 << 10;

  private final RecordBatches effects;
  private final InsertionRuns runs = new InsertionRuns(MAX_EVENT_BYTES);

  /**
   * Reads the whole batch of an effect, so that a reply that resumes within it finds the runs that
   * the previous reply has begun. That changes the selected effect.
   */
  LateEntryEvents(RecordBatches effects, int member, CommandTable table) {
    this.effects = effects;
    int end = effects.batchEnd(member);
    for (int position = effects.batchStart(member); position < end; position++) {
      Args effect = effects.select(position);
      if (table.resolve(effect) != null) {
        runs.add(position, effects.database(), effect);
      }
    }
  }

  /** The command that stands for a late entry and earlier ones; null if a later one includes it. */
  @Nullable Args commandAt(int position) {
    if (!runs.contains(position)) {
      return effects.select(position);
    }
    List<byte[][]> run =
        runs.endingAt(position).stream().map(effects::select).map(EventCommands::words).toList();
    return run.isEmpty() ? null : Args.of(InsertionScript.call(run));
  }
}
